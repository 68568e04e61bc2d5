using Dike.Node.Directory;
using Dike.Wire;

namespace Dike.Node.Tests.Splits;

public sealed class SplitStepsTests
{
    private readonly DirectoryMachine _directory = SplitMaps.Of(2);

    [Theory]
    [InlineData(DikeSplitPhase.Preparing, false)]
    [InlineData(DikeSplitPhase.Draining, true)]
    [InlineData(DikeSplitPhase.Copying, false)]
    [InlineData(DikeSplitPhase.Done, false)]
    [InlineData(DikeSplitPhase.Cancelled, true)]
    public void Step_IsTheNextPhaseOrACancel(DikeSplitPhase next, bool mayFollow)
    {
        RingSplit split = _directory.SplitUntil(DikeSplitPhase.Preparing, 4).LastSplit!;

        Assert.False(_directory.TryStep(split with { Phase = next, Id = split.Id + 1 }));
        Assert.True(_directory.Split(_directory.Version - 1, split with { Phase = next }).IsRejected);
        Assert.Equal(mayFollow, _directory.TryStep(split with { Phase = next }));
    }

    [Fact]
    public void FirstStep_NeedsTheNextVersionAndUnusedGroups()
    {
        RingSplit split = _directory.Judge(ClusterAction.Split, 4).Step!;

        Assert.False(_directory.TryStep(split with { Id = split.Id - 1 }));
        Assert.False(_directory.TryStep(split with { FirstChild = split.FirstChild - 1 }));
        Assert.False(_directory.TryStep(split with { Phase = DikeSplitPhase.Draining }));
        Assert.Null(_directory.LastSplit);
    }

    [Fact]
    public void Switch_ReplacesEachParentByItsChildren_AndIsFinal()
    {
        ClusterLayout before = _directory.Layout!;

        var map = ClusterMap.Of(_directory.SplitUntil(DikeSplitPhase.Done, 6));

        Assert.Equal([0, 3, 4, 5, 6, 7, 8], map.Layout.Groups.Select(group => group.Group));
        Assert.Equal([3, 4, 5, 6, 7, 8], map.Directory.Rings[0].Groups.Select(group => group.Number));
        Assert.All(map.Layout.Groups.Skip(1), child => Assert.Equal<PlacedReplica>(before.Groups[child.Group / 3].Members, child.Members));
        Assert.All(map.Layout.Groups.Skip(1), child => Assert.Equal(RingSplit.ChildConfiguration, child.Configuration));
        Assert.Equal([new EarlierLayout("r", 1, 2)], map.Directory.EarlierLayouts("r"));
        Assert.True(map.Split is null && map.IsDeleted(1) && map.IsDeleted(2));
        Assert.False(_directory.TryStep(_directory.LastSplit!.Cancel("too late")));
    }

    [Fact]
    public void Cancel_DeletesTheChildren_AndTheirNumbersAreNotReused()
    {
        RingSplit split = _directory.SplitUntil(DikeSplitPhase.Copying, 4).LastSplit!;
        Assert.False(ClusterMap.Of(_directory).IsDeleted(3));

        Assert.True(_directory.TryStep(split.Cancel("no")));

        var map = ClusterMap.Of(_directory);
        Assert.Equal([3, 4, 5, 6], Enumerable.Range(0, 8).Where(map.IsDeleted));
        Assert.False(_directory.TryStep(split with { Phase = DikeSplitPhase.Done }));
        Assert.Equal(7, _directory.Judge(ClusterAction.Split, 4).Step!.FirstChild);
    }

    [Theory]
    [InlineData(0, DikeSplitPhase.Copying)]
    [InlineData(2, DikeSplitPhase.Cancelled)]
    public void ChangeOfMembers_CancelsOnlyTheSplitOfThatGroup(int changed, DikeSplitPhase phase)
    {
        _directory.SplitUntil(DikeSplitPhase.Copying, 4);

        _directory.Change(layout => layout.WithGroups(group => group.Group == changed ? group with { Configuration = 9 } : group));

        Assert.Equal(phase, _directory.LastSplit!.Phase);
    }

    [Fact]
    public void DeletedRing_LosesItsSplitAndItsEarlierLayouts()
    {
        _directory.SplitUntil(DikeSplitPhase.Done, 4).Change(layout => layout);
        RingSplit next = new(_directory.Version + 1, "r", 3, 4, 7, 8);
        Assert.True(_directory.TryStep(next));

        _directory.Change(layout => layout with { Rings = [] });

        Assert.Equal(next.Cancel("The ring is being deleted."), _directory.LastSplit);
        Assert.Empty(_directory.EarlierLayouts("r"));
    }
}
