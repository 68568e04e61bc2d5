using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>One piece of a group's pending work. <see cref="OutboxCodec"/> has its bytes.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Key">The key of this group that it belongs to.</param>
/// <param name="Method">The command or effect; of a <see cref="WorkKind.Message"/>, that of the target.</param>
/// <param name="Arguments">In the layout of the group's revision; of a <see cref="WorkKind.Message"/>, in that of its signature.</param>
internal sealed record OutboxItem(WorkKind Kind, string Key, uint Method, ReadOnlyMemory<byte> Arguments) : HeldCommand(Key, Method, Arguments)
{
    /// <summary>The objects of the table, and those that a leader adds.</summary>
    private const int OverheadBytes = 400;

    /// <summary>Its name in the group, and its place in its list. 0 before its command commits.</summary>
    public long Sequence { get; init; }

    /// <summary>The log time at which it joined its list.</summary>
    public long Since { get; init; }

    /// <summary>The other end of a message, or empty.</summary>
    public string PeerRing { get; init; } = "";

    /// <inheritdoc cref="PeerRing"/>
    public string PeerKey { get; init; } = "";

    /// <summary>The outbox that it started in, and its sequence there.</summary>
    public (ulong Outbox, long Sequence) Source { get; init; }

    public Guid EffectId { get; init; }

    /// <summary>The <see cref="Signature.Id"/> of a <see cref="WorkKind.Message"/>.</summary>
    public ulong SignatureId { get; init; }

    /// <summary>The log time at which a <see cref="WorkKind.ParkedEvent"/> was published.</summary>
    public long Time { get; init; }

    /// <summary>Whether the key was forgotten since it started this effect, so that the result must not run.</summary>
    public bool IsOrphan { get; init; }

    /// <summary>How far its key has stopped this effect, or this call of a workflow. Needs <see cref="FeatureLevels.StoppedEffects"/>.</summary>
    public EffectStop Stop { get; init; }

    /// <summary>Null unless it is an effect with options of its call, counted attempts or a heartbeat.</summary>
    public EffectControl? Control { get; init; }

    /// <summary>Null unless it continues a workflow, and runs again. Needs <see cref="FeatureLevels.HeardRefusals"/>.</summary>
    public CommandRefusals? Refusals { get; init; }

    /// <summary>The slot whose command has left it. Not replicated: 0 once it has been through a snapshot or among the dead letters.</summary>
    public long LeftAtSlot { get; init; }

    /// <summary>Null unless a message has caused it. Needs <see cref="FeatureLevels.Background"/>.</summary>
    public MessageChain? Chain { get; init; }

    /// <summary>Null unless it is a request, a wait, or a reply that has yet to leave.</summary>
    public AskNote? Ask { get; init; }

    /// <summary>The log time at which a failed timer was due. Needs <see cref="FeatureLevels.CarriedTimes"/>.</summary>
    public long? TimerDue { get; init; }

    public override DateTimeOffset? DueAt => Kind == WorkKind.FailedTimer ? new DateTimeOffset(TimerDue ?? Since, TimeSpan.Zero) : null;

    /// <summary>Why it is a dead letter, or null.</summary>
    public string? Failure { get; init; }

    /// <summary>The command whose trace it continues. Not replicated.</summary>
    public CommandId Origin { get; init; }

    /// <summary>About how much memory it takes.</summary>
    public long Bytes => OverheadBytes + Arguments.Length + (sizeof(char) * (Control?.Heartbeat.Cursor?.Length ?? 0))
        + (sizeof(char) * (Key.Length + PeerKey.Length + FailureLength));

    /// <summary>Whether it is an effect, a wait, a result or a timer: something that its key can cancel or forget.</summary>
    public bool IsOwned => Kind is WorkKind.Effect or WorkKind.Wait or WorkKind.Result or WorkKind.FailedTimer;

    /// <summary>Whether its kind exists only in a <see cref="CommandOutput"/>, so that no <see cref="OutboxTable"/> may hold it.</summary>
    public bool IsOnlyOutput =>
        Kind is WorkKind.Event or WorkKind.Cancellation or WorkKind.EffectCancellation or WorkKind.EffectStop or WorkKind.Erasure;

    public DikeSender? Sender => Kind == WorkKind.Received ? new(PeerRing, PeerKey) : null;

    /// <summary>A timer's is equal on all replicas, although they may word its failure differently.</summary>
    private int FailureLength => Kind == WorkKind.FailedTimer ? OutboxTable.MaxFailureLength : (Failure ?? Ask?.Error)?.Length ?? 0;

    /// <summary>The id under which a delivered item runs. No caller can have it, because the sessions of callers have a start.</summary>
    public static CommandId CommandIdOf(ulong outbox, long sequence) => new(0, outbox, (ulong)sequence);

    protected override CommandId IdAt(GroupId group, Slot slot, ulong timerSalt) => CommandIdOf(Source.Outbox, Source.Sequence);
}
