using System.Collections.Immutable;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Tests;

/// <summary>Code that gives a wrong result fails the build, until its author takes the responsibility.</summary>
public sealed class SeverityTests
{
    [SampledTheory]
    [InlineData("DIKE0017")]
    [InlineData("DIKE0051")]
    [InlineData("DIKE0053")]
    [InlineData("DIKE0056")]
    [InlineData("DIKE0058")]
    [InlineData("DIKE0062")]
    [InlineData("DIKE0063")]
    [InlineData("DIKE0065")]
    [InlineData("DIKE0073")]
    [InlineData("DIKE0078")]
    [InlineData("DIKE0079")]
    [InlineData("DIKE0082")]
    [InlineData("DIKE0084")]
    [InlineData("DIKE0127")]
    [InlineData("DIKE0128")]
    [InlineData("DIKE0057")]
    public async Task WrongExample_IsAnError_ThatAPragmaSuppresses(string id)
    {
        string page = await File.ReadAllTextAsync(Repository.PathOf($"analyzers/rules/{id}.md"), TestContext.Current.CancellationToken);
        string source = Verify.InMachine(page.Split("```csharp")[1].Split("```")[0]);
        CSharpCompilation suppressed = AnalyzerRun.Generate(AnalyzerRun.Compile($"#pragma warning disable {id}\n{source}"));

        ImmutableArray<Diagnostic> said = await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Generate(AnalyzerRun.Compile(source)));

        Assert.Equal([DiagnosticSeverity.Error], said.Where(one => one.Id == id).Select(one => one.Severity).Distinct());
        Assert.DoesNotContain(await AnalyzerRun.DiagnosticsAsync(suppressed), one => one.Id == id);
        Assert.Contains(suppressed.GetTypeByMetadataName("Auction")!.Interfaces, face => face.Name == "IStateMachine");
    }
}
