using System.Collections.Immutable;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace Dike.Analyzers.Tests.Libraries;

/// <summary>Makes a library in each of the forms in which a compiler gets one.</summary>
internal static class OtherAssemblies
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static CSharpCompilation Library(string source) => AnalyzerRun.Compile(Verify.WithUsings(source)).WithAssemblyName("Library");

    public static Compilation WithFacts(CSharpCompilation library, params string[] symbols)
    {
        SyntaxTree tree = library.SyntaxTrees[0];
        CSharpGeneratorDriver.Create([new FactsGenerator().AsSourceGenerator()], parseOptions: AnalyzerRun.Parse).RunGeneratorsAndUpdateCompilation(
            library.ReplaceSyntaxTree(tree, tree.WithRootAndOptions(tree.GetRoot(Token), AnalyzerRun.Parse.WithPreprocessorSymbols(symbols))), out Compilation result, out ImmutableArray<Diagnostic> failures, Token);
        Assert.Empty(failures);
        return result;
    }

    public static PortableExecutableReference Compiled(Compilation library, bool isReference = false, string? path = null)
    {
        using var image = new MemoryStream();
        EmitResult result = library.Emit(image, options: new EmitOptions(metadataOnly: isReference, includePrivateMembers: !isReference), cancellationToken: Token);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        return MetadataReference.CreateFromImage(image.ToArray(), filePath: path);
    }

    public static void AssertSays(string expected, ImmutableArray<Diagnostic> said)
    {
        string[] texts = [.. said.Select(one => $"{one.Id} {one.GetMessage(null).Split(": ", 2)[^1]}")];
        Assert.True(texts.Length == Math.Sign(expected.Length) && texts.All(text => text.StartsWith(expected, StringComparison.Ordinal)), $"Expected '{expected}', said: {string.Join('\n', texts)}");
    }
}
