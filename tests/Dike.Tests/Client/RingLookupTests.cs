using Dike.Client;

namespace Dike.Tests.Client;

/// <summary>The look-up of a ring that comes before a transaction, a scan or a read of many keys.</summary>
public sealed class RingLookupTests
{
    private static readonly RingRequest Lookup = new("Counter", "Counter") { Timeout = TimeSpan.FromSeconds(5) };

    // Until all declared rings exist, every node marks its table as incomplete, so the versions do not say which table is newer.
    private static readonly RoutingTable Incomplete = FakeShell.Table("a", RoutingTable.Empty.Version, "a");

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void AnswerOfANodeThatLacksTheNewRing_WaitsForTheRing(long version)
    {
        FakeShell shell = ClientCoreTests.Ready(Incomplete);
        long id = shell.Begin(Lookup);

        shell.Settle(Incomplete with { Version = version, Rings = [] });
        Assert.Empty(shell.Ended);
        shell.Advance(TimeSpan.FromSeconds(1), Incomplete);

        Assert.Equal("Counter", RingOfAnswer(shell, id).Name);
    }

    [Fact]
    public void AnswerOfANodeThatLags_GivesTheRingThatTheClientKnows()
    {
        RoutingTable newer = FakeShell.Table("a", 2, "a");
        FakeShell shell = ClientCoreTests.Ready(newer);
        long id = shell.Begin(Lookup);

        shell.Settle(newer with { Version = 1, Rings = [] });

        Assert.Equal(newer.Rings[0], RingOfAnswer(shell, id));
    }

    [Fact]
    public void RingThatWasDeleted_IsNotFound_AndNothingIsApplied()
    {
        FakeShell shell = ClientCoreTests.Ready(FakeShell.Table("a", 1, "a"));
        RoutingTable without = Incomplete with { Version = 2, Rings = [] };
        long id = shell.Begin(Lookup);

        shell.Settle(without);
        shell.Advance(TimeSpan.FromSeconds(1), without);

        Assert.Equal(Outcome.NotApplied, shell.Error<DikeNotFoundException>(id).Outcome);
    }

    private static RingRoute RingOfAnswer(FakeShell shell, long id) => Lookup.RingIn(shell.Ended[id].Reply!);
}
