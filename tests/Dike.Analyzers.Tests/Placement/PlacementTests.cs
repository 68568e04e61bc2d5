using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Dike.Analyzers.Tests.Libraries;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers.Tests.Placement;

/// <summary>Every attribute in every place: it means what it does in the plain one, or the build fails. Each place is one project.</summary>
public sealed partial class PlacementTests
{
    private const string Usings = "using Dike.Workflows;\n";

    private static readonly ConcurrentDictionary<Place, Task<Dictionary<string, Outcome>>> Builds = new();

    public static TheoryData<Place> Places { get; } = [.. Enum.GetValues<Place>().Except([Place.Plain, Place.Nowhere])];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Only the generator writes the attributes that it leaves out.</summary>
    [Fact]
    public void Attributes_OfAllPackages_HaveASample() => Assert.Equal(
        Directory.GetDirectories(Repository.PathOf("src")).SelectMany(project => Directory.GetFiles(project, "PublicApi.txt"))
            .SelectMany(file => AttributeClass().Matches(File.ReadAllText(file))).Select(found => found.Groups[1].Value)
            .Except(["DikeWorkflowBlocks", "ProcedureUse", "SendsProcedure"]).Order(StringComparer.Ordinal),
        Samples.All.Select(sample => sample.Attribute).Distinct().Order(StringComparer.Ordinal));

    [SlowFact]
    public async Task Attribute_InThePlainPlace_HasAnEffect()
    {
        Dictionary<string, Outcome> plain = await OutcomesAsync(Place.Plain);
        Dictionary<string, Outcome> without = await OutcomesAsync(Place.Nowhere);

        Assert.All(Samples.All, sample =>
        {
            Assert.NotEqual(without[sample.Name].Meaning, plain[sample.Name].Meaning);
            Assert.All(plain[sample.Name].Errors, error => Assert.StartsWith("DIKE0006", error, StringComparison.Ordinal));
        });
    }

    [SlowTheory]
    [MemberData(nameof(Places))]
    public async Task Attribute_InAnotherPlace_MeansTheSameOrIsRefused(Place place)
    {
        Dictionary<string, Outcome> plain = await OutcomesAsync(Place.Plain);
        Dictionary<string, Outcome> placed = await OutcomesAsync(place);

        string[] faults =
        [
            .. from sample in Samples.All
               where placed.ContainsKey(sample.Name)
               let outcome = placed[sample.Name]
               let refusal = RefusalOf(sample, place)
               where refusal is null ? outcome.Meaning != plain[sample.Name].Meaning : !outcome.Says(refusal)
               select $"{sample.Name}: expected {refusal ?? plain[sample.Name].Meaning}\ngot {outcome.Meaning}\n{string.Join('\n', outcome.Errors)}",
        ];
        Assert.NotEmpty(placed);
        Assert.True(faults.Length == 0, string.Join("\n\n", faults));
    }

    [GeneratedRegex(@"class (\w+)Attribute(<.*>)? :")]
    private static partial Regex AttributeClass();

    /// <summary>No machine can derive from a class of a reference assembly.</summary>
    private static string? RefusalOf(Sample sample, Place place) => sample.Refused.FirstOrDefault(cell => cell.Places.Contains(place)).Error
        ?? (place == Place.ReferenceAssembly && !sample.IsInStoredType ? "DIKE0014 set CompileUsingReferenceAssemblies to false" : null);

    private static Task<Dictionary<string, Outcome>> OutcomesAsync(Place place) => Builds.GetOrAdd(place, BuildAsync);

    private static async Task<Dictionary<string, Outcome>> BuildAsync(Place place)
    {
        PlacedSources[] all = [.. Samples.All.Select(sample => new PlacedSources(sample, place)).Where(one => one.IsPossible)];
        string[] symbols = place == Place.Project ? ["DIKE_SOURCES_OF_Library"] : [];
        CSharpParseOptions options = AnalyzerRun.Parse.WithPreprocessorSymbols(symbols);
        CSharpCompilation project = AnalyzerRun.Compile().AddSyntaxTrees(all.Select(one => Parse(one, "Own", one.Own)));
        AdditionalText[] sources = [];
        if (all[0].IsForeign)
        {
            CSharpCompilation library = OtherAssemblies.Library(
                Usings + string.Concat(all.Select(one => one.AssemblyMark)) + string.Concat(all.Select(one => one.Elsewhere)));
            project = project.AddReferences(ReferenceTo(library, place));
            sources = place is Place.Project or Place.ProjectWithoutGenerator ? [.. OtherAssemblies.SourcesOf(library)] : [];
        }
        else
        {
            project = project.AddSyntaxTrees(all.Select(one => Parse(one, "Elsewhere", one.AssemblyMark + one.Elsewhere)));
        }

        CSharpCompilation built = AnalyzerRun.Generate(project);
        ImmutableArray<Diagnostic> said = await AnalyzerRun.DiagnosticsAsync(built, new AnalyzerOptions([.. sources]));
        Diagnostic[] errors = [.. said.Concat(built.GetDiagnostics(Token)).Where(one => one.Severity == DiagnosticSeverity.Error)];
        return all.ToDictionary(one => one.Sample.Name, one => OutcomeOf(one, built, errors));

        SyntaxTree Parse(PlacedSources one, string part, string code) =>
            CSharpSyntaxTree.ParseText(Verify.WithUsings(Usings + code), options, $"{one.Sample.Name}.{part}.cs", cancellationToken: Token);
    }

    private static MetadataReference ReferenceTo(CSharpCompilation library, Place place) => place switch
    {
        Place.ProjectInEditor => library.ToMetadataReference(),
        Place.Project or Place.ProjectWithoutGenerator => OtherAssemblies.Compiled(library),
        _ => OtherAssemblies.Compiled(OtherAssemblies.WithFacts(library, FactsGenerator.Always), isReference: place == Place.ReferenceAssembly),
    };

    private static Outcome OutcomeOf(PlacedSources placed, Compilation built, Diagnostic[] all)
    {
        Sample sample = placed.Sample;
        Diagnostic[] errors = Array.FindAll(all, error => IsOfSample(error.Location.SourceTree));
        string generated = string.Concat(
            built.SyntaxTrees.Where(IsOfSample).Where(tree => tree.FilePath.EndsWith(".g.cs", StringComparison.Ordinal)));
        INamedTypeSymbol? client = built.GetTypeByMetadataName($"{sample.Name}.I{placed.Machine}");
        object? contract = client?.GetMembers("Contract").OfType<IFieldSymbol>().Single().ConstantValue;
        string ids = string.Join(' ', errors.Select(error => error.Id).Distinct().Order(StringComparer.Ordinal));
        return new Outcome(
            $"errors [{ids}], evidence {generated.Contains(sample.Evidence, StringComparison.Ordinal)}, contract {contract}",
            [.. errors.Select(error => $"{error.Id} {error.GetMessage(null)}")]);

        bool IsOfSample(SyntaxTree? tree) => Path.GetFileName(tree?.FilePath ?? "").StartsWith(sample.Name + ".", StringComparison.Ordinal);
    }

    private sealed record Outcome(string Meaning, string[] Errors)
    {
        /// <param name="refusal">An id, and words of its message.</param>
        public bool Says(string refusal) =>
            Errors.Any(error => error.StartsWith(refusal[..9], StringComparison.Ordinal) && error.Contains(refusal[9..], StringComparison.Ordinal));
    }
}
