using System.Collections.Immutable;
using Dike.Analyzers.Libraries;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;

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

    /// <summary>A build of a project that references these: it gets their assemblies, and beside them what <c>Dike.targets</c> gives it.</summary>
    public static Task<ImmutableArray<Diagnostic>> BuildAsync(CSharpCompilation project, params CSharpCompilation[] libraries)
    {
        CSharpParseOptions options = AnalyzerRun.Parse.WithPreprocessorSymbols(libraries.Select(library => "DIKE_SOURCES_OF_" + library.AssemblyName));
        CSharpCompilation build = project.RemoveAllSyntaxTrees().AddSyntaxTrees(project.SyntaxTrees.Select(tree => tree.WithRootAndOptions(tree.GetRoot(Token), options)))
            .AddReferences(libraries.Select(library => Compiled(library)));
        return AnalyzerRun.DiagnosticsAsync(build, new AnalyzerOptions([.. libraries.SelectMany(library => SourcesOf(library))]));
    }

    /// <summary>The list of a project, and its files.</summary>
    public static IEnumerable<AdditionalText> SourcesOf(CSharpCompilation library, string assembly = "")
    {
        var options = (CSharpParseOptions)library.SyntaxTrees[0].Options;
        AdditionalText[] files = [.. library.SyntaxTrees.Select(tree => new TextFile($"/{library.AssemblyName}/{tree.FilePath}", tree.ToString()))];
        string[] lines =
        [
            $"#language {options.LanguageVersion.ToDisplayString()}",
            $"#checked {library.Options.CheckOverflow}",
            $"#symbols {string.Join(' ', options.PreprocessorSymbolNames)}",
            $"#assembly {assembly}",
            .. files.Select(file => file.Path),
            $"#references {string.Join('|', library.References.Select(one => $"{library.GetAssemblyOrModuleSymbol(one)?.Name}={string.Join(',', one.Properties.Aliases)}"))}",
        ];
        return files.Append(new TextFile($"/{library.AssemblyName}/obj/{library.AssemblyName}{ProjectSources.ListSuffix}", string.Join('\n', lines)));
    }

    public static void AssertSays(string expected, ImmutableArray<Diagnostic> said)
    {
        string[] texts = [.. said.Select(one => $"{one.Id} {one.GetMessage(null).Split(": ", 2)[^1]}")];
        Assert.True(texts.Length == Math.Sign(expected.Length) && texts.All(text => text.StartsWith(expected, StringComparison.Ordinal)), $"Expected '{expected}', said: {string.Join('\n', texts)}");
    }

    public sealed class TextFile(string path, string text) : AdditionalText
    {
        public override string Path => path;

        public override SourceText GetText(CancellationToken cancellationToken = default) => SourceText.From(text);
    }
}
