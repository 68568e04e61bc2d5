using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Ordinals of snapshots and backups: never reused.</summary>
internal enum WorkKind : byte
{
    /// <summary>A message that its target has not acknowledged.</summary>
    Message = 1,

    Effect = 2,

    /// <summary>A message that has arrived and has not run. Without a sender, it is a timer that has failed.</summary>
    Received = 3,

    /// <summary>The result of an effect or request, likewise.</summary>
    Result = 4,

    /// <summary>Only in a <see cref="CommandOutput"/>: the timers to cancel.</summary>
    Cancellation = 5,

    /// <summary>Likewise: an event for the <see cref="EventLog"/>. Among the dead letters, one of the <see cref="ParkedEvents"/>.</summary>
    Event = 6,

    /// <summary>Likewise: the effect to cancel, or all of the key if the id is empty. With a <see cref="KeyTag"/> as arguments, an erasure.</summary>
    EffectCancellation = 7,

    /// <summary>A request that has no reply yet. Its method is the reply command, and it has no arguments.</summary>
    Wait = 8,

    /// <summary>Only in bytes: a failed timer that ends with the time at which it was due. It is read as <see cref="Received"/>.</summary>
    DatedTimer = 9,

    /// <summary>Only in a <see cref="CommandOutput"/>: the effect to stop.</summary>
    EffectStop = 10,

    /// <summary>Only in bytes: an <see cref="OutboxItem.Stop"/>, and then the item that has it.</summary>
    Stopped = 11,

    /// <summary>Only in bytes: a <see cref="HeldCommand.IdOrigin"/>, and then the item that has it, which may be <see cref="Stopped"/>.</summary>
    WithOrigin = 12,

    /// <summary>Only in bytes: an <see cref="OutboxItem.Control"/>, and then the item that has it, which may be <see cref="Stopped"/>.</summary>
    Controlled = 20,

    /// <summary>Only in bytes: the <see cref="OutboxItem.Refusals"/>, and then the item that has them.</summary>
    Refused = 21,
}

/// <summary>One piece of a group's pending work.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Key">The key of this group that it belongs to.</param>
/// <param name="Method">The command or effect; of a <see cref="WorkKind.Message"/>, that of the target.</param>
/// <param name="Arguments">In the layout of the group's revision; of a <see cref="WorkKind.Message"/>, in that of its signature.</param>
internal sealed record OutboxItem(WorkKind Kind, string Key, uint Method, ReadOnlyMemory<byte> Arguments) : HeldCommand(Key, Method, Arguments)
{
    /// <summary>The objects of the table, and those that a leader adds.</summary>
    private const int OverheadBytes = 400;

    /// <summary>In the kind's byte: a <see cref="Chain"/> ends the item.</summary>
    private const int ChainBit = 0x80;

    /// <summary>Likewise for an <see cref="Ask"/>, which comes after that.</summary>
    private const int AskBit = 0x40;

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

    /// <summary>Whether the key was forgotten since it started this effect, so that the result is dropped.</summary>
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

    /// <summary>Whether it is a timer that threw: a dead letter, or one that is being retried.</summary>
    public bool IsTimer => Kind == WorkKind.Received && PeerRing.Length == 0;

    /// <summary>The log time at which a failed timer was due. Needs <see cref="FeatureLevels.CarriedTimes"/>.</summary>
    public long? TimerDue { get; init; }

    public override DateTimeOffset? DueAt => IsTimer ? new DateTimeOffset(TimerDue ?? Since, TimeSpan.Zero) : null;

    /// <summary>Why it is a dead letter, or null.</summary>
    public string? Failure { get; init; }

    /// <summary>The command whose trace it continues. Not replicated.</summary>
    public CommandId Origin { get; init; }

    /// <summary>About how much memory it takes. A timer's is equal on all replicas, although they may word its failure differently.</summary>
    public long Bytes => OverheadBytes + Arguments.Length + (sizeof(char) * (Control?.Heartbeat.Cursor?.Length ?? 0))
        + (sizeof(char) * (Key.Length + PeerKey.Length + (IsTimer ? OutboxTable.MaxFailureLength : (Failure ?? Ask?.Error)?.Length ?? 0)));

    /// <summary>Whether it is an effect, a wait, a result or a timer: something that its key can cancel or forget.</summary>
    public bool IsOwned => Kind is WorkKind.Effect or WorkKind.Wait or WorkKind.Result || IsTimer;

    public DikeSender? Sender => Kind == WorkKind.Received && !IsTimer ? new(PeerRing, PeerKey) : null;

    /// <summary>The id under which a delivered item runs. No caller can have it, because the sessions of callers have a start.</summary>
    public static CommandId CommandIdOf(ulong outbox, long sequence) => new(0, outbox, (ulong)sequence);

    /// <exception cref="InvalidFrameException">The bytes are no item.</exception>
    public static OutboxItem Read(ref WireReader reader)
    {
        byte kind = reader.Byte();
        IdSecret? origin = null;
        if (kind == (byte)WorkKind.WithOrigin)
        {
            origin = OriginCodec.Read(ref reader);
            kind = reader.Byte();
        }

        CommandRefusals? refusals = ReadRefusals(ref reader, ref kind);
        EffectControl? control = null;
        if (kind == (byte)WorkKind.Controlled)
        {
            control = Payloads.Decode(reader.Bytes(int.MaxValue), EffectControl.Read);
            kind = reader.Byte();
        }

        EffectStop stop = EffectStop.None;
        if (kind == (byte)WorkKind.Stopped)
        {
            stop = (EffectStop)reader.Byte();
            kind = reader.Byte();
        }

        var item = new OutboxItem((WorkKind)(kind % AskBit), reader.String(KeyRing.MaxKeyBytes), reader.UInt32(), reader.Bytes(int.MaxValue))
        {
            Sequence = reader.Int64(),
            Since = reader.Int64(),
            PeerRing = reader.String(KeyRing.MaxKeyBytes),
            PeerKey = reader.String(KeyRing.MaxKeyBytes),
            Source = (reader.UInt64(), reader.Int64()),
            EffectId = reader.Guid(),
            SignatureId = reader.UInt64(),
            IsOrphan = reader.Bool(),
            Failure = reader.Bool() ? reader.String(int.MaxValue) : null,
            Chain = kind >= ChainBit ? MessageChain.Read(ref reader) : null,
            Ask = (kind & AskBit) != 0 ? AskNote.Read(ref reader) : null,
            Stop = stop,
            Control = control,
            IdOrigin = origin,
            Refusals = refusals,
        };
        if (!Enum.IsDefined(stop))
        {
            throw new InvalidFrameException($"an effect has the unknown stop {stop}");
        }

        if (item.Kind == WorkKind.DatedTimer)
        {
            return item with { Kind = WorkKind.Received, TimerDue = reader.Int64() };
        }

        return Enum.IsDefined(item.Kind) ? item : throw new InvalidFrameException($"an outbox item is of the unknown kind {item.Kind}");
    }

    /// <param name="writer">Where to.</param>
    /// <param name="isWhole">
    /// False for the hash, which leaves out what may differ between builds of one revision: texts, and the layout of another machine's commands.
    /// </param>
    public void Write(WireWriter writer, bool isWhole = true)
    {
        if (IdOrigin is not null)
        {
            Invariant.Require(Kind is < WorkKind.Cancellation or WorkKind.Wait, $"item {Sequence} of kind {Kind} has an origin");
            writer.Byte((byte)WorkKind.WithOrigin);
            OriginCodec.Write(writer, IdOrigin);
        }

        WriteRefusals(writer);
        if (Control is not null)
        {
            Invariant.Require(Kind == WorkKind.Effect, $"item {Sequence} of kind {Kind} has attempts");
            writer.Byte((byte)WorkKind.Controlled);

            // With its length, so that a restore can skip it.
            writer.Bytes(Payloads.Encode(Control.Write).Span);
        }

        if (Stop != EffectStop.None)
        {
            Invariant.Require(Kind is WorkKind.Effect or WorkKind.EffectStop or WorkKind.Message, $"item {Sequence} of kind {Kind} is stopped");
            writer.Byte((byte)WorkKind.Stopped);
            writer.Byte((byte)Stop);
        }

        bool hasCall = isWhole || Kind != WorkKind.Message;
        WorkKind kind = TimerDue is null ? Kind : WorkKind.DatedTimer;
        writer.Byte((byte)((int)kind | (Chain is null ? 0 : ChainBit) | (Ask is null ? 0 : AskBit)));
        writer.String(Key);
        writer.UInt32(hasCall ? Method : 0);
        writer.Bytes(hasCall ? Arguments.Span : []);
        writer.Int64(Sequence);
        writer.Int64(Since);
        writer.String(PeerRing);
        writer.String(PeerKey);
        writer.UInt64(Source.Outbox);
        writer.Int64(Source.Sequence);
        writer.Guid(EffectId);
        writer.UInt64(isWhole ? SignatureId : 0);
        writer.Bool(IsOrphan);
        writer.Bool(Failure is not null);
        if (isWhole && Failure is not null)
        {
            writer.String(Failure);
        }

        Chain?.Write(writer);
        Ask?.Write(writer, isWhole);
        if (TimerDue is { } due)
        {
            Invariant.Require(IsTimer, $"item {Sequence} of kind {Kind} has a due time");
            writer.Int64(due);
        }
    }

    protected override CommandId IdAt(GroupId group, Slot slot, ulong timerSalt) => CommandIdOf(Source.Outbox, Source.Sequence);

    private static CommandRefusals? ReadRefusals(ref WireReader reader, ref byte kind)
    {
        if (kind != (byte)WorkKind.Refused)
        {
            return null;
        }

        ImmutableArray<string> codes = reader.List(static (ref code) => code.String(int.MaxValue));
        var refusals = new CommandRefusals(codes, reader.Bool() ? reader.String(int.MaxValue) : null);
        kind = reader.Byte();
        return refusals;
    }

    private void WriteRefusals(WireWriter writer)
    {
        if (Refusals is null)
        {
            return;
        }

        Invariant.Require(Kind is WorkKind.Received or WorkKind.Result, $"item {Sequence} of kind {Kind} has refusals");
        writer.Byte((byte)WorkKind.Refused);
        writer.List(Refusals.Codes, code => writer.String(code));
        writer.Bool(Refusals.Lost is not null);
        if (Refusals.Lost is { } lost)
        {
            writer.String(lost);
        }
    }
}
