using System.Collections.Immutable;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

/// <summary>Where it reports and what it says. What is proven, the tests of the generator try against a node's own check.</summary>
public sealed class DIKE0061Tests
{
    private const string Sharing = "[Command] public void A() { count++; open.Add(current); }";

    [Theory]
    [InlineData(Sharing, "current", "Behind 'A' the whole state is exported and checked: A; it stores what may be in another place")]
    [InlineData("[Command] public void A() => Keep(); private void Keep() => open.AddRange(waiting);", "Keep()", "A → Keep; it may copy items")]
    [InlineData("private Order spare; public Auction() => spare = current; [Command] public void A() { }", "A", "A → new Auction(); it stores")]
    [InlineData("public int Size { get => field; set; } [Command] public void A() { }", "A", "code of the machine's own")]
    public async Task Command_ThatIsNotProven_IsFlaggedInItsOwnLines(string members, string place, string says)
    {
        Diagnostic said = Assert.Single(await SaidAsync(Shop.Source(members)));

        Assert.Equal(place, said.Location.SourceTree!.GetText(TestContext.Current.CancellationToken).ToString(said.Location.SourceSpan));
        Assert.Contains(says, said.GetMessage(null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Command_ThatIsProven_IsQuiet() => Assert.Empty(await SaidAsync(Shop.Source("[Command] public void A() => open.Add(current.Copy());")));

    [Fact]
    public Task Command_WhileNobodyHasAsked_IsQuiet() => Shop.IsQuietAsync(Sharing);

    [Fact]
    public async Task Command_OfAStateWhoseTypesNeedNoCheck_IsQuiet() =>
        Assert.Empty(await SaidAsync(Verify.InMachine("private List<int> all = []; [Command] public void A() => all = all.Count > 0 ? all : [];")));

    private static Task<ImmutableArray<Diagnostic>> SaidAsync(string source) => AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(source).With("DIKE0061"));
}
