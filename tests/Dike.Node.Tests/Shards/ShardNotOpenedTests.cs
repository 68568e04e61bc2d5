using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>A node that cannot open its replica of a group is there for its other groups, but nobody may count it in that one.</summary>
public sealed class ShardNotOpenedTests
{
    private static readonly GroupId Ring = new(1);

    private readonly ShardCluster _cluster = new(3);
    private readonly Caller _caller = new(DateTime.UnixEpoch.Ticks, 7);

    public static TheoryData<string> Reasons => ["unknown machine", "damaged snapshot"];

    /// <summary>One replica is closed, another node is down: the third has no quorum and knows it. It decides nothing, and asks nobody again and again.</summary>
    [Theory]
    [MemberData(nameof(Reasons))]
    public void Turn_ReplicaCouldNotBeOpenedAndAnotherNodeIsDown_TheThirdDecidesNothingAndIsSilent(string reason)
    {
        Break(2, reason);

        _cluster.Crash(1);
        _cluster.Settle();

        Assert.NotEqual(CallStatus.Done, _cluster.TryCallAt(0, _caller.Command(Ledger.Add, 1), ticks: ShardCluster.TicksPerSecond)?.Status);
    }

    [Theory]
    [MemberData(nameof(Reasons))]
    public void Turn_ReplicaCanBeOpenedAfterTheNextStart_CountsAgain(string reason)
    {
        Break(2, reason);
        _cluster.Crash(1);
        _cluster.Settle();

        _cluster.Crash(2);
        _cluster.Equip = static (_, setup) => setup;
        _cluster.Start(2);

        _cluster.Settle();
        Assert.Equal(CallStatus.Done, _cluster.CallAt(_cluster.LeaderOf(Ring), _caller.Command(Ledger.Add, 1)).Status);
    }

    private void Break(int node, string reason)
    {
        _cluster.CreateRing("r", 1);
        _cluster.Crash(node);
        _cluster.Equip = (started, setup) => started != node ? setup
            : reason == "damaged snapshot" ? setup with { Snapshots = new DamagedSnapshots() }
            : setup with { Machines = new StateMachineCollection() };
        _cluster.Start(node);
        _cluster.Settle();
        Assert.Null(_cluster.Find(node, Ring));
    }

    private sealed class DamagedSnapshots : ISnapshotRunner
    {
        public RestoredState? Load(GroupId group, SnapshotInfo? snapshot, MachineType machine) =>
            group == Ring ? throw new LogDamagedException("a planted damage", "snapshot", 0) : null;

        public void Run(GroupId group, SnapshotRequest request) => Assert.Fail($"no snapshot was expected: {request} of group {group}");
    }
}
