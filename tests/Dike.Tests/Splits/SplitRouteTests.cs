using Dike.Client;
using Dike.Wire;

namespace Dike.Tests.Splits;

/// <summary>A ring had groups 1 and 2, then 5 to 8, and has 20 to 31.</summary>
public sealed class SplitRouteTests
{
    private static readonly RingRoute Ring = RingOf(20, 12) with { Earlier = [new(1, 2), new(5, 4)] };

    [Theory]
    [InlineData(1, 0, 6)]
    [InlineData(2, 6, 6)]
    [InlineData(6, 3, 3)]
    [InlineData(31, 11, 1)]
    [InlineData(3, 0, 0)]
    [InlineData(32, 0, 0)]
    public void Group_WidensToItsDescendants(int group, int first, int count) =>
        Assert.Equal(Enumerable.Range(first, count), Ring.PartitionsOf(group));

    [Fact]
    public void EveryKey_StaysWithinTheDescendantsOfItsPartition()
    {
        foreach (string key in Enumerable.Range(0, 500).Select(number => $"clé {number}"))
        {
            Assert.Contains(Ring.PartitionOf(key), Ring.PartitionsOf(1 + KeyRing.PartitionOf(key, 2)));
            Assert.Contains(Ring.PartitionOf(key), Ring.PartitionsOf(5 + KeyRing.PartitionOf(key, 4)));
            Assert.Equal(Ring.PartitionOf(key), KeyRing.PartitionOf(System.Text.Encoding.UTF8.GetBytes(key), 12));
        }
    }

    [Fact]
    public void Ring_KnowsItsEarlierLayouts_AndNoOthers()
    {
        Assert.Equal(1, Ring.Origin);
        Assert.All([RingOf(1, 2), RingOf(5, 4)], earlier => Assert.True(Ring.WasSplitFrom(earlier)));
        Assert.All([Ring, RingOf(3, 2), RingOf(1, 4), RingOf(1, 2) with { Machine = "N" }], other => Assert.False(Ring.WasSplitFrom(other)));
    }

    [Theory]
    [InlineData(2, 26, 100, false)]
    [InlineData(7, 26, 101, false)]
    [InlineData(2, 26, 99, true)]
    [InlineData(1, 26, 101, true)]
    [InlineData(3, 26, 101, true)]
    [InlineData(26, 2, 101, true)]
    public void Log_OfAChild_ContinuesOnlyThatOfItsAncestor(int seenIn, int group, long slot, bool goesBack)
    {
        var seen = new CallResult(0, CallStatus.Done, Outcome.Applied, 100, new LogHistory(seenIn, 5, []).ToCode(), "", default);

        Assert.Equal(goesBack, LogHistory.GoesBack(seen, seen with { Slot = slot, Code = new LogHistory(group, 2, []).ToCode() }, Ring));
    }

    [Fact]
    public void Releases_OfAParent_GoToEachOfItsChildren()
    {
        var table = new RoutingTable(1, [], [Ring]);

        Assert.Equal([23, 24, 25], ReleaseRequests.Of(6, [new(1, 2, 3, [])], 1, table).Select(request => request.ReleasesIn!.Value));
        Assert.Empty(ReleaseRequests.Of(3, [new(1, 2, 3, [])], 1, table));
    }

    private static RingRoute RingOf(int firstGroup, int count) =>
        new("r", "M", [.. Enumerable.Range(firstGroup, count).Select(group => new PartitionRoute(group, ["a"], "a"))]);
}
