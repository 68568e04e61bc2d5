using Dike.Node.Directory;
using Dike.Node.Planning;
using Dike.Wire;

namespace Dike.Node.Tests.Splits;

public sealed class SplitOrdersTests
{
    private static readonly SplitRuling NothingToDo = new(null);

    private readonly DirectoryMachine _directory = SplitMaps.Of(2);

    [Theory]
    [InlineData(4)]
    [InlineData(6)]
    [InlineData(128)]
    public void Split_ByAWholeFactor_TakesTheNextGroups(int count) =>
        Assert.Equal(new SplitRuling(new RingSplit(_directory.Version + 1, "r", 1, 2, 3, count)), _directory.Judge(ClusterAction.Split, count));

    [Theory]
    [InlineData(-2, "cannot be merged")]
    [InlineData(0, "cannot be merged")]
    [InlineData(1, "such as 4, and not a factor")]
    [InlineData(5, "a multiple of that, such as 6")]
    [InlineData(130, "at most 64. Split it twice")]
    [InlineData(8192, "at most 4096 partitions")]
    public void Split_WithABadCount_IsRefused(int count, string reason) =>
        AssertRefused("bad-count", reason, _directory.Judge(ClusterAction.Split, count));

    [Fact]
    public void Orders_ForAnUnknownRing_NameTheRings()
    {
        AssertRefused("unknown-ring", "Rings: r.", _directory.Judge(ClusterAction.Split, 4, "R"));
        AssertRefused("unknown-ring", "Rings: r.", _directory.Judge(ClusterAction.CancelSplit, ring: "R"));
    }

    [Fact]
    public void Split_Repeated_HasNothingToDo_AndAnotherMustWait()
    {
        Assert.Equal(NothingToDo, _directory.Judge(ClusterAction.Split, 2));

        _directory.SplitUntil(DikeSplitPhase.Draining, 4);

        Assert.Equal(NothingToDo, _directory.Judge(ClusterAction.Split, 4));
        AssertRefused("busy", "one split at a time", _directory.Judge(ClusterAction.Split, 8));
    }

    [Fact]
    public void Split_WhileAReplicaIsDown_MustWait() =>
        AssertRefused("busy", "'n1' is not running", _directory.Judge(ClusterAction.Split, 4, away: "n1"));

    [Fact]
    public void Split_WhileAReplicaMoves_MustWait()
    {
        _directory.Change(layout => layout.WithGroups(group => group.Group == 2 ? group with { Next = ["n0"] } : group));

        AssertRefused("busy", "dike rebalance wait", _directory.Judge(ClusterAction.Split, 4));
    }

    [Fact]
    public void Split_OfARingThatIsBeingDeleted_IsRefused()
    {
        _directory.Change(layout => layout with { Rings = [layout.Rings[0] with { IsDeleting = true }] });

        AssertRefused("busy", "being deleted", _directory.Judge(ClusterAction.Split, 4));
    }

    [Fact]
    public void Cancel_WorksUntilTheSwitch_AndCanBeRepeated()
    {
        AssertRefused("no-split", "has 2 partitions", _directory.Judge(ClusterAction.CancelSplit));

        _directory.SplitUntil(DikeSplitPhase.Copying, 4);
        Assert.True(_directory.TryStep(_directory.Judge(ClusterAction.CancelSplit).Step!));
        Assert.Equal(DikeSplitPhase.Cancelled, _directory.LastSplit!.Phase);
        Assert.Equal(NothingToDo, _directory.Judge(ClusterAction.CancelSplit));

        _directory.SplitUntil(DikeSplitPhase.Done, 4);
        AssertRefused("no-split", "has 4 partitions", _directory.Judge(ClusterAction.CancelSplit));
    }

    private static void AssertRefused(string code, string reason, SplitRuling ruling)
    {
        Assert.Null(ruling.Step);
        Assert.Equal(code, ruling.Code);
        Assert.Contains(reason, ruling.Reason, StringComparison.Ordinal);
    }
}
