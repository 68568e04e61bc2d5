using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Versions;

/// <summary>Every slot is applied under the version that the log made active before it; a build that lacks it applies nothing and says so.</summary>
public sealed class MachineVersionTests
{
    [Fact]
    public void FirstCommand_NoVersionIsActive_RaisesToTheLeadersOwn()
    {
        GroupHarness harness = Harness(3, new LedgerBuild(4, 2));
        HarnessNode leader = harness.ElectLeader();
        harness.Settle();
        Assert.Equal(0, leader.Core.AppliedRing.Version.Number);

        Assert.Equal(4, Tell(harness));

        Assert.Equal(4, leader.Core.AppliedRing.Version.Number);
    }

    [Fact]
    public void FirstCommand_MembersAreKnown_RaisesToTheLowestThatAllHave()
    {
        GroupHarness harness = Harness(3, new LedgerBuild(4, 2));
        harness.ElectLeader().MembersSupport(2, 3);

        Assert.Equal(3, Tell(harness));
        harness.HashOfAll();
        Assert.All(harness.Nodes, node => Assert.Equal(3, node.Core.AppliedRing.Version.Number));
    }

    [Fact]
    public void MembersSupport_Higher_IsRaisedOnceWithoutAnyCommand()
    {
        GroupHarness harness = Harness(3, new LedgerBuild(4, 2));
        harness.ElectLeader().MembersSupport(2, 3);
        Tell(harness);
        HarnessNode leader = harness.ElectLeader();

        leader.MembersSupport(2, 4);
        harness.RunUntil(() => leader.Core.AppliedRing.Version.Number == 4);
        Slot raised = leader.Core.AppliedRing.Applied;
        harness.TickAll();
        harness.Settle();

        Assert.Equal(raised, leader.Core.AppliedRing.Applied);
        Assert.Equal(4, Tell(harness));
    }

    [Theory]
    [InlineData(2, 3)]
    [InlineData(2, 2)]
    [InlineData(5, 4)]
    [InlineData(2, 4, false)]
    public void MembersSupport_NotHigherOrNotByAll_RaisesNothing(int highestMin, int lowest, bool areAllKnown = true)
    {
        GroupHarness harness = Harness(3, new LedgerBuild(4, 2));
        harness.ElectLeader().MembersSupport(2, 3);
        Tell(harness);
        HarnessNode leader = harness.ElectLeader();
        Slot applied = leader.Core.AppliedRing.Applied;

        leader.MembersSupport(highestMin, lowest, areAllKnown);
        harness.Settle();

        Assert.Equal((3, applied), (leader.Core.AppliedRing.Version.Number, leader.Core.AppliedRing.Applied));
    }

    [Fact]
    public void Follower_BuildLacksTheVersion_VotesButNeitherAppliesNorServes()
    {
        GroupHarness harness = Harness(3, new LedgerBuild(4, 2));
        HarnessNode old = Restart(harness, harness.Nodes[2], new LedgerBuild(3, 2));
        HarnessNode gone = harness.Nodes.First(node => node != old && node != harness.ElectLeader());
        harness.Crash(gone);

        Assert.Equal(4, Tell(harness));
        harness.RunUntil(() => old.Core.Log.Loop.StalledReason is not null);

        Assert.Contains("version 4 of Ledger; this build applies versions 2 to 3", old.Core.Log.Loop.StalledReason, StringComparison.Ordinal);
        Assert.Null(old.Core.AppliedRing.States.Find("somekey"));
        CallResult stale = harness.CallAt(old, Calls.Query(Ledger.Read, consistency: Consistency.Stale));
        Assert.Equal(CallStatus.NotLeader, stale.Status);
    }

    /// <summary>The entry that it cannot follow ends a batch, which counts for when the next snapshot is due like any other: that is said in the snapshot.</summary>
    [Fact]
    public void Follower_BuildLacksTheVersion_TakesTheSnapshotOfTheOthers()
    {
        GroupHarness harness = Harness(3, new LedgerBuild(4, 2));
        harness.ElectLeader().MembersSupport(2, 3);
        Tell(harness);
        HarnessNode old = Restart(harness, harness.Nodes.First(node => !node.Core.IsLeader), new LedgerBuild(3, 2));
        HarnessNode leader = harness.ElectLeader();
        leader.MembersSupport(2, 4);
        harness.RunUntil(() => old.Core.Log.Loop.StalledReason is not null && old.Core.AppliedRing.Applied == leader.Core.AppliedRing.Applied);

        harness.RunUntil(() => leader.Core.Log.Replica.Snapshot is not null && old.Core.Log.Replica.Snapshot is not null);

        Assert.Equal(leader.Core.AppliedRing.Applied, leader.Core.Log.Replica.Snapshot!.Slot);
        Assert.Equal(leader.Core.Log.Replica.Snapshot, old.Core.Log.Replica.Snapshot);
    }

    [Fact]
    public void Follower_BuildLacksTheVersion_NeverLeads()
    {
        GroupHarness harness = Harness(3, new LedgerBuild(4, 2));
        HarnessNode old = Restart(harness, harness.Nodes[1], new LedgerBuild(3, 2));
        Tell(harness);
        harness.RunUntil(() => old.Core.Log.Loop.StalledReason is not null);
        harness.Crash(harness.ElectLeader());

        HarnessNode next = harness.ElectLeader();

        Assert.NotSame(old, next);
        Assert.Equal(4, Tell(harness));
    }

    [Fact]
    public void Restart_WithTheNewerBuild_AppliesWhatWasLeft()
    {
        GroupHarness harness = Harness(3, new LedgerBuild(4, 2));
        HarnessNode old = Restart(harness, harness.Nodes[2], new LedgerBuild(3, 2));
        harness.CallLeader(harness.NewCaller().Command(Ledger.Add, 15));
        harness.RunUntil(() => old.Core.Log.Loop.StalledReason is not null);

        Restart(harness, old, new LedgerBuild(4, 2));

        Assert.Null(old.Core.Log.Loop.StalledReason);
        harness.HashOfAll();
        Assert.Equal(15, ((Ledger)old.Core.AppliedRing.States.Find("somekey")!).Value);
    }

    [Fact]
    public void Restart_WithABuildTooNewForTheLog_SaysWhichBuildItNeeds()
    {
        GroupHarness harness = Harness(1, new LedgerBuild(3, 2));
        Tell(harness);

        Restart(harness, harness.Nodes[0], new LedgerBuild(6, 5));
        harness.RunUntil(() => harness.Nodes[0].Core.Log.Loop.StalledReason is not null);

        Assert.Contains("a build of Ledger that still applies version 3", harness.Nodes[0].Core.Log.Loop.StalledReason, StringComparison.Ordinal);
        CallResult refused = harness.CallAt(harness.Nodes[0], harness.NewCaller().Command(Ledger.Add, 1));
        Assert.Equal((CallStatus.NoQuorum, Outcome.NotApplied), (refused.Status, refused.Outcome));
        Assert.Contains("still applies version 3", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Restart_OldTailUnderNewCode_TakesTheOldBranch()
    {
        GroupHarness harness = Harness(1, new LedgerBuild(3, 2));
        Call old = harness.NewCaller().CommandWithoutArgument(Ledger.TellVersion);
        harness.CallLeader(old);
        HarnessNode node = Restart(harness, harness.Nodes[0], new LedgerBuild(4, 2));
        node.MembersSupport(2, 4);
        harness.RunUntil(() => node.Core.AppliedRing.Version.Number == 4);
        Restart(harness, node, new LedgerBuild(4, 2));

        Assert.Equal(3, Calls.Value(harness.CallLeader(old)));
        Assert.Equal(4, Tell(harness));
    }

    [Fact]
    public void Raise_ExpectsAnotherActiveVersion_ChangesNothing()
    {
        var version = new ActiveVersion(LedgerContract.PerKey);
        version.Raise(0, 2, new Slot(2));
        version.Raise(0, 3, new Slot(3));
        Assert.Equal(2, version.Number);

        version.Raise(2, 2, new Slot(4));
        version.Raise(2, 1, new Slot(5));
        Assert.Equal(2, version.Number);

        version.Raise(2, 3, new Slot(6));
        Assert.Equal((3, null), (version.Number, version.StalledReason));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public void Restore_FromASnapshot_ChecksTheBuild(int number, bool isSupported)
    {
        var version = new ActiveVersion(LedgerContract.PerKey);
        version.Restore(number, new Slot(8));

        Assert.Equal((number, isSupported), (version.Number, version.StalledReason is null));
    }

    [Fact]
    public void NewLeader_FirstVersionIsNotAppliedYet_TheSecondProposalChangesNothing()
    {
        GroupHarness harness = Harness(3, new LedgerBuild(4, 2));
        HarnessNode first = harness.ElectLeader();
        first.MembersSupport(2, 3);
        first.Submit(new Attempt(harness.NewCaller().CommandWithoutArgument(Ledger.TellVersion)));
        while (harness.Network.DeliverOne(_ => 0))
        {
            // Only deliveries: the others have the first batch, unsynced and undecided.
        }

        foreach (HarnessNode node in harness.Nodes.Where(node => node != first))
        {
            node.Sync();
        }

        harness.Crash(first);

        // Its successor knows no builds, and would take its own version 4.
        Assert.Equal(3, Tell(harness));
    }

    /// <summary>A snapshot of the slot that raises a version has the new one.</summary>
    [Theory]
    [InlineData(0, 1)]
    [InlineData(9, 1)]
    [InlineData(10, 2)]
    [InlineData(19, 2)]
    [InlineData(20, 3)]
    public void OldestBehind_ASnapshot_IsTheVersionInIt(long snapshot, int oldest)
    {
        var version = new ActiveVersion(LedgerContract.PerKey);

        Assert.Equal([false, true, false, true], [version.Raise(0, 1, new Slot(1)), version.Raise(1, 2, new Slot(10)), version.Raise(1, 2, new Slot(11)), version.Raise(2, 3, new Slot(20))]);

        Assert.Equal((oldest, oldest < 3), (version.OldestBehind(new Slot(snapshot)), version.OwesSnapshot(new Slot(snapshot))));
    }

    [Fact]
    public void Snapshot_BehindANewVersionFindsNoSpace_IsTriedOnceMore()
    {
        GroupHarness harness = Harness(1, new LedgerBuild(4, 2));
        HarnessNode node = harness.ElectLeader();
        node.MembersSupport(2, 3);
        Tell(harness);
        node.Snapshots.Writing = () => throw new DiskFullException("no space");

        node.MembersSupport(2, 4);
        harness.RunUntil(() => node.Core.AppliedRing.Version.Number == 4 && node.Core.Log.IsQuiet && !node.Core.Log.Snapshots.IsUnderWay);

        Assert.Equal(4, Tell(harness));
        Assert.Equal(["no space", "no space"], node.SnapshotNotices);
    }

    private static GroupHarness Harness(int nodes, MachineType build) => new(nodes, machine: build);

    private static long Tell(GroupHarness harness) => Calls.Value(harness.CallLeader(harness.NewCaller().CommandWithoutArgument(Ledger.TellVersion)));

    private static HarnessNode Restart(GroupHarness harness, HarnessNode node, MachineType build)
    {
        harness.Crash(node);
        node.Machine = build;
        harness.Start(node);
        return node;
    }
}
