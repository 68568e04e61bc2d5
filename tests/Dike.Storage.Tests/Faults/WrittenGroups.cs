using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Faults;

/// <summary>What the replicas of a node know, by their own records: each turn writes some, and whatever comes back of them must say the same.</summary>
internal sealed class WrittenGroups
{
    private const int Moved = 9;
    private static readonly Ballot Ballot = new(1, 1, new ReplicaId(1));
    private readonly SortedDictionary<int, List<LogWrite>> _written = [];
    private readonly SortedDictionary<int, int> _synced = [];

    public List<GroupId> Refused { get; } = [];

    /// <summary>One turn: a busy group writes and now and then has a snapshot, others write seldom, and whoever is asked for a checkpoint gives one.</summary>
    /// <exception cref="IOException">The journal has failed.</exception>
    public async Task TurnAsync(JournalOnFaultyDisk journal, int round)
    {
        List<LogRecord> records = [.. Accept(1, 600)];
        if (round % 7 == 6)
        {
            records.AddRange(Snapshot(1));
        }

        if (round % 20 == 3)
        {
            records.AddRange(Accept(2 + (round / 20 % 3), 100));
        }

        if (round % 3 == 0)
        {
            records.AddRange(Move(Moved, round / 3));
        }

        records.AddRange(Checkpoints(journal.Log.TakeCheckpointRequests()));
        LogPosition position = journal.Log.Append([.. records]);
        Task synced = journal.Watcher.SyncedAsync(position);
        if (await Task.WhenAny(synced, journal.Watcher.FailedAsync()) != synced || !synced.IsCompletedSuccessfully)
        {
            throw await journal.Watcher.FailedAsync();
        }

        Synced();
    }

    public IEnumerable<LogRecord> Accept(int group, int bytes)
    {
        List<LogWrite> writes = Of(group);
        int before = writes.Count;
        if (before == 0)
        {
            writes.Add(new PromiseWrite(1, ConfigurationId.First, Ballot));
            writes.Add(new SyncWrite(2, ConfigurationId.First, Ballot, Slot.None, []));
        }

        writes.Add(new AcceptWrite(writes[^1].Number + 1, ConfigurationId.First, Ballot, Next(State(writes).Last, bytes)));
        return writes.Skip(before).Select(write => new LogRecord(new GroupId(group), write));
    }

    public IEnumerable<LogRecord> Snapshot(int group)
    {
        List<LogWrite> writes = Of(group);
        Slot slot = new(State(writes).Last.Value - 3); // What follows it may be inside a checkpoint by now.
        ImmutableArray<Member> members = [new(new ReplicaId(1), 1, "one", 1)];
        writes.Add(new SnapshotWrite(writes[^1].Number + 1, ConfigurationId.First, new SnapshotInfo(slot, ConfigurationId.First, members, 10, 20)));
        RecoveredState state = State(writes);
        return [new LogRecord(new GroupId(group), writes[^1]), new LogRecord(new GroupId(group), new CheckpointWrite(writes[^1].Number, state with { Log = [] }, state.Last))];
    }

    public IEnumerable<LogRecord> Checkpoints(IEnumerable<GroupId> asked)
    {
        foreach (GroupId group in asked)
        {
            if (_written.TryGetValue(group.Value, out List<LogWrite>? writes))
            {
                RecoveredState state = State(writes);
                yield return new LogRecord(group, new CheckpointWrite(writes[^1].Number, state, state.Last));
            }
            else
            {
                Refused.Add(group);
            }
        }
    }

    public void Synced()
    {
        foreach ((int group, List<LogWrite> writes) in _written)
        {
            _synced[group] = writes.Count;
        }
    }

    /// <summary>Each group's state is what it was after some write from the last synced one on.</summary>
    public void AssertRecovered(List<LogRecord> records, string when)
    {
        foreach ((int group, List<LogWrite> writes) in _written)
        {
            string found = Text(LogReplay.Replay(RecoveredState.Empty, Of(records, group)));
            Assert.True(
                Enumerable.Range(_synced.GetValueOrDefault(group), writes.Count - _synced.GetValueOrDefault(group) + 1).Any(count => Text(State(writes.Take(count))) == found),
                $"group {group} has {found}, expected at least {Text(State(writes.Take(_synced.GetValueOrDefault(group))))}; {when}");
        }
    }

    public void Restart(List<LogRecord> records)
    {
        foreach ((int group, List<LogWrite> writes) in _written)
        {
            RecoveredState state = LogReplay.Replay(RecoveredState.Empty, Of(records, group));
            writes.Clear();
            if (state.Promised != Ballot.None || !state.IsVoter)
            {
                writes.Add(new CheckpointWrite(0, state, state.Last));
            }

            _synced[group] = writes.Count;
        }
    }

    private static IEnumerable<LogWrite> Of(List<LogRecord> records, int group) => records.Where(record => record.Group.Value == group).Select(record => record.Write);

    private static RecoveredState State(IEnumerable<LogWrite> writes) => LogReplay.Replay(RecoveredState.Empty, writes);

    private static ImmutableArray<EntryBatch> Next(Slot last, int bytes) => [new EntryBatch(last + 1, 1, EntryKind.Commands, LogWrites.Payload(bytes, (int)last.Value))];

    private static string Text(RecoveredState state) =>
        $"{state.Configuration} {state.IsTombstone} {state.Promised} {state.Accepted} {state.Decided} {state.Snapshot?.Slot} "
        + string.Join(',', state.Log);

    /// <summary>A replica votes once. From then on it is deleted, invited again and learns, in turns.</summary>
    private IEnumerable<LogRecord> Move(int group, int step)
    {
        if (!_written.TryGetValue(group, out List<LogWrite>? writes))
        {
            return Accept(group, 100);
        }

        RecoveredState state = State(writes);
        writes.Add(state is { IsVoter: false, IsTombstone: false } && step % 4 != 1
            ? new LearnWrite(writes[^1].Number + 1, state.Configuration, Next(state.Last, 100 + step))
            : LogWrites.Reset(state.Configuration.Value + 1, isDeleted: !state.IsTombstone));
        return [new LogRecord(new GroupId(group), writes[^1])];
    }

    private List<LogWrite> Of(int group)
    {
        if (!_written.TryGetValue(group, out List<LogWrite>? writes))
        {
            _written[group] = writes = [];
        }

        return writes;
    }
}
