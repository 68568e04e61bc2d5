using System.Collections.Immutable;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers.Blocks;

/// <summary>Compiles a copy of the project in memory, with the project's compiler and options, to learn how that numbers the awaits.</summary>
internal static class TrialBuild
{
    /// <summary>Finds the compiled awaits of some files.</summary>
    /// <returns>Null if the project has errors, which the compiler reports.</returns>
    public static List<CompiledAwait>? FindAwaits(Compilation project, HashSet<SyntaxTree> files, CancellationToken cancellation)
    {
        if (Emit(project, files, skipsOtherBodies: true, out _, cancellation) is { } awaits)
        {
            return awaits;
        }

        if (project.Clone().GetDiagnostics(cancellation).Any(one => one.DefaultSeverity == DiagnosticSeverity.Error))
        {
            return null;
        }

        // An interceptor, for example, needs the text of its file unchanged.
        return Emit(project, files, skipsOtherBodies: false, out Diagnostic? error, cancellation)
            ?? throw new InvalidOperationException($"The copy of the project that shows its workflows' awaits does not compile: {error}");
    }

    private static List<CompiledAwait>? Emit(
        Compilation project, HashSet<SyntaxTree> files, bool skipsOtherBodies, out Diagnostic? error, CancellationToken cancellation)
    {
        List<SyntaxTree> copies = [];
        Dictionary<string, SyntaxTree> originals = [];
        foreach (SyntaxTree tree in project.SyntaxTrees)
        {
            // Symbols name a file by its path, which need not be unique in the project.
            string path = FormattableString.Invariant($"File{copies.Count}.cs");
            SyntaxNode root = tree.GetRoot(cancellation);
            IEnumerable<TextChange> changes = [];
            if (files.Contains(tree))
            {
                originals.Add(path, tree);
                changes = LineDirectivesAsComments(root);
            }
            else if (skipsOtherBodies)
            {
                changes = EmptyBodies(root);
            }

            var text = SourceText.From(tree.GetText(cancellation).WithChanges(changes).ToString(), Encoding.UTF8);
            copies.Add(CSharpSyntaxTree.ParseText(text, (CSharpParseOptions)tree.Options, path, cancellation));
        }

        CompilationOptions options = project.Options.WithSourceReferenceResolver(null)
            .WithSpecificDiagnosticOptions(ImmutableDictionary<string, ReportDiagnostic>.Empty).WithSyntaxTreeOptionsProvider(new NoWarnings());
        using var image = new MemoryStream();
        using var symbols = new MemoryStream();
        EmitResult result = project.RemoveAllSyntaxTrees().WithOptions(options).AddSyntaxTrees(copies).Emit(
            image, symbols, options: new EmitOptions(debugInformationFormat: DebugInformationFormat.PortablePdb), cancellationToken: cancellation);
        error = result.Diagnostics.FirstOrDefault(one => one.Severity == DiagnosticSeverity.Error);
        image.Position = 0;
        symbols.Position = 0;
        return result.Success ? CompiledAwaits.Read(image, symbols, originals) : null;
    }

    /// <summary>A <c>#line</c> would move or hide the places of statements. The text keeps its length.</summary>
    private static IEnumerable<TextChange> LineDirectivesAsComments(SyntaxNode root) =>
        from trivia in root.ContainsDirectives ? root.DescendantTrivia() : []
        where trivia.Kind() is SyntaxKind.LineDirectiveTrivia or SyntaxKind.LineSpanDirectiveTrivia
        select new TextChange(new TextSpan(trivia.SpanStart, 2), "//");

    /// <summary>Most of a compiler's time goes into the bodies of methods. An async iterator needs its <c>yield</c>.</summary>
    private static IEnumerable<TextChange> EmptyBodies(SyntaxNode root) =>
        from method in root.DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
            .OfType<MethodDeclarationSyntax>()
        let body = (SyntaxNode?)method.Body ?? method.ExpressionBody?.Expression
        where body is not null && !method.ReturnType.ToString().Contains("IAsyncEnumera")
        select new TextChange(body.Span, body is BlockSyntax ? "{ throw null; }" : "throw null");

    /// <summary>The project may treat warnings as errors.</summary>
    private sealed class NoWarnings : SyntaxTreeOptionsProvider
    {
        public override GeneratedKind IsGenerated(SyntaxTree tree, CancellationToken cancellationToken) => GeneratedKind.Unknown;

        public override bool TryGetDiagnosticValue(
            SyntaxTree tree, string diagnosticId, CancellationToken cancellationToken, out ReportDiagnostic severity) =>
            TryGetGlobalDiagnosticValue(diagnosticId, cancellationToken, out severity);

        public override bool TryGetGlobalDiagnosticValue(string diagnosticId, CancellationToken cancellationToken, out ReportDiagnostic severity)
        {
            severity = ReportDiagnostic.Suppress;
            return true;
        }
    }
}
