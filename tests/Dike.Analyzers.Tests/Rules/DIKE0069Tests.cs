using System.Collections.Immutable;
using Dike.Analyzers.Tests.Verification;
using Dike.Generators;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0069Tests
{
    [SampledTheory]
    [InlineData("public partial class Count; Count? held;", "partial class Count { readonly int value; }", "lacks its member {Auction.Count}.value")]
    [InlineData("public partial struct Count; List<Count> held = [];", "partial struct Count { public int Value { get; } }", "is only a stub")]
    [InlineData("public partial struct Count; [Command] public void Put(Count count) { }", "partial struct Count { public int Value; }", "lacks its member {Auction.Count}.Value")]
    [InlineData("public partial record Count(int Id); [Query] public Count? Read() => null;", "partial record Count { public int Value; }", "lacks its member {Auction.Count}.Value")]
    [InlineData("public class Base { public int Id; } public partial class Count { public int Value; } Count? held;", "partial class Count : Base;", "lacks its member {Auction.Count}.Id")]
    [InlineData("Status held;", "public enum Status { Open }", "is only a stub")]
    [InlineData("int own;", "int added;", "lacks its state added")]
    [InlineData("", "[Dike.Command] public void Put() { }", "lacks its command Put")]
    [InlineData("[Transient] int held;", "} partial class Auction : Dike.ISnapshotState<int> { public int Export() => held; public void Import(int snapshot) => held = snapshot;", "lacks its snapshot")]
    public async Task Fault_IsFlagged(string members, string added, string expected)
    {
        Diagnostic said = Assert.Single(await DiagnosticsAsync(members, added));

        Assert.Equal(("DIKE0069", "File0.cs"), (said.Id, said.Location.SourceTree!.FilePath));
        Assert.StartsWith("The code of 'Auction' " + expected, said.GetMessage(null), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("public partial record Count(int Id); Count? held;", "partial record Count { [Dike.Transient] int? kept; static int most; public int Twice => 2 * Id; }")]
    [InlineData("public partial class Count { public int Id; } Count? held; [Command] public int Read() => Twice(1);", "static int Twice(int n) => 2 * n; partial class Count { static Count() { } }")]
    [InlineData("Dictionary<string, (int Id, DayOfWeek Day)> all = []; [Command] public void Put(string key, int id = 1) => all[key] = (id, 0); [Query] public int Read() => all.Count;", "")]
    public async Task NearMiss_IsQuiet(string members, string added) => Assert.Empty(await DiagnosticsAsync(members, added));

    [Fact]
    public async Task Machine_WithAFaultOfItsOwn_IsReportedOnce() =>
        Assert.Equal("DIKE0012", Assert.Single(await DiagnosticsAsync("List<object> all = [];", "")).Id);

    private static Task<ImmutableArray<Diagnostic>> DiagnosticsAsync(string members, string added)
    {
        var options = new GeneratorDriverOptions(baseDirectory: Path.Combine(Path.GetTempPath(), "obj"));
        CSharpGeneratorDriver.Create([new DikeGenerator().AsSourceGenerator(), new OtherGenerator($"partial class Auction {{ {added} }}").AsSourceGenerator()], parseOptions: AnalyzerRun.Parse, driverOptions: options)
            .RunGeneratorsAndUpdateCompilation(AnalyzerRun.Compile(Verify.InMachine(members)), out Compilation generated, out _, TestContext.Current.CancellationToken);
        Assert.DoesNotContain(generated.GetDiagnostics(TestContext.Current.CancellationToken), one => one.Severity == DiagnosticSeverity.Error);
        return AnalyzerRun.DiagnosticsAsync((CSharpCompilation)generated);
    }

    private sealed class OtherGenerator(string text) : IIncrementalGenerator
    {
        public void Initialize(IncrementalGeneratorInitializationContext context) => context.RegisterSourceOutput(context.CompilationProvider, (output, _) => output.AddSource("Other.g.cs", text));
    }
}
