using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Snapshots;

/// <summary>The nodes of a group need its log cut, each when its own journal is full, and no snapshot is due for long.</summary>
public sealed class SnapshotDemandTests
{
    private readonly GroupHarness _harness = new(3);
    private readonly HarnessNode _leader;
    private readonly HarnessNode _first;
    private readonly HarnessNode _second;

    public SnapshotDemandTests()
    {
        _leader = _harness.ElectLeader();
        HarnessNode[] followers = [.. _harness.Nodes.Where(node => node != _leader)];
        (_first, _second) = (followers[0], followers[1]);
        Work();
    }

    [Fact]
    public void Ask_TheLeader_AllWriteOneOfTheSameSlotOneAfterTheOther()
    {
        _first.HoldsSnapshotSaves = true;
        Assert.Null(Ask(_leader));
        Pass(20);
        Assert.Equal((1, 0, 0), (_first.UnsavedSnapshots, _second.UnsavedSnapshots, _leader.UnsavedSnapshots));

        // The journal is still full, because nothing is cut yet.
        Assert.Contains("on its way", Ask(_leader), StringComparison.Ordinal);
        Assert.Contains("on its way", Ask(_second), StringComparison.Ordinal);
        Pass(20);
        Assert.All(_harness.Nodes, node => Assert.Null(node.Core.Log.Replica.Snapshot));

        _first.HoldsSnapshotSaves = false;
        _harness.RunUntil(() => _harness.Nodes.All(node => node.Core.Log.Replica.Snapshot is not null));
        Assert.Single(_harness.Nodes.Select(node => $"{node.Core.Log.Replica.Snapshot}").Distinct());
    }

    [Fact]
    public void Ask_AFollower_WaitsForTheLeadersAndTakesItsOwnOnlyIfNoneComes()
    {
        Assert.Null(Ask(_first));
        Pass(20);
        Assert.Null(_first.Core.Log.Replica.Snapshot);

        Assert.Null(Ask(_leader));
        _harness.RunUntil(() => _harness.Nodes.All(node => node.Core.Log.Replica.Snapshot is not null));
        Slot common = _leader.Core.Log.Replica.Snapshot!.Slot;
        Work();
        Assert.Null(Ask(_first));
        Pass(20);
        Assert.Equal(common, _first.Core.Log.Replica.Snapshot!.Slot);

        Assert.Null(Ask(_first));
        _harness.RunUntil(() => _first.Core.Log.Replica.Snapshot!.Slot > common);
        Assert.Equal((common, common), (_second.Core.Log.Replica.Snapshot!.Slot, _leader.Core.Log.Replica.Snapshot!.Slot));
    }

    /// <summary>Nothing is decided any more, but what is applied need not stay in the log.</summary>
    [Fact]
    public void Ask_ALeaderWithoutItsQuorum_TakesItsOwnInTheEnd()
    {
        _harness.Isolate(_leader, unnoticed: true);

        Assert.Null(Ask(_leader));
        Pass(1);
        Assert.Null(_leader.Core.Log.Replica.Snapshot);
        Assert.Null(Ask(_leader));
        _harness.RunUntil(() => _leader.Core.Log.Replica.Snapshot is not null);
    }

    private static string? Ask(HarnessNode node) => node.TakeSnapshot(isForced: false);

    private void Work()
    {
        Caller caller = _harness.NewCaller();
        for (int token = 0; token < 5; token++)
        {
            Assert.Equal(CallStatus.Done, _harness.CallAt(_leader, caller.Command(Ledger.Add, token)).Status);
        }

        _harness.Settle();
    }

    private void Pass(int ticks)
    {
        for (int tick = 0; tick < ticks; tick++)
        {
            _harness.TickAll();
            _harness.Settle();
        }
    }
}
