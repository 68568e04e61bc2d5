using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What an entry of a batch is for. Ordinals of the log format: never reused; a removed one stays as <c>Retired…</c>.</summary>
internal enum LogEntryKind : byte
{
    /// <summary>A command of the application.</summary>
    Command = 1,

    /// <summary>Every replica hashes its state at this slot.</summary>
    StateCheck = 2,

    /// <summary>The machine version under which the following slots are applied.</summary>
    RaiseVersion = 3,

    /// <summary>An earlier slot counts as rejected, on every replica: its command cannot be applied.</summary>
    SkipSlot = 4,

    /// <summary>A timer is due: its command runs at this slot, if it has not run yet.</summary>
    FireTimer = 5,

    /// <summary>A snapshot is due behind this batch, on every replica: a node needs the log cut.</summary>
    TakeSnapshot = 6,

    /// <summary>A <see cref="SystemCommand"/> that a leader logs by itself, so that no caller waits for it.</summary>
    Leader = 7,

    /// <summary>Its arguments are a <see cref="RestoreStep"/>. Needs <see cref="FeatureLevels.Restore"/>.</summary>
    Restore = 8,

    // 9 is IdempotencyStamp.EntryKind, which is read as a command.

    /// <summary>The feature level under which the following slots are applied, hashed and saved. Needs <see cref="FeatureLevels.Records"/>.</summary>
    RaiseLevel = 10,

    /// <summary>Its arguments are a <see cref="RevisionChange"/>. Needs <see cref="FeatureLevels.Revisions"/>, and raises the group to it.</summary>
    Revision = 11,

    /// <summary>The oldest item of a key's inbox runs at this slot, unless the key is locked. Needs <see cref="FeatureLevels.Outbox"/>.</summary>
    Receive = 12,

    /// <summary>Its arguments are a <see cref="Replicated.SetPiece"/>. Needs <see cref="FeatureLevels.LoggedSets"/>.</summary>
    SetPiece = 13,

    /// <summary>Its arguments are a <see cref="Replicated.RingChange"/>. Needs <see cref="FeatureLevels.SharedLogs"/>.</summary>
    RingChange = 14,

    /// <summary>As <see cref="SkipSlot"/>, but the members have agreed on it by themselves, because none could finish the command.</summary>
    SkipUnfinished = 15,
}

/// <summary>What one slot says. The fields behind <paramref name="Number"/> belong to <see cref="LogEntryKind.Command"/>.</summary>
/// <param name="Kind">What it is for.</param>
/// <param name="Number">The number of a <see cref="LogEntryKind.StateCheck"/>; of other kinds what their properties say.</param>
/// <param name="CommandId">Session and sequence.</param>
/// <param name="AnsweredUpTo">All sequences of the session up to it have been answered to the caller.</param>
/// <param name="Holder">The process that holds the caller's request; of a <see cref="LogEntryKind.FireTimer"/> or <see cref="LogEntryKind.Leader"/> the one that has proposed it. It runs the reply delegates.</param>
/// <param name="Method">The tag of the method.</param>
/// <param name="Key">The key.</param>
/// <param name="Arguments">The serialized arguments; a slice of the batch's payload.</param>
internal readonly record struct LogEntry(
    LogEntryKind Kind,
    ulong Number,
    CommandId CommandId,
    ulong AnsweredUpTo,
    Holder Holder,
    uint Method,
    string Key,
    ReadOnlyMemory<byte> Arguments)
{
    /// <summary>Where the fields of a command begin in the payload that it was read from; 0 if it was read from none.</summary>
    public int Offset => (int)Number;

    /// <summary>Null unless the command has an idempotency key. Needs <see cref="FeatureLevels.Idempotency"/>.</summary>
    public IdempotencyStamp? Stamp { get; init; }

    // Other kinds keep their numbers where a command has its own: each command would pay for copying more fields.

    /// <summary>The active version that a <see cref="LogEntryKind.RaiseVersion"/> expects, 0 for none; with another one it changes nothing.</summary>
    public int VersionBefore => (int)Method;

    /// <summary>The version that a <see cref="LogEntryKind.RaiseVersion"/> makes the active one.</summary>
    public int Version => (int)Number;

    /// <summary>The level of a <see cref="LogEntryKind.RaiseLevel"/>.</summary>
    public int Level => (int)Number;

    /// <summary>The slot of a <see cref="LogEntryKind.SkipSlot"/> or <see cref="LogEntryKind.SkipUnfinished"/>.</summary>
    public long SkippedSlot => (long)Number;

    /// <summary>The timer of a <see cref="LogEntryKind.FireTimer"/>.</summary>
    public TimerId Timer => new((long)Number, new Slot((long)AnsweredUpTo), (int)Method);

    /// <summary>How many payload bytes had been applied since a snapshot was due when a <see cref="LogEntryKind.TakeSnapshot"/> was proposed; with fewer at its slot it changes nothing.</summary>
    public long BytesSinceDue => (long)Number;

    public static LogEntry RaiseVersion(int before, int version) => new(LogEntryKind.RaiseVersion, (ulong)version, default, 0, default, (uint)before, "", default);

    public static LogEntry RaiseLevel(int level) => new(LogEntryKind.RaiseLevel, (ulong)level, default, 0, default, 0, "", default);

    public static LogEntry Skip(long slot, LogEntryKind kind = LogEntryKind.SkipSlot) => new(kind, (ulong)slot, default, 0, default, 0, "", default);

    public static LogEntry FireTimer(TimerId timer, Holder holder) => new(LogEntryKind.FireTimer, (ulong)timer.Due, default, (ulong)timer.Slot.Value, holder, (uint)timer.Ordinal, "", default);

    public static LogEntry TakeSnapshot(long bytesSinceDue) => new(LogEntryKind.TakeSnapshot, (ulong)bytesSinceDue, default, 0, default, 0, "", default);

    /// <summary>An entry whose condition never holds, so that its batch only moves log time. Every release of Dike can apply it.</summary>
    public static LogEntry NoOp() => TakeSnapshot(bytesSinceDue: long.MaxValue);

    public static LogEntry OfLeader(SystemCommand command, Holder holder) => OfLeader(holder, command.Encode());

    public static LogEntry OfLeader(Holder holder, ReadOnlyMemory<byte> command) => new(LogEntryKind.Leader, 0, default, 0, holder, 0, "", command);

    public static LogEntry Restore(ReadOnlyMemory<byte> step) => new(LogEntryKind.Restore, 0, default, 0, default, 0, "", step);

    public static LogEntry Revision(ReadOnlyMemory<byte> change) => new(LogEntryKind.Revision, 0, default, 0, default, 0, "", change);

    public static LogEntry SetPiece(ReadOnlyMemory<byte> piece) => new(LogEntryKind.SetPiece, 0, default, 0, default, 0, "", piece);

    public static LogEntry RingChange(ReadOnlyMemory<byte> change) => new(LogEntryKind.RingChange, 0, default, 0, default, 0, "", change);

    public static LogEntry Receive(Holder holder, string key) => new(LogEntryKind.Receive, 0, default, 0, holder, 0, key, default);

    public static LogEntry StateCheck(ulong checkId) => new(LogEntryKind.StateCheck, checkId, default, 0, default, 0, "", default);

    public static LogEntry Command(Call call, Holder holder) =>
        new(LogEntryKind.Command, 0, call.CommandId, call.AnsweredUpTo, holder, call.Method, call.Key, call.Arguments);
}

/// <summary>What all entries of a batch share.</summary>
/// <param name="MachineVersion">The active version as the proposer knew it. What counts is the version that the log made active; this one only where it made none.</param>
/// <param name="LogTime">The proposer's log time, in ticks of UTC.</param>
/// <param name="Seed">The seed of the random numbers of its commands.</param>
/// <param name="SessionExpiry">How long a session without commands is kept, in ticks of log time.</param>
/// <param name="MaxTimers">How many timers the group may have; its commands cannot set more.</param>
internal readonly record struct BatchHeader(int MachineVersion, long LogTime, ulong Seed, long SessionExpiry, int MaxTimers)
{
    /// <summary>What its commands derive their ids from. Needs <see cref="FeatureLevels.KeyedIds"/>, and is null below it.</summary>
    public IdSecret? Secret { get; init; }

    /// <summary>Whether an erasure is refused while its key has dead letters. Only logged with a secret. Older leaders may write false.</summary>
    public bool GuardsErasures { get; init; }

    /// <summary>The proposer's <see cref="HandlerSettings"/> of the machine, or null if it has none. Only logged with a secret.</summary>
    public string? Settings { get; init; }

    /// <summary>
    /// The proposer's indexes of collections, to which the <see cref="IndexLimit"/> applies, or null if it has none.
    /// Needs <see cref="FeatureLevels.LimitedIndexes"/>.
    /// </summary>
    public string? Indexes { get; init; }

    /// <summary>Null unless the batch is for a ring that shares its log.</summary>
    public HostedBatch? Hosted { get; init; }

    /// <summary>
    /// Keeps the command ids of timers apart, because groups and slots repeat after a restore. It is 0 below <see cref="FeatureLevels.KeyedIds"/>.
    /// </summary>
    public ulong TimerSalt => Secret is null ? 0 : Seed;
}

/// <summary>A decoded payload.</summary>
/// <param name="Header">What all entries share.</param>
/// <param name="Entries">One per slot.</param>
internal readonly record struct LogBatch(BatchHeader Header, ArraySegment<LogEntry> Entries);
