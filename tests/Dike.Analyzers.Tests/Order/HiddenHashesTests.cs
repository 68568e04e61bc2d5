using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Order;

public sealed class HiddenHashesTests
{
    private const string Members = """
        private IReadOnlySet<string> members = new HashSet<string>();
        private IReadOnlyDictionary<string, int> table = new Dictionary<string, int>();
        private System.Collections.Immutable.ImmutableHashSet<string> hashed = [];
        private readonly HashSet<string> plain = [];
        private string? picked;

        """;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("[Command] public void A(string n) { members = members.Append(n).ToImmutableHashSet(); picked = members.Last(); }")]
    [InlineData("[Command] public void A(string[] n) { members = n.ToFrozenSet(); picked = members.First(); }")]
    [InlineData("[Command] public void A() { table = table.ToImmutableDictionary(); picked = string.Join(',', table.Keys); }")]
    [InlineData("[Command] public void A() { members = new HashSet<string>(hashed); picked = members.First(); }")]
    [InlineData("[Command] public void A() { var kept = plain.Where(n => n != picked).ToHashSet(); members = kept; picked = members.First(); }")]
    [InlineData("[Command] public void A() { Fill(); picked = members.First(); } void Fill() => members = hashed;")]
    [InlineData("[Command] public void A() { members = hashed; Pick(); } void Pick() => picked = members.First();")]
    [InlineData("[Command] public void A() { for (int i = 0; i < 2; i++) { picked = members.First(); members = hashed; } }")]
    [InlineData("""IReadOnlySet<string> seed = ImmutableHashSet.Create("a", "b"); [Command] public void A() => picked = seed.First();""")]
    [InlineData("""
        sealed class Team { public IReadOnlySet<string> All = new HashSet<string>(); } Team team = new();
        [Command] public void A() { team.All = hashed; picked = team.All.First(); }
        """)]
    [InlineData("[Command] public void A() => members = hashed; [Command] public void B() => picked = members.First();")]
    [InlineData("[Command] public void A() { picked = members.First(); members = hashed; }")]
    [InlineData("[Command] public void A(string n) { members = members.Append(n).ToHashSet(); picked = members.Last(); }")]
    [InlineData("[Command] public void A() { members = hashed.Order(StringComparer.Ordinal).ToHashSet(); picked = members.Last(); }")]
    public async Task HashOrder_BehindAnInterface_IsAnError(string code)
    {
        Diagnostic said = Assert.Single(await SaidAsync(code));

        Assert.Equal(("DIKE0005", DiagnosticSeverity.Error), (said.Id, said.Severity));
    }

    [Theory]
    [InlineData("[Command] public void A() { members = hashed; picked = members.Order(StringComparer.Ordinal).First() + members.Contains(\"a\"); }")]
    public async Task OrderThatAllReplicasShare_IsQuiet(string code) => Assert.Empty(await SaidAsync(code));

    private static async Task<IEnumerable<Diagnostic>> SaidAsync(string code) => await AnalyzerRun.DiagnosticsAsync(
        Verify.InMachine(Members + code), "global using System.Collections.Frozen; global using System.Collections.Immutable;");
}
