using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0008Tests
{
    [SampledTheory]
    [InlineData("dike.flag_float", "no")]
    [InlineData("dike.max_depth", "0")]
    [InlineData("dike.max_methods", "many")]
    [InlineData("dike.assume_deterministic", "System.Math")]
    public async Task FaultyOption_IsFlaggedAndTheCheckGoesOn(string key, string value)
    {
        Diagnostic[] said = await EditorConfig.DiagnosticsAsync($"{key} = {value}", Verify.InMachine("[Command] public double A() => Math.Pow(1.5, 3);"));
        Assert.Equal(["DIKE0008", "DIKE0038"], said.Select(one => one.Id).Order(StringComparer.Ordinal));
        Assert.StartsWith($"{key} in .editorconfig has no effect with '{value}': write ", said.Single(one => one.Id == "DIKE0008").GetMessage(null), StringComparison.Ordinal);
    }

    [SampledTheory]
    [InlineData("System.Math.Pow")]
    [InlineData("M:System.Math.Pow")]
    [InlineData("M:System.Math.Power(*)")]
    [InlineData("M:(*)")]
    public Task IdOfNothing_IsFlagged(string id) => Verify.SourceAsync($"[assembly: {{|DIKE0008:Nondeterministic(\"{id}\")|}}]");

    [SampledTheory]
    [InlineData("N:System")]
    [InlineData("T:System.Math")]
    [InlineData("M:System.Math.Pow(*)")]
    [InlineData("M:System.Math.Pow(System.Double,System.Double)")]
    public Task IdOfWhatIsUsed_IsQuiet(string id) =>
        Verify.SourceAsync($"[assembly: Deterministic(\"{id}\")] [StateMachine] partial class M {{ [Command] public double A() => Math.Pow(1.5, 3); }}");
}
