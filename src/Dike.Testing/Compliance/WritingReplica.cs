using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Compliance;

/// <summary>
/// Makes records that can follow each other, as a replica alone in its group writes them, and knows what they say together. What a store gives back must say the same: a store may give up
/// what a checkpoint stands for, so records cannot be compared one by one.
/// </summary>
internal sealed class WritingReplica(GroupId group)
{
    private readonly LogReplay _written = new();
    private long _number;
    private long _ballot;

    public GroupId Group => group;

    /// <summary>What a replica would start from.</summary>
    public RecoveredState State => _written.Known;

    /// <summary>All that a state says, as text.</summary>
    public static string Describe(GroupId group, RecoveredState state) => LogWrites.Describe(new LogRecord(group, new CheckpointWrite(0, state, state.Last)));

    /// <summary>What the records of one group say.</summary>
    /// <exception cref="Finding">They cannot follow each other: one is missing, or in another place.</exception>
    public static string Read(GroupId group, IEnumerable<LogRecord> records)
    {
        var replay = new LogReplay();
        foreach (LogRecord record in records)
        {
            replay.Add(record.Write);
        }

        Finding.Unless(replay.Conflict is null, $"the records that came back of group {group} contradict each other: {replay.Conflict}");
        return Describe(group, replay.Known);
    }

    /// <summary>The replica takes a new ballot, drops what is not decided, and accepts something.</summary>
    public LogRecord Adopt(byte[] payload)
    {
        Slot keep = State.Decided;
        return Write(new SyncWrite(++_number, ConfigurationId.First, new Ballot(++_ballot, 1, new ReplicaId(1)), keep, [Batch(keep, payload)]));
    }

    public LogRecord Accept(byte[] payload) => Write(new AcceptWrite(++_number, ConfigurationId.First, State.Accepted, [Batch(State.Last, payload)]));

    /// <summary>Everything that was accepted is decided; there must be something.</summary>
    public LogRecord Decide() => Write(new DecidedWrite(++_number, ConfigurationId.First, State.Last));

    /// <summary>A snapshot of all that is decided, or of all that was accepted, as if others had decided it.</summary>
    public LogRecord TakeSnapshot(Slot slot) =>
        Write(new SnapshotWrite(++_number, ConfigurationId.First, new SnapshotInfo(slot, ConfigurationId.First, [new Member(new ReplicaId(1), 1, "one", 1)], 10, (UInt128)slot.Value)));

    /// <summary>Stands for everything written before, the entries of the log with it or left where they are.</summary>
    public LogRecord Checkpoint(bool withLog)
    {
        RecoveredState state = State;
        return Write(new CheckpointWrite(_number, withLog ? state : state with { Log = ImmutableList<EntryBatch>.Empty }, state.Last));
    }

    /// <summary>The replica is deleted, or starts over as a learner, in the next configuration.</summary>
    public LogRecord Reset(bool isDeleted) => Write(LogWrites.Reset(State.Configuration.Value + 1, isDeleted));

    public LogRecord Learn(byte[] payload) => Write(new LearnWrite(++_number, State.Configuration, [Batch(State.Decided, payload)]));

    private static EntryBatch Batch(Slot behind, byte[] payload) => new(behind + 1, 2, EntryKind.Commands, payload);

    private LogRecord Write(LogWrite write)
    {
        _number = write.Number;
        _written.Add(write);
        Invariant.Require(_written.Conflict is null, $"{_written.Conflict}");
        return new LogRecord(group, write);
    }
}
