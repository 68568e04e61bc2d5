using Dike.Node.Tests.Groups.Versions;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Snapshots;

/// <summary>A replica is being brought up to date while the next snapshot is due, which would cut the log that it needs.</summary>
public sealed class SnapshotLaggardTests
{
    /// <summary>The way to a laggard takes several times as long as the log needs to the next snapshot, for the state as for the log behind it.</summary>
    [Fact]
    public void Take_LaggardSlowerThanSnapshotsAreDue_IsLeftOutUntilItHasCaughtUp()
    {
        var harness = new GroupHarness(3, options: GroupSnapshotsTests.Options with { SnapshotWindowBlocks = 1, Paxos = new PaxosOptions { MaxChunkBytes = 256 } });
        GroupSnapshotsTests.Append(harness, 3);
        HarnessNode laggard = harness.Nodes.First(node => !node.Core.IsLeader);
        harness.Crash(laggard);
        Caller caller = GroupSnapshotsTests.Append(harness, 30);
        HarnessNode leader = harness.Leader!;
        harness.Network.Slow = laggard.Id;
        harness.Start(laggard);

        for (int commands = 0; laggard.Core.AppliedRing.Applied.Value < leader.Core.AppliedRing.Applied.Value - 8; commands++)
        {
            Assert.True(commands < 300,
                $"{laggard.Name} has applied slot {laggard.Core.AppliedRing.Applied}, the leader slot {leader.Core.AppliedRing.Applied}");
            Load(commands);
        }

        long behind = leader.Recovered.Snapshot!.Slot.Value;
        for (int commands = 0; leader.Recovered.Snapshot!.Slot.Value == behind; commands++)
        {
            Assert.True(commands < 60, $"the log still starts behind slot {behind}");
            Load(commands);
        }

        harness.Network.Slow = ReplicaId.None;
        harness.HashOfAll();

        void Load(int token)
        {
            Assert.Equal(CallStatus.Done, harness.CallAt(leader, caller.Command(Ledger.Add, token, "key-1")).Status);
            caller.AnsweredUpTo = caller.LastSequence;
            harness.TickAll();
            for (int packets = 0; packets < 4; packets++)
            {
                harness.Network.DeliverTo(laggard.Id);
            }
        }
    }

    [Fact]
    public void Take_LaggardThatNeverEnds_IsTakenOnceEnoughLogIsKept()
    {
        var harness = new GroupHarness(3, options: GroupSnapshotsTests.Options with { MaxBytesKeptForLaggards = 3_000 });
        (HarnessNode leader, HarnessNode laggard, Caller caller) = BringUpToDate(harness);
        SnapshotInfo first = leader.Recovered.Snapshot!;

        for (int commands = 0; leader.Recovered.Snapshot!.Slot == first.Slot; commands++)
        {
            Assert.True(commands < 100, $"the log still starts behind slot {first.Slot}, applied is slot {leader.Core.AppliedRing.Applied}");
            harness.CallAt(leader, caller.Command(Ledger.Add, commands, "key-1"));
            harness.TickAll();
        }

        Assert.True(leader.Recovered.Snapshot.Slot.Value > first.Slot.Value + 8, $"{leader.Recovered.Snapshot} comes next to {first}");
        Assert.Contains($"being brought up to date ({laggard.Id})", Assert.Single(leader.SnapshotNotices), StringComparison.Ordinal);
    }

    /// <summary>The journal asks every 40 MiB, which are written sooner than a large state is sent.</summary>
    [Fact]
    public void TakeSnapshot_ForTheJournalWhileALaggardNeedsTheLog_CutsNothingUnlessForced()
    {
        var harness = new GroupHarness(3, options: GroupSnapshotsTests.Options);
        (HarnessNode leader, HarnessNode laggard, Caller caller) = BringUpToDate(harness);
        SnapshotInfo first = leader.Recovered.Snapshot!;
        harness.CallAt(leader, caller.Command(Ledger.Add, 1, "key-1"));

        Assert.Contains($"kept for replicas that are being brought up to date ({laggard.Id})", leader.TakeSnapshot(isForced: false), StringComparison.Ordinal);
        for (int tick = 0; tick < 50; tick++)
        {
            harness.TickAll();
            harness.Settle();
        }

        Assert.Equal(first, leader.Recovered.Snapshot);
        Assert.Null(leader.TakeSnapshot(isForced: true));
        harness.RunUntil(() => leader.Recovered.Snapshot!.Slot > first.Slot);
    }

    [Fact]
    public void TakeSnapshot_ForcedWhileTheLogIsShort_BlamesNoLoad()
    {
        var harness = new GroupHarness(3, options: GroupSnapshotsTests.Options);
        (HarnessNode leader, _, Caller caller) = BringUpToDate(harness);
        harness.CallAt(leader, caller.Command(Ledger.Add, 1, "key-1"));

        Assert.NotNull(leader.TakeSnapshot(isForced: false));
        Assert.Null(leader.TakeSnapshot(isForced: true));

        Assert.Empty(leader.SnapshotNotices);
    }

    [Fact]
    public void Take_LeftOutBehindANewVersion_IsMadeUpForWithoutAnyCommand()
    {
        var harness = new GroupHarness(3, options: GroupSnapshotsTests.Options, machine: new LedgerBuild(4, 2));
        Array.ForEach(harness.Nodes, node => node.MembersSupport(2, 3));
        (HarnessNode leader, HarnessNode laggard, _) = BringUpToDate(harness);
        SnapshotInfo first = leader.Recovered.Snapshot!;

        leader.MembersSupport(2, 4);
        harness.RunUntil(() => leader.Core.AppliedRing.Version.Number == 4);
        harness.Settle();
        Assert.Equal(first, leader.Recovered.Snapshot);

        laggard.HoldsSnapshotSaves = false;
        harness.RunUntil(() => harness.Nodes.All(node => node.Recovered.Snapshot?.Slot == leader.Core.AppliedRing.Applied));
        Assert.Empty(leader.SnapshotNotices);
    }

    /// <summary>A member that was away has fetched the leader's snapshot, and its disk is not done with it.</summary>
    private static (HarnessNode Leader, HarnessNode Laggard, Caller Caller) BringUpToDate(GroupHarness harness)
    {
        GroupSnapshotsTests.Append(harness, 1);
        HarnessNode laggard = harness.Nodes.First(node => !node.Core.IsLeader);
        harness.Crash(laggard);
        Caller caller = GroupSnapshotsTests.Append(harness, 30);
        HarnessNode leader = harness.Leader!;
        harness.RunUntil(() => leader.Core.Log.IsQuiet);
        laggard.HoldsSnapshotSaves = true;
        harness.Start(laggard);
        harness.RunUntil(() => laggard.UnsavedSnapshots == 1);
        return (leader, laggard, caller);
    }
}
