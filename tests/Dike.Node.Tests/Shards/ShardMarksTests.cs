using Dike.Node.Groups;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>What a node leaves on its disk for its next start, and that start after it was killed: its groups apply their recovered logs under marks, one group after the other.</summary>
public sealed class ShardMarksTests
{
    private static readonly GroupId First = new(1);
    private static readonly GroupId Second = new(2);
    private static readonly GroupId Third = new(3);
    private readonly NodeStorage[] _disks = [new(), new(), new()];
    private readonly ShardCluster _cluster;

    public ShardMarksTests()
    {
        _cluster = new ShardCluster(3, new GroupOptions { SnapshotEverySlots = 16 }, node => _disks[node], node => _disks[node]);
        for (int node = 0; node < _disks.Length; node++)
        {
            int at = node;
            _disks[node].Post = input => _cluster.Post(at, input);
        }
    }

    /// <summary>The second group waits for its turn and gets a snapshot meanwhile: it needs no mark any more, and the third must have its turn all the same.</summary>
    [Fact]
    public void Start_AGroupInstallsASnapshotWhileItWaits_AllApplyWhatIsDecided()
    {
        _cluster.CreateRing("r", 3);
        _cluster.Settle();
        int killed = (_cluster.LeaderOf(Second) + 1) % 3;
        _cluster.Crash(killed);
        var caller = new Caller(DateTime.UnixEpoch.Ticks, 7);
        for (int command = 0; command < 40; command++)
        {
            Call call = _cluster.AddressTo(Second.Value, caller.Command(Ledger.Add, 1));
            Assert.Equal(CallStatus.Done, _cluster.CallAt(_cluster.LeaderOf(Second), call).Status);
        }

        _disks[killed].IsUnclean = true;
        _disks[killed].Held = First;
        _cluster.Start(killed);
        _cluster.RunUntil(() => _cluster.Find(killed, Second) is { Log.Replica.Snapshot.Slot.Value: > 16 }, "the snapshot of the second group");
        Assert.Equal((Slot.None, Slot.None), (_cluster.Find(killed, First)!.AppliedRing.Applied, _cluster.Find(killed, Third)!.AppliedRing.Applied));

        _disks[killed].Release();

        _cluster.RunUntil(() => new[] { First, Second, Third }.All(group => IsCurrent(killed, group)), "the state of all groups");
    }

    /// <summary>Without it a busy group would hold the journal's oldest records until it is asked.</summary>
    [Fact]
    public void Turn_GroupsTakeSnapshots_EachIsFollowedByACheckpoint()
    {
        _cluster.CreateRing("r", 1);
        _cluster.Settle();
        var caller = new Caller(DateTime.UnixEpoch.Ticks, 7);
        for (int command = 0; command < 40; command++)
        {
            _cluster.CallAt(_cluster.LeaderOf(First), caller.Command(Ledger.Add, 1) with { Group = First.Value });
        }

        _cluster.RunUntil(() => _cluster.Find(0, First) is { Log.Replica.Snapshot.Slot.Value: > 16 }, "the second snapshot");
        _cluster.Crash(0);
        var writes = new List<LogWrite>();
        _cluster.Wipe(0, 99).Store.Recover(record => writes.AddRange(record.Group == First ? [record.Write] : []));

        LogWrite[] behind = [.. writes.Where((_, index) => index > 0 && writes[index - 1] is SnapshotWrite)];
        Assert.True(behind.Length > 1, $"{behind.Length} snapshots in {writes.Count} records");
        Assert.All(behind, write => Assert.IsType<CheckpointWrite>(write));
    }

    private bool IsCurrent(int node, GroupId group) =>
        _cluster.Find(node, group) is { } replica && replica.AppliedRing.Applied == replica.Log.Replica.Decided
            && replica.Log.Replica.Decided == _cluster.Find(_cluster.LeaderOf(group), group)!.Log.Replica.Decided;
}
