using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Dike.CodeFixes;

/// <summary>A node with what it takes to understand and to edit it.</summary>
internal readonly record struct SourcePlace(Document Document, SemanticModel Model, SyntaxNode Node)
{
    /// <summary>An editor that analyzes in another process gives places by their paths.</summary>
    public static Document? DocumentOf(Location place, Project project) =>
        project.GetDocument(place.SourceTree) ?? project.Documents.FirstOrDefault(document => document.FilePath == place.GetLineSpan().Path);

    public static async Task<SourcePlace> InAsync(Document document, TextSpan span, CancellationToken cancellation)
    {
        SemanticModel model = (await document.GetSemanticModelAsync(cancellation).ConfigureAwait(false))!;
        SyntaxNode root = await model.SyntaxTree.GetRootAsync(cancellation).ConfigureAwait(false);
        return new SourcePlace(document, model, root.FindNode(span, findInsideTrivia: true, getInnermostNodeForTie: true));
    }
}
