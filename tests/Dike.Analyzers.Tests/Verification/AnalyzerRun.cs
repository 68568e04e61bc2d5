using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers.Tests.Verification;

/// <summary>Compiles source and runs all rules over it, for tests that look at many inputs or at the diagnostics themselves.</summary>
internal static class AnalyzerRun
{
    public static readonly CSharpParseOptions Parse = new(LanguageVersion.CSharp14);
    public static readonly CSharpParseOptions WithProofs = Parse.WithPreprocessorSymbols("DIKE_PROOFS");

    /// <summary>Projects that grow from this one share its references, which the compiler then binds and reads only once.</summary>
    private static readonly CSharpCompilation Empty = CSharpCompilation.Create(
        "Machines",
        [],
        References.All,
        new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, allowUnsafe: true, nullableContextOptions: NullableContextOptions.Enable));

    public static CSharpCompilation Compile(params IEnumerable<string> sources) =>
        Empty.AddSyntaxTrees(sources.Select((source, index) => CSharpSyntaxTree.ParseText(source, Parse, $"File{index}.cs")));

    public static CSharpCompilation Compile(IEnumerable<MetadataReference> references, IEnumerable<string> sources) =>
        Compile(sources).WithReferences(references);

    /// <summary>The project with its generated code.</summary>
    public static CSharpCompilation Generate(CSharpCompilation project)
    {
        CSharpGeneratorDriver.Create(
                [new Generators.DikeGenerator().AsSourceGenerator(), new Generators.BlockGenerator().AsSourceGenerator()], parseOptions: Parse)
            .RunGeneratorsAndUpdateCompilation(project, out Compilation generated, out _, TestContext.Current.CancellationToken);
        return (CSharpCompilation)generated;
    }

    /// <summary>As a build has it in which marks count. Only there commands draw the hint to mark them.</summary>
    public static CSharpCompilation CompileWithProofs(params IEnumerable<string> sources) =>
        Compile().AddSyntaxTrees(sources.Select((source, index) => CSharpSyntaxTree.ParseText(source, WithProofs, $"File{index}.cs")));

    /// <summary>The diagnostics of the rules; a compiler error or a failed analyzer fails the test.</summary>
    public static async Task<ImmutableArray<Diagnostic>> DiagnosticsAsync(params IEnumerable<string> sources)
    {
        CSharpCompilation compilation = Compile(sources);
        Assert.Empty(compilation.GetDiagnostics().Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error));
        return await DiagnosticsAsync(compilation);
    }

    public static async Task<ImmutableArray<Diagnostic>> DiagnosticsAsync(CSharpCompilation compilation, AnalyzerOptions? settings = null)
    {
        var failures = new ConcurrentQueue<string>();
        var options = new CompilationWithAnalyzersOptions(
            settings ?? new AnalyzerOptions([]),
            (exception, analyzer, _) => failures.Enqueue($"{analyzer}: {exception}"),
            concurrentAnalysis: true,
            logAnalyzerExecutionTime: false);
        CompilationWithAnalyzers run = compilation.WithAnalyzers(
            [new HandlerDeterminismAnalyzer(), new MachineShapeAnalyzer(), new HintAnalyzer(), new BlockAnalyzer()], options);
        ImmutableArray<Diagnostic> diagnostics = await run.GetAnalyzerDiagnosticsAsync(TestContext.Current.CancellationToken);
        Assert.Empty(failures);
        Diagnostic? crash = diagnostics.FirstOrDefault(diagnostic => diagnostic.Id is "AD0001" or "DIKE0000");
        Assert.True(crash is null, crash?.ToString());
        return diagnostics;
    }
}
