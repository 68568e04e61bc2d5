using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// An <see cref="OutboxItem"/> in snapshots, backups and the state hash. Three pairs of kinds share a byte, and differ in another field.
/// Only this class knows that.
/// </summary>
internal static class OutboxCodec
{
    /// <summary>Precedes a <see cref="HeldCommand.IdOrigin"/>, which is the first of an item's prefixes.</summary>
    public const byte OriginPrefix = 12;

    // The other prefixes, in their order. None of these numbers is ever reused.
    private const byte RefusalsPrefix = 21;
    private const byte ControlPrefix = 20;
    private const byte StopPrefix = 11;

    private const byte Message = 1;
    private const byte Effect = 2;
    private const byte ReceivedOrFailedTimer = 3;
    private const byte Result = 4;
    private const byte Cancellation = 5;
    private const byte EventOrParkedEvent = 6;
    private const byte EffectCancellationOrErasure = 7;
    private const byte Wait = 8;
    private const byte FailedTimerWithDue = 9;
    private const byte EffectStopRequest = 10;

    /// <summary>In the kind's byte: a <see cref="OutboxItem.Chain"/> ends the item.</summary>
    private const int ChainBit = 0x80;

    /// <summary>In the kind's byte: an <see cref="OutboxItem.Ask"/> follows the chain.</summary>
    private const int AskBit = 0x40;

    /// <exception cref="InvalidFrameException">The bytes are no item.</exception>
    public static OutboxItem Read(ref WireReader reader)
    {
        IdSecret? origin = TakePrefix(ref reader, OriginPrefix) ? OriginCodec.Read(ref reader) : null;
        CommandRefusals? refusals = TakePrefix(ref reader, RefusalsPrefix) ? ReadRefusals(ref reader) : null;
        EffectControl? control = TakePrefix(ref reader, ControlPrefix) ? Payloads.Decode(reader.Bytes(int.MaxValue), EffectControl.Read) : null;
        EffectStop stop = TakePrefix(ref reader, StopPrefix) ? ReadStop(ref reader) : EffectStop.None;

        byte head = reader.Byte();
        int code = head & ~(ChainBit | AskBit);
        string key = reader.String(KeyRing.MaxKeyBytes);
        uint method = reader.UInt32();
        ReadOnlyMemory<byte> arguments = reader.Bytes(int.MaxValue);
        long sequence = reader.Int64();
        long since = reader.Int64();
        string peerRing = reader.String(KeyRing.MaxKeyBytes);
        string peerKey = reader.String(KeyRing.MaxKeyBytes);
        (ulong, long) source = (reader.UInt64(), reader.Int64());
        Guid effectId = reader.Guid();
        ulong signatureOrTime = reader.UInt64();
        WorkKind kind = KindOf(code, hasPeerRing: peerRing.Length > 0, hasTag: arguments.Length >= sizeof(ulong));
        return new OutboxItem(kind, key, method, arguments)
        {
            Sequence = sequence,
            Since = since,
            PeerRing = peerRing,
            PeerKey = peerKey,
            Source = source,
            EffectId = effectId,
            SignatureId = kind == WorkKind.ParkedEvent ? 0 : signatureOrTime,
            Time = kind == WorkKind.ParkedEvent ? (long)signatureOrTime : 0,
            IsOrphan = reader.Bool(),
            Failure = reader.Bool() ? reader.String(int.MaxValue) : null,
            Chain = (head & ChainBit) != 0 ? MessageChain.Read(ref reader) : null,
            Ask = (head & AskBit) != 0 ? AskNote.Read(ref reader) : null,
            TimerDue = code == FailedTimerWithDue ? reader.Int64() : null,
            Stop = stop,
            Control = control,
            IdOrigin = origin,
            Refusals = refusals,
        };
    }

    /// <param name="writer">Where to.</param>
    /// <param name="item">The item.</param>
    /// <param name="isWhole">
    /// False for the hash, which leaves out what may differ between builds of one revision: texts, and the layout of another machine's commands.
    /// </param>
    public static void Write(WireWriter writer, OutboxItem item, bool isWhole = true)
    {
        byte code = CodeOf(item);
        WorkKind readBack = KindOf(code, hasPeerRing: item.PeerRing.Length > 0, hasTag: item.Arguments.Length >= sizeof(ulong));
        Invariant.Require(readBack == item.Kind, $"item {item.Sequence} of kind {item.Kind} would be read as {readBack}");
        WritePrefixes(writer, item);

        bool hasCall = isWhole || item.Kind != WorkKind.Message;
        ulong signatureOrTime = item.Kind == WorkKind.ParkedEvent ? (ulong)item.Time : item.SignatureId;
        writer.Byte((byte)(code | (item.Chain is null ? 0 : ChainBit) | (item.Ask is null ? 0 : AskBit)));
        writer.String(item.Key);
        writer.UInt32(hasCall ? item.Method : 0);
        writer.Bytes(hasCall ? item.Arguments.Span : []);
        writer.Int64(item.Sequence);
        writer.Int64(item.Since);
        writer.String(item.PeerRing);
        writer.String(item.PeerKey);
        writer.UInt64(item.Source.Outbox);
        writer.Int64(item.Source.Sequence);
        writer.Guid(item.EffectId);
        writer.UInt64(isWhole ? signatureOrTime : 0);
        writer.Bool(item.IsOrphan);
        writer.Bool(item.Failure is not null);
        if (isWhole && item.Failure is not null)
        {
            writer.String(item.Failure);
        }

        item.Chain?.Write(writer);
        item.Ask?.Write(writer, isWhole);
        if (item.TimerDue is { } due)
        {
            Invariant.Require(item.Kind == WorkKind.FailedTimer, $"item {item.Sequence} of kind {item.Kind} has a due time");
            writer.Int64(due);
        }
    }

    private static byte CodeOf(OutboxItem item) => item.Kind switch
    {
        WorkKind.Message => Message,
        WorkKind.Effect => Effect,
        WorkKind.Received => ReceivedOrFailedTimer,
        WorkKind.FailedTimer => item.TimerDue is null ? ReceivedOrFailedTimer : FailedTimerWithDue,
        WorkKind.Result => Result,
        WorkKind.Cancellation => Cancellation,
        WorkKind.Event or WorkKind.ParkedEvent => EventOrParkedEvent,
        WorkKind.EffectCancellation or WorkKind.Erasure => EffectCancellationOrErasure,
        WorkKind.Wait => Wait,
        WorkKind.EffectStop => EffectStopRequest,
        _ => throw new ArgumentOutOfRangeException(nameof(item), item.Kind, "The kind has no byte."),
    };

    private static WorkKind KindOf(int code, bool hasPeerRing, bool hasTag) => code switch
    {
        Message => WorkKind.Message,
        Effect => WorkKind.Effect,
        ReceivedOrFailedTimer => hasPeerRing ? WorkKind.Received : WorkKind.FailedTimer,
        FailedTimerWithDue => WorkKind.FailedTimer,
        Result => WorkKind.Result,
        Cancellation => WorkKind.Cancellation,
        EventOrParkedEvent => hasPeerRing ? WorkKind.ParkedEvent : WorkKind.Event,
        EffectCancellationOrErasure => hasTag ? WorkKind.Erasure : WorkKind.EffectCancellation,
        Wait => WorkKind.Wait,
        EffectStopRequest => WorkKind.EffectStop,
        _ => throw new InvalidFrameException($"an outbox item is of the unknown kind {code}"),
    };

    /// <summary>Reads the next byte only if it is this prefix.</summary>
    private static bool TakePrefix(ref WireReader reader, byte prefix)
    {
        WireReader ahead = reader;
        if (ahead.Byte() != prefix)
        {
            return false;
        }

        reader.Byte();
        return true;
    }

    private static CommandRefusals ReadRefusals(ref WireReader reader)
    {
        ImmutableArray<string> codes = reader.List(static (ref code) => code.String(int.MaxValue));
        return new CommandRefusals(codes, reader.Bool() ? reader.String(int.MaxValue) : null);
    }

    private static EffectStop ReadStop(ref WireReader reader)
    {
        var stop = (EffectStop)reader.Byte();
        if (!Enum.IsDefined(stop))
        {
            throw new InvalidFrameException($"an effect has the unknown stop {stop}");
        }

        return stop;
    }

    private static void WritePrefixes(WireWriter writer, OutboxItem item)
    {
        WorkKind kind = item.Kind;
        if (item.IdOrigin is not null)
        {
            Invariant.Require(!item.IsOnlyOutput && kind != WorkKind.ParkedEvent, $"item {item.Sequence} of kind {kind} has an origin");
            writer.Byte(OriginPrefix);
            OriginCodec.Write(writer, item.IdOrigin);
        }

        if (item.Refusals is not null)
        {
            bool runsFromInbox = kind is WorkKind.Received or WorkKind.Result or WorkKind.FailedTimer;
            Invariant.Require(runsFromInbox, $"item {item.Sequence} of kind {kind} has refusals");
            writer.Byte(RefusalsPrefix);
            WriteRefusals(writer, item.Refusals);
        }

        if (item.Control is not null)
        {
            Invariant.Require(kind == WorkKind.Effect, $"item {item.Sequence} of kind {kind} has attempts");
            writer.Byte(ControlPrefix);

            // With its length, so that a restore can skip it.
            writer.Bytes(Payloads.Encode(item.Control.Write).Span);
        }

        if (item.Stop != EffectStop.None)
        {
            Invariant.Require(kind is WorkKind.Effect or WorkKind.EffectStop or WorkKind.Message, $"item {item.Sequence} of kind {kind} is stopped");
            writer.Byte(StopPrefix);
            writer.Byte((byte)item.Stop);
        }
    }

    private static void WriteRefusals(WireWriter writer, CommandRefusals refusals)
    {
        writer.List(refusals.Codes, code => writer.String(code));
        writer.Bool(refusals.Lost is not null);
        if (refusals.Lost is { } lost)
        {
            writer.String(lost);
        }
    }
}
