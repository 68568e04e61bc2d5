using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Snapshots;

/// <summary>One small key is busy beside a large quiet state. A snapshot is due every 8 slots.</summary>
public sealed class SnapshotSpacingTests
{
    private const int Commands = 400;

    private readonly MachineType<Storehouse> _type = new() { LargeStateBytes = 400 };
    private readonly GroupHarness _harness;
    private readonly Caller _caller;
    private int _level;

    public SnapshotSpacingTests()
    {
        _harness = new GroupHarness(3, options: new GroupOptions { SnapshotEverySlots = 8, ClusterLevel = () => _level }, machine: _type);
        _caller = _harness.NewCaller();
    }

    [Theory]
    [InlineData(1, 200)]
    [InlineData(200, 1)]
    public void Snapshots_WriteAtMostTwiceTheLog_AtTheSameSlotsOnAllReplicas(int keys, int goods)
    {
        for (int key = 0; key < keys; key++)
        {
            Call(nameof(Storehouse.Extend), $"quiet{key}", goods);
        }

        // One replica is out of step.
        Work(3);
        _harness.Nodes[0].TakeSnapshot();
        Work(Commands / 2);
        HashSet<SnapshotInfo>[] taken = Work(Commands);

        // With its entry in the journal, a command takes less than 200 bytes. The first snapshot was taken before.
        Assert.InRange(taken[0].Count, 3, 20);
        Assert.InRange(taken[0].Skip(1).Sum(snapshot => snapshot.Bytes), 1, 2 * 200 * Commands);
        Assert.All(taken, one => Assert.Equal(taken[0].Select(snapshot => snapshot.Slot), one.Select(snapshot => snapshot.Slot)));
    }

    [Fact]
    public void SmallState_HasEverySnapshotThatIsDue()
    {
        Work(8);
        Assert.InRange(Work(40)[0].Count, 5, 6);
    }

    [Fact]
    public void Followers_WhoseJournalsAskAgainAndAgain_ShareOneSnapshotWithTheLeader()
    {
        _level = FeatureLevels.Newest;
        Call(nameof(Storehouse.Extend), "quiet", 500);
        Work(16);
        Call(nameof(Storehouse.Empty), "busy", 0);
        _harness.TickAll();
        HarnessNode[] followers = [.. _harness.Nodes.Where(node => !node.Core.IsLeader)];
        Slot quiet = _harness.Leader!.Core.AppliedRing.Applied;
        _harness.RunUntil(() => _harness.Nodes.All(node => node.Core.AppliedRing.Applied == quiet));

        for (int ask = 0; ask < 3; ask++)
        {
            Assert.All(followers, follower => Assert.Null(follower.TakeSnapshot(isForced: false)));
        }

        Assert.All(followers, follower => Assert.False(follower.Core.Log.Snapshots.IsUnderWay));
        _harness.RunUntil(() => _harness.Nodes.All(node => node.Core.Log.Replica.Snapshot!.Slot >= quiet && !node.Core.Log.Snapshots.IsUnderWay));
        Assert.All(_harness.Nodes, node => Assert.Equal(quiet + 1, node.Core.Log.Replica.Snapshot!.Slot));
    }

    /// <returns>The snapshots that each replica has had meanwhile.</returns>
    private HashSet<SnapshotInfo>[] Work(int commands)
    {
        HashSet<SnapshotInfo>[] taken = [[], [], []];
        for (; commands > 0; commands--)
        {
            Call(nameof(Storehouse.Empty), "busy", 0);
            _harness.TickAll();
            _harness.RunUntil(() => !_harness.Nodes.Any(node => node.Core.Log.Snapshots.IsUnderWay));
            foreach (HarnessNode node in _harness.Nodes.Where(node => node.Core.Log.Replica.Snapshot is not null))
            {
                taken[node.Index].Add(node.Core.Log.Replica.Snapshot!);
            }
        }

        return taken;
    }

    private void Call(string command, string key, long argument)
    {
        uint method = _type.Contract.Methods.Single(one => one.Name == command).Tag;
        _caller.AnsweredUpTo = _caller.LastSequence;
        Assert.Equal(CallStatus.Done, _harness.CallLeader(_caller.Command(method, argument, key) with { Machine = nameof(Storehouse) }).Status);
    }
}
