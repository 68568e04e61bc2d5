using System.Collections.Immutable;
using System.Reflection;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers.Tests;

/// <summary>With the analyzers of the SDK themselves, so that their diagnostics stand where they really do.</summary>
public sealed class MachineSuppressorTests
{
    [SampledTheory]
    [InlineData("CA1822", "[Command] public int A() => 1;", "public int B() => 1;")]
    [InlineData("CA1024", "int n; [Query] public int GetCount() { return n; }", "public int GetOther() { return n; }")]
    [InlineData("CA1030", "[Command] public void RaiseBid() { }", "public void RaiseOther() { }")]
    [InlineData("CA2007", "[Command] public Reply A() => Reply.Done.Then(async reply => await Task.Delay(1));", "public async Task B() => await Task.Delay(1);")]
    [InlineData("CA1062", "[Command] public int A(string name) => name.Length;", "[Command] public int B(string? name) => name!.Length;")]
    [InlineData("CA1062", "[Command] public string A(CommandContext context) => context.Key;", "public string B(CommandContext context) => context.Key;")]
    public Task Advice_IsSuppressedOnHandlersOfMachinesAlone(string id, string handler, string helper) =>
        AssertFirstOfThreeAsync(id, Verify.InMachine(handler + helper) + $"public class Plain {{ {handler} }}");

    [SlowFact]
    public Task NeverInstantiated_IsSuppressedOnConvertersAlone() => AssertFirstOfThreeAsync("CA1812", Verify.WithUsings("""
        [assembly: SurrogateConverter(typeof(Named))]
        sealed class Named : ISurrogateConverter<Random, int> { public static int ToSurrogate(Random value) => 1; public static Random FromSurrogate(int seed) => new(seed); }
        sealed class Forgotten : ISurrogateConverter<Random, int> { public static int ToSurrogate(Random value) => 1; public static Random FromSurrogate(int seed) => new(seed); }
        sealed class Plain;
        """));

    private static async Task AssertFirstOfThreeAsync(string id, string source)
    {
        CSharpCompilation compilation = AnalyzerRun.Compile(source);
        compilation = compilation.WithOptions(compilation.Options.WithSpecificDiagnosticOptions([KeyValuePair.Create(id, ReportDiagnostic.Warn)]));
        var options = new CompilationWithAnalyzersOptions(new AnalyzerOptions([]), null, concurrentAnalysis: false, logAnalyzerExecutionTime: false, reportSuppressedDiagnostics: true);

        ImmutableArray<Diagnostic> said = await compilation.WithAnalyzers([AnalyzerOf(id), new MachineSuppressor()], options).GetAnalyzerDiagnosticsAsync(TestContext.Current.CancellationToken);

        Assert.Equal([(id, true), (id, false), (id, false)], said.OrderBy(one => one.Location.SourceSpan).Select(one => (one.Id, one.IsSuppressed)));
    }

    private static DiagnosticAnalyzer AnalyzerOf(string id)
    {
        string folder = typeof(MachineSuppressorTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(one => one.Key == "NetAnalyzers").Value!;
        return ((string[])["NetAnalyzers", "CSharp.NetAnalyzers"]).SelectMany(name => Assembly.LoadFrom(Path.Combine(folder, $"Microsoft.CodeAnalysis.{name}.dll")).GetExportedTypes())
            .Where(type => !type.IsAbstract && type.IsDefined(typeof(DiagnosticAnalyzerAttribute)))
            .Select(type => (DiagnosticAnalyzer)Activator.CreateInstance(type)!)
            .First(analyzer => analyzer.SupportedDiagnostics.Any(rule => rule.Id == id));
    }
}
