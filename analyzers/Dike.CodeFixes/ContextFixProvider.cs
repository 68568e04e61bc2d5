using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.CodeFixes;

/// <summary>
/// Replaces a member of the host by one of the command's <c>CommandContext</c>, in the handler or in a helper, and passes the context there where it is missing.
/// Offered only where the new text means the same on every replica: in code that commands alone run. All faults of a project are fixed in one edit, so a method with several gets one parameter.
/// </summary>
public abstract class ContextFixProvider : CodeFixProvider
{
    private readonly string _title;

    private protected ContextFixProvider(string ruleId, string title) => (_title, FixableDiagnosticIds) = (title, [ruleId]);

    /// <inheritdoc/>
    public sealed override ImmutableArray<string> FixableDiagnosticIds { get; }

    /// <inheritdoc/>
    public sealed override FixAllProvider GetFixAllProvider() => new OncePerProject(FixAllAsync);

    /// <inheritdoc/>
    public sealed override async Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        Project project = context.Document.Project;
        foreach (Diagnostic diagnostic in context.Diagnostics)
        {
            if (await PlanAsync(project, diagnostic, context.CancellationToken).ConfigureAwait(false) is { Count: > 0 } plan)
            {
                // The key is the same whatever is added, so that one fix-all serves them all.
                string title = plan.Any(edit => edit.Place.Node is not ExpressionSyntax) ? _title + " (adds the parameter 'CommandContext context')" : _title;
                context.RegisterCodeFix(CodeAction.Create(title, _ => Task.FromResult(Apply(project.Solution, plan)), equivalenceKey: _title), diagnostic);
            }
        }
    }

    /// <summary>What to write behind the context and a dot instead of <paramref name="member"/>, or null to offer nothing.</summary>
    /// <param name="member">The member of the host.</param>
    /// <param name="use">Its call, or another reference to it.</param>
    private protected abstract string? Replacement(ISymbol member, IOperation use);

    private static Solution Apply(Solution solution, List<(SourcePlace Place, Action<SourceEdits> Make)> plan)
    {
        foreach (IGrouping<DocumentId, (SourcePlace Place, Action<SourceEdits> Make)> file in plan.GroupBy(edit => edit.Place.Document.Id))
        {
            var edits = new SourceEdits(file.First().Place.Model);
            file.ToList().ForEach(edit => edit.Make(edits));
            solution = solution.WithDocumentText(file.Key, edits.Apply());
        }

        return solution;
    }

    private async Task<Solution> FixAllAsync(Project project, IEnumerable<Diagnostic> diagnostics, CancellationToken cancellation)
    {
        List<(SourcePlace, Action<SourceEdits>)> plan = [];
        foreach (Diagnostic diagnostic in diagnostics)
        {
            plan.AddRange(await PlanAsync(project, diagnostic, cancellation).ConfigureAwait(false));
        }

        return Apply(project.Solution, plan);
    }

    /// <returns>All edits for one diagnostic, or none.</returns>
    private async Task<List<(SourcePlace Place, Action<SourceEdits> Make)>> PlanAsync(Project project, Diagnostic diagnostic, CancellationToken cancellation)
    {
        List<SourcePlace> path = [];
        foreach (Location step in diagnostic.AdditionalLocations.Prepend(diagnostic.Location))
        {
            if (SourcePlace.DocumentOf(step, project) is not { } document || document is SourceGeneratedDocument)
            {
                return [];
            }

            path.Add(await SourcePlace.InAsync(document, step.SourceSpan, cancellation).ConfigureAwait(false));
        }

        SourcePlace cause = path[path.Count - 1];
        var supply = new ContextSupply(project, path, cancellation);
        if (cause.Model.GetOperation(cause.Node, cancellation) is not { } use || !await TryReplaceAsync(use).ConfigureAwait(false))
        {
            return [];
        }

        // Of a helper's uses of one member the analyzer reports only the first.
        IEnumerable<IOperation> repeats = path.Count == 1 ? [] : (use.Function() ?? use.Root()).Descendants().Where(other => other != use && other.Symbol().IsSame(use.Symbol()));
        foreach (IOperation repeat in repeats)
        {
            await TryReplaceAsync(repeat).ConfigureAwait(false);
        }

        return supply.Edits;

        // What stands behind '?.' is no expression by itself.
        async Task<bool> TryReplaceAsync(IOperation one) => one.Symbol() is { ContainingType: not null } member
            && !one.Descendants().Any(part => part is IConditionalAccessInstanceOperation)
            && Replacement(member, one) is { } replacement
            && await supply.TryReplaceAsync(cause with { Node = one.Syntax }, one, replacement).ConfigureAwait(false);
    }
}
