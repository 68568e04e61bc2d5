extern alias Analysis;

using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.Loader;
using Dike.Generators.Tests.Consumers;
using Dike.Generators.Tests.Identity;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Generators.Tests.Cancels;

/// <summary>Builds a library whose class <c>Helpers</c> has async methods.</summary>
internal static class HelperLibrary
{
    public static Compilation Compile(string source, OptimizationLevel level = OptimizationLevel.Release)
    {
        CSharpParseOptions parse = Consumer.ParseOptions.WithPreprocessorSymbols(level == OptimizationLevel.Debug ? "DEBUG" : "RELEASE");
        CSharpCompilation empty = Consumer.Compile();
        CSharpCompilation project = empty.WithAssemblyName("Library")
            .WithOptions(empty.Options.WithOptimizationLevel(level).WithNullableContextOptions(NullableContextOptions.Disable))
            .AddReferences(MetadataReference.CreateFromFile(typeof(Dice).Assembly.Location))
            .AddSyntaxTrees(CSharpSyntaxTree.ParseText(source, parse, "Helpers.cs"));
        CSharpGeneratorDriver.Create([new BlockGenerator().AsSourceGenerator()], parseOptions: parse)
            .RunGeneratorsAndUpdateCompilation(project, out Compilation output, out _, TestContext.Current.CancellationToken);
        return output;
    }

    public static Task<ImmutableArray<Diagnostic>> CheckAsync(Compilation library) =>
        library.WithAnalyzers([new Analysis::Dike.Analyzers.BlockAnalyzer()]).GetAnalyzerDiagnosticsAsync(TestContext.Current.CancellationToken);

    public static Type Load(Compilation library)
    {
        using var image = new MemoryStream(BuiltCode.Emit(library));
        Assembly loaded = new AssemblyLoadContext("Helpers").LoadFromStream(image);
        return loaded.GetType("Helpers")!;
    }
}
