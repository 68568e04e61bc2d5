using Dike.Node.Groups;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>Groups whose logs have become too long for their nodes, long before a snapshot is due.</summary>
public sealed class LongLogTests
{
    private static readonly GroupId Group = new(1);
    private readonly NodeStorage[] _disks = [new(), new(), new()];
    private readonly ShardCluster _cluster;

    public LongLogTests()
    {
        _cluster = new ShardCluster(3, new GroupOptions { MaxCheckpointLogBytes = 1_000 }, node => _disks[node], node => _disks[node]);
        for (int node = 0; node < _disks.Length; node++)
        {
            int at = node;
            _disks[node].Post = input => _cluster.Post(at, input);
        }
    }

    [Fact]
    public void Tick_AJournalWaitsForTheLeader_AllNodesTakeASnapshotIfTheLogIsLong()
    {
        _cluster.CreateRing("r", 1, 3);
        Work(3);
        _cluster.AskForCheckpoint(_cluster.LeaderOf(Group), Group);
        _cluster.Settle();
        Assert.All(Snapshots, Assert.Null);

        Work(30);
        _cluster.AskForCheckpoint(_cluster.LeaderOf(Group), Group);
        _cluster.RunUntil(() => Snapshots.All(snapshot => snapshot is not null), "the snapshots");
        Assert.Single(Snapshots.Select(snapshot => $"{snapshot}").Distinct());
    }

    /// <summary>Many groups at rest would otherwise have the same bytes written again and again.</summary>
    [Fact]
    public void Tick_AJournalWaitsForOneOfManyGroups_ItsLogHasAShareOfWhatAllMayCopy()
    {
        var disk = new NodeStorage();
        var cluster = new ShardCluster(1, new GroupOptions { MaxCheckpointLogBytes = 16 << 10 }, _ => disk, _ => disk);
        disk.Post = input => cluster.Post(0, input);
        cluster.CreateRing("few", 1, 1);
        Work(120, cluster);
        cluster.AskForCheckpoint(0, Group);
        cluster.Run(ShardCluster.TicksPerSecond);
        Assert.Null(cluster.Find(0, Group)!.Log.Replica.Snapshot);

        cluster.CreateRing("many", 200, 1);
        cluster.AskForCheckpoint(0, Group);
        cluster.Run(ShardCluster.TicksPerSecond);
        SnapshotInfo snapshot = cluster.Find(0, Group)!.Log.Replica.Snapshot!;

        // The log takes more than its share again, but a snapshot would take more than the log.
        Work(42, cluster);
        Assert.InRange(cluster.Find(0, Group)!.Log.Replica.Checkpoint(long.MaxValue).State.Log.Sum(batch => batch.Payload.Length), (4 << 10) + 1,
            snapshot.Bytes);
        cluster.AskForCheckpoint(0, Group);
        cluster.Run(ShardCluster.TicksPerSecond);
        Assert.Equal(snapshot, cluster.Find(0, Group)!.Log.Replica.Snapshot);
    }

    /// <summary>The journal waits for nobody: it has not got these logs, or needs no checkpoints.</summary>
    [Fact]
    public void Tick_LogsFillTheMemory_TheLongestAreCutAndNoMoreThanNeeded()
    {
        _cluster.Equip = static (_, setup) => setup with { MaxLogBytes = 4_000 };
        for (int node = 0; node < _disks.Length; node++)
        {
            _cluster.Stop(node);
            _cluster.Start(node);
        }

        _cluster.CreateRing("r", 2, 3);
        Work(10);
        Work(10, group: 2);
        _cluster.Run(3 * ShardCluster.TicksPerSecond);
        Assert.All(Snapshots, Assert.Null);

        Work(30);
        _cluster.RunUntil(() => Snapshots.All(snapshot => snapshot is not null), "the snapshots");
        _cluster.Run(3 * ShardCluster.TicksPerSecond);
        Assert.Single(Snapshots.Select(snapshot => $"{snapshot}").Distinct());
        Assert.All(Enumerable.Range(0, 3), node => Assert.Null(_cluster.Find(node, new GroupId(2))!.Log.Replica.Snapshot));
    }

    private IEnumerable<SnapshotInfo?> Snapshots => Enumerable.Range(0, 3).Select(node => _cluster.Find(node, Group)!.Log.Replica.Snapshot);

    private void Work(int commands, ShardCluster? cluster = null, int group = 1)
    {
        cluster ??= _cluster;
        var caller = new Caller(DateTime.UnixEpoch.Ticks, (ulong)commands);
        for (int command = 0; command < commands; command++)
        {
            Call call = cluster.AddressTo(group, caller.Command(Ledger.Add, 1));
            Assert.Equal(CallStatus.Done, cluster.CallAt(cluster.LeaderOf(new GroupId(group)), call).Status);
        }
    }
}
