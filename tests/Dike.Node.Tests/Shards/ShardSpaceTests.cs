using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>Disks that are full, on whole shards in memory: no command is lost or left in doubt, queries go on, and so do commands as long as a majority has space.</summary>
public sealed class ShardSpaceTests
{
    private static readonly GroupId Ring = new(1);
    private readonly ShardCluster _cluster = new(3);
    private readonly Caller _caller = new(DateTime.UnixEpoch.Ticks, 7);
    private long _sum;

    public ShardSpaceTests() => _cluster.CreateRing("r", 1, 3);

    [Fact]
    public void Submit_LeadersDiskIsFull_AnotherLeadsAndTakesCommands()
    {
        Add();
        int full = _cluster.LeaderOf(Ring);

        _cluster.SetFull(full, true);
        _cluster.Run(ShardCluster.TicksPerSecond / 4);

        Assert.NotEqual(full, _cluster.LeaderOf(Ring));
        Add();
    }

    [Fact]
    public void Submit_AFollowersDiskIsFull_ItStoresNothingMoreAndCatchesUpLater()
    {
        Add();
        int leader = _cluster.LeaderOf(Ring);
        int full = (leader + 1) % 3;
        _cluster.SetFull(full, true);
        _cluster.Run(1);
        Slot before = _cluster.Find(full, Ring)!.Log.Replica.Decided;

        for (int count = 0; count < 50; count++)
        {
            Add();
        }

        Assert.Equal(before, _cluster.Find(full, Ring)!.Log.Replica.Decided);
        _cluster.SetFull(full, false);
        _cluster.RunUntil(
            () => _cluster.Find(full, Ring)!.AppliedRing.Applied == _cluster.Find(leader, Ring)!.AppliedRing.Applied, "the follower's state");
    }

    /// <summary>It still votes: without it the group would have no leader.</summary>
    [Fact]
    public void Submit_OneDiskIsFullAndAnotherNodeIsDown_AnswersQueries()
    {
        Add();
        int leader = _cluster.LeaderOf(Ring);
        _cluster.SetFull((leader + 1) % 3, true);
        _cluster.Run(1);

        _cluster.Crash(leader);

        Assert.Equal(_sum, Read());
    }

    [Fact]
    public void Submit_AllDisksAreFull_RefusesCommandsAsNotAppliedAndAnswersQueries()
    {
        Add();
        SetAllFull(true);

        CallResult refused = _cluster.CallAt(_cluster.LeaderOf(Ring), _caller.Command(Ledger.Add, 1));

        Assert.Equal((CallStatus.Overloaded, Outcome.NotApplied), (refused.Status, refused.Outcome));
        Assert.Contains("node-0, node-1, node-2", refused.Message, StringComparison.Ordinal);
        Assert.Equal(_sum, Read());

        SetAllFull(false);
        Add();
    }

    /// <summary>Whoever did not get his answer must get it now, too: the command was applied.</summary>
    [Fact]
    public void Submit_AllDisksAreFull_AnswersTheRetryOfACommandFromBefore()
    {
        Call command = _caller.Command(Ledger.Add, 5);
        Assert.Equal(CallStatus.Done, _cluster.CallAt(_cluster.LeaderOf(Ring), command).Status);
        SetAllFull(true);

        CallResult again = _cluster.CallAt(_cluster.LeaderOf(Ring), command with { Attempt = 2 });

        Assert.Equal((CallStatus.Done, 5), (again.Status, Calls.Value(again)));
    }

    private void SetAllFull(bool isFull)
    {
        for (int node = 0; node < 3; node++)
        {
            _cluster.SetFull(node, isFull);
        }

        _cluster.Run(3);
    }

    private long Read() => Ask(Calls.Query(Ledger.Read));

    private void Add() => Assert.Equal(++_sum, Ask(_caller.Command(Ledger.Add, 1)));

    /// <summary>Sent again as a client does, because who leads may change.</summary>
    private long Ask(Call command)
    {
        CallResult result = _cluster.CallAt(_cluster.LeaderOf(Ring), command);
        for (int attempt = 0; attempt < 20 && result.Status is CallStatus.LeadershipLost or CallStatus.NotLeader or CallStatus.NoQuorum; attempt++)
        {
            _cluster.Run(ShardCluster.TicksPerSecond / 4);
            result = _cluster.CallAt(_cluster.LeaderOf(Ring), command);
        }

        Assert.Equal(CallStatus.Done, result.Status);
        return Calls.Value(result);
    }
}
