using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

/// <summary>A group that has halted may stay so for weeks: the other groups' journal must not grow meanwhile.</summary>
public sealed class HaltedGroupTests
{
    private static readonly GroupId Group = new(1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Tick_TheJournalWaitsForAHaltedGroup_AllItHasGoesIntoOneRecord(bool isReleased)
    {
        var asked = new Queue<GroupId>();
        ShardCluster cluster = Make(asked, isReleased ? RecentEntriesTests.ShortChunks : null);
        var caller = new Caller(DateTime.UnixEpoch.Ticks, 7);
        for (int command = 0; command < 30; command++)
        {
            cluster.CallAt(0, caller.Command(Ledger.Add, 1) with { Group = Group.Value });
        }

        Assert.Equal(isReleased, cluster.Find(0, Group)!.Log.Replica.BatchAt(new Slot(2))!.Released is not null);
        cluster.Post(0, new GroupOrder(Group, (_, _, _) => throw new GroupHaltedException(new Slot(5), "for a test")));
        cluster.Run(1);
        asked.Enqueue(Group);
        cluster.Run(2);

        List<LogWrite> writes = WritesOf(cluster);
        RecoveredState all = LogReplay.Replay(RecoveredState.Empty, writes[..^1]);
        RecoveredState folded = LogReplay.Replay(RecoveredState.Empty, [Assert.IsType<CheckpointWrite>(writes[^1])]);
        Assert.True(all.Last > new Slot(30), $"the log ends at {all.Last}");
        Assert.Equal((all.Promised, all.Accepted, all.Last), (folded.Promised, folded.Accepted, folded.Last));
        Assert.Equal(all.Log, folded.Log);
    }

    /// <summary>The journal has little left then, and the group may have a long log. Its old records stay where they are until there is space.</summary>
    [Fact]
    public void Tick_TheDiskIsFullAndTheLogIsLong_LeavesTheLogWhereItIs()
    {
        var asked = new Queue<GroupId>();
        ShardCluster cluster = Make(asked);
        cluster.CallAt(0, new Caller(DateTime.UnixEpoch.Ticks, 7).Command(Ledger.Add, 1) with { Group = Group.Value, Arguments = new byte[2 << 20] });
        cluster.Post(0, new GroupOrder(Group, static (_, _, _) => throw new GroupHaltedException(new Slot(5), "for a test")));
        cluster.Run(1);
        cluster.SetFull(0, isFull: true);
        asked.Enqueue(Group);
        cluster.Run(2);

        CheckpointWrite folded = Assert.IsType<CheckpointWrite>(WritesOf(cluster)[^1]);
        Assert.Empty(folded.State.Log);
        Assert.False(folded.IsWhole);
    }

    /// <summary>What the turn that halted it had written was taken back. A record that speaks of it would contradict the older ones, and refuse the node's next start.</summary>
    [Fact]
    public void Tick_TheGroupHaltedWithAWriteThatNeverLeft_ItsRecordsStayAsTheyAre()
    {
        var asked = new Queue<GroupId>();
        ShardCluster cluster = Make(asked);
        cluster.Post(0, new GroupOrder(Group, (core, now, outputs) =>
        {
            core.Log.RequestStateCheck(7);
            core.Log.EndTurn(now, outputs, runsTimers: false);
            Assert.NotEmpty(outputs.Paxos.Writes);
            throw new GroupHaltedException(new Slot(5), "for a test");
        }));
        cluster.Run(1);
        asked.Enqueue(Group);
        cluster.Run(2);

        List<LogWrite> writes = WritesOf(cluster);
        Assert.NotEmpty(writes);
        Assert.DoesNotContain(writes, static write => write is CheckpointWrite);
    }

    /// <summary>A node with a group, whose journal asks for the checkpoints of the groups in <paramref name="asked"/>.</summary>
    private static ShardCluster Make(Queue<GroupId> asked, GroupOptions? options = null)
    {
        var cluster = new ShardCluster(1, options) { Equip = (_, setup) => setup with { Store = new AskingStore(setup.Store, asked), RecentLogBytes = options is null ? long.MaxValue : 0 } };
        cluster.Crash(0);
        cluster.Start(0);
        cluster.CreateRing("r", partitions: 1);
        return cluster;
    }

    /// <summary>What the journal of the stopped node holds of the group.</summary>
    private static List<LogWrite> WritesOf(ShardCluster cluster)
    {
        cluster.Crash(0);
        List<LogWrite> writes = [];
        cluster.Wipe(0, 99).Store.Recover(record => writes.AddRange(record.Group == Group ? [record.Write] : []));
        return writes;
    }

    private sealed class AskingStore(ILogStore store, Queue<GroupId> asked) : ILogStore
    {
        public LogPosition SyncedUpTo => store.SyncedUpTo;

        public string? Shortage => store.Shortage;

        public IReadOnlyList<GroupId> TakeCheckpointRequests() => asked.TryDequeue(out GroupId group) ? [group] : [];

        public void Recover(Action<LogRecord> visit) => store.Recover(visit);

        public void Start(Action<LogPosition> onSynced, Action<Exception> onFailed) => store.Start(onSynced, onFailed);

        public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last) => store.Read(group, first, last);

        public LogPosition Append(ReadOnlySpan<LogRecord> records) => store.Append(records);

        public ValueTask DisposeAsync() => store.DisposeAsync();
    }
}
