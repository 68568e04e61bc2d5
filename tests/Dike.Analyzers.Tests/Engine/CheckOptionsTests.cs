using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Engine;

public sealed class CheckOptionsTests
{
    private static readonly string Source = Verify.InMachine("[Command] public double A() => Math.Pow(1.5, new Shop.Stamp().At);")
        + "namespace Shop { class Stamp { public int At; public Stamp() => At = Now(); static int Now() => Environment.TickCount; } }";

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("", "DIKE0001 Error, DIKE0038 Warning")]
    [InlineData("dike.flag_float = false", "DIKE0001 Error")]
    [InlineData("dike.assume_deterministic = M:Shop.Stamp.Now", "DIKE0038 Warning")]
    [InlineData("dike.assume_deterministic = M:Shop.Stamp..ctor", "DIKE0038 Warning")]
    [InlineData("dike.assume_deterministic = N:Shop | M:System.Math.Pow(*)", "")]
    [InlineData("dike.assume_deterministic = T:Shop.Other", "DIKE0001 Error, DIKE0038 Warning")]
    [InlineData("dike.max_depth = 1", "DIKE0009 Info, DIKE0038 Warning")]
    [InlineData("dike.max_depth = 2", "DIKE0001 Error, DIKE0038 Warning")]
    [InlineData("dike.max_methods = 2", "DIKE0009 Info, DIKE0038 Warning")]
    [InlineData("dotnet_diagnostic.DIKE0001.severity = none\ndotnet_diagnostic.DIKE0038.severity = error", "DIKE0038 Error")]
    public async Task Option_ChangesWhatIsSaid(string lines, string expected)
    {
        Diagnostic[] said = await EditorConfig.DiagnosticsAsync(lines, Source);
        Assert.Equal(expected, string.Join(", ", said.Select(one => $"{one.Id} {one.Severity}").Order(StringComparer.Ordinal)));
    }
}
