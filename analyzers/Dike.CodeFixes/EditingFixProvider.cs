using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;

namespace Dike.CodeFixes;

/// <summary>A fix that is made of <see cref="SourceEdits"/>. It is offered only where it can be made, and all of a document are made in one go.</summary>
public abstract class EditingFixProvider : CodeFixProvider
{
    private readonly string _title;

    private protected EditingFixProvider(string title, params string[] ruleIds) => (_title, FixableDiagnosticIds) = (title, [.. ruleIds]);

    /// <inheritdoc/>
    public sealed override ImmutableArray<string> FixableDiagnosticIds { get; }

    /// <summary>Whether it edits the end of the path, perhaps in a helper in another file, rather than the handler's line.</summary>
    private protected abstract bool EditsCause { get; }

    /// <summary>See <see cref="Consent"/>.</summary>
    private protected virtual bool NeedsConsent => false;

    /// <inheritdoc/>
    public sealed override FixAllProvider GetFixAllProvider() => new OncePerProject(FixAsync);

    /// <inheritdoc/>
    public sealed override async Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        Project project = context.Document.Project;
        foreach (Diagnostic diagnostic in context.Diagnostics)
        {
            Solution solution = await FixAsync(project, [diagnostic], context.CancellationToken).ConfigureAwait(false);
            if (solution != project.Solution)
            {
                context.RegisterCodeFix(CodeAction.Create(_title, _ => Task.FromResult(solution), _title), diagnostic);
            }
        }
    }

    /// <returns>False, with nothing edited, where the new text would not compile or would mean something else.</returns>
    private protected abstract bool TryEdit(SyntaxNode node, SourceEdits edits);

    private async Task<Solution> FixAsync(Project project, IEnumerable<Diagnostic> diagnostics, CancellationToken cancellation)
    {
        Solution solution = project.Solution;
        if (NeedsConsent && !Consent.IsChosenByHand(project))
        {
            return solution;
        }

        IEnumerable<Location> places = diagnostics.Select(diagnostic => EditsCause ? diagnostic.AdditionalLocations.Prepend(diagnostic.Location).Last() : diagnostic.Location);
        foreach (IGrouping<Document?, Location> file in places.Distinct().OrderBy(place => place.SourceSpan).GroupBy(place => SourcePlace.DocumentOf(place, project)))
        {
            if (file.Key is not (null or SourceGeneratedDocument) && await file.Key.GetSemanticModelAsync(cancellation).ConfigureAwait(false) is { } model)
            {
                SyntaxNode root = await model.SyntaxTree.GetRootAsync(cancellation).ConfigureAwait(false);
                var edits = new SourceEdits(model);
                bool[] made = [.. file.Select(place => TryEdit(root.FindNode(place.SourceSpan, getInnermostNodeForTie: true), edits))];
                solution = made.Contains(true) ? solution.WithDocumentText(file.Key.Id, edits.Apply()) : solution;
            }
        }

        return solution;
    }
}
