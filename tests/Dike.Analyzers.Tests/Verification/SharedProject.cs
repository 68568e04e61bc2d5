using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace Dike.Analyzers.Tests.Verification;

/// <summary>How a compiler gets to see another project.</summary>
public enum SeenAs
{
    /// <summary>In an editor.</summary>
    Source,

    /// <summary>From most packages.</summary>
    Assembly,

    /// <summary>In a build of both: without what is private to its classes.</summary>
    ReferenceAssembly,
}

/// <summary>A project with the types that a machine of another one is made of.</summary>
internal static class SharedProject
{
    /// <summary>What the rules say about a machine with these members.</summary>
    public static Task<ImmutableArray<Diagnostic>> DiagnosticsAsync(string types, SeenAs seenAs, string members = "private Shared? held;") =>
        AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile([.. References.All, ReferenceTo(types, seenAs)], [Verify.InMachine(members)]));

    /// <summary>The contract that the generator writes for the machine M of this source.</summary>
    public static string ContractOf(string types, SeenAs seenAs, string source)
    {
        CSharpCompilation project = AnalyzerRun.Compile([.. References.All, ReferenceTo(types, seenAs)], [Verify.WithUsings(source)]);
        CSharpGeneratorDriver.Create([new Generators.DikeGenerator().AsSourceGenerator()], parseOptions: AnalyzerRun.Parse)
            .RunGeneratorsAndUpdateCompilation(project, out Compilation generated, out _, TestContext.Current.CancellationToken);
        return (string)((IFieldSymbol)generated.GetTypeByMetadataName("IM")!.GetMembers("Contract")[0]).ConstantValue!;
    }

    public static MetadataReference ReferenceTo(string types, SeenAs seenAs)
    {
        CSharpCompilation shared = AnalyzerRun.Compile(Verify.WithUsings(types)).WithAssemblyName("Library");
        using var image = new MemoryStream();
        var options = new EmitOptions(metadataOnly: seenAs == SeenAs.ReferenceAssembly, includePrivateMembers: seenAs != SeenAs.ReferenceAssembly);
        Assert.Empty(shared.Emit(image, options: options, cancellationToken: TestContext.Current.CancellationToken).Diagnostics.Where(said => said.Severity == DiagnosticSeverity.Error));
        return seenAs == SeenAs.Source ? shared.ToMetadataReference() : MetadataReference.CreateFromImage(image.ToArray());
    }
}
