using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;

namespace Dike.CodeFixes;

/// <summary>Fix-all for fixes that edit other files than those of their diagnostics, so that they cannot be made apart and merged.</summary>
internal sealed class OncePerProject(Func<Project, IEnumerable<Diagnostic>, CancellationToken, Task<Solution>> fix) : FixAllProvider
{
    /// <summary>There may be no key: <c>dotnet format</c> takes that of the fix for its first diagnostic, which may have none, or be of another rule.</summary>
    public override Task<CodeAction?> GetFixAsync(FixAllContext context) =>
        Task.FromResult<CodeAction?>(CodeAction.Create(context.CodeActionEquivalenceKey ?? "Fix all", cancellation => FixAllAsync(context, cancellation)));

    private async Task<Solution> FixAllAsync(FixAllContext context, CancellationToken cancellation)
    {
        Solution solution = context.Solution;
        foreach (Project project in context.Scope == FixAllScope.Solution ? context.Solution.Projects : [context.Project])
        {
            ImmutableArray<Diagnostic> diagnostics =
                await (context.Scope == FixAllScope.Document ? context.GetDocumentDiagnosticsAsync(context.Document!) : context.GetAllDiagnosticsAsync(project)).ConfigureAwait(false);
            solution = diagnostics.IsEmpty ? solution : await fix(solution.GetProject(project.Id)!, diagnostics, cancellation).ConfigureAwait(false);
        }

        return solution;
    }
}
