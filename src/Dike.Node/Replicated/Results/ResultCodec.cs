using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Results as bytes: whole for sessions and idempotency records, and as answers for transactions and tickets.</summary>
internal static class ResultCodec
{
    /// <summary>Stands in place of a status, which follows after two layouts. Needs <see cref="FeatureLevels.Revisions"/>.</summary>
    private const byte LayoutsMark = 128;

    /// <summary>Before the layouts: one owner follows, or a list of participants. Need <see cref="FeatureLevels.Background"/>.</summary>
    private const byte OwnerMark = 129, ParticipantsMark = 130;

    public static void Write(WireWriter writer, StoredResult result, bool hasMessages)
    {
        WriteOwners(writer, result);
        WriteLayouts(writer, result);
        writer.Byte((byte)result.Status);
        writer.Int64(result.Slot);
        writer.String(result.Code);
        writer.String(hasMessages ? result.Message : "");
        writer.Bool(result.IsComputedElsewhere);
        if (result.IsComputedElsewhere)
        {
            writer.UInt64(result.Holder.Incarnation);
            writer.UInt64(result.Holder.Boot);
        }

        writer.UInt64(result.Print);
        writer.Bytes(result.Value.Span);
    }

    public static StoredResult Read(ref WireReader reader)
    {
        (ulong owner, ImmutableArray<ulong> participants) = ReadOwners(ref reader);
        (ulong print, ulong value) = ReadLayouts(ref reader);
        var status = (CallStatus)reader.Byte();
        var result = new StoredResult(status, reader.Int64(), reader.String(int.MaxValue), reader.String(int.MaxValue), default, reader.Bool());
        result.Owner = owner;
        result.Participants = participants;
        Holder holder = result.IsComputedElsewhere ? new Holder(reader.UInt64(), reader.UInt64()) : default;
        return result with { Holder = holder, Print = reader.UInt64(), Value = reader.Bytes(int.MaxValue), PrintLayout = print, ValueLayout = value };
    }

    public static void WriteCommandId(WireWriter writer, CommandId id)
    {
        writer.Int64(id.SessionStart);
        writer.UInt64(id.SessionNonce);
        writer.UInt64(id.Sequence);
    }

    public static CommandId ReadCommandId(ref WireReader reader) => new(reader.Int64(), reader.UInt64(), reader.UInt64());

    /// <summary>A result that can be told to a caller as it is.</summary>
    public static void WriteAnswer(WireWriter writer, StoredResult result)
    {
        WriteLayouts(writer, result);
        writer.Byte((byte)result.Status);
        writer.Int64(result.Slot);
        writer.String(result.Code);
        writer.String(result.Message);
        writer.Bytes(result.Value.Span);
    }

    /// <exception cref="InvalidFrameException">The bytes are no such result.</exception>
    public static StoredResult ReadAnswer(ref WireReader reader)
    {
        (ulong Print, ulong Value) layouts = ReadLayouts(ref reader);
        var result = new StoredResult(
            (CallStatus)reader.Byte(), reader.Int64(), reader.String(int.MaxValue), reader.String(int.MaxValue), reader.Bytes(int.MaxValue), false);
        (result.PrintLayout, result.ValueLayout) = layouts;
        return result.Status == CallStatus.Done || StoredResult.IsRefusal(result.Status)
            ? result
            : throw new InvalidFrameException($"no command ends with the status {(byte)result.Status}");
    }

    /// <summary>Writes nothing for a result in the group's own layout.</summary>
    private static void WriteLayouts(WireWriter writer, StoredResult result)
    {
        if ((result.PrintLayout | result.ValueLayout) != 0)
        {
            writer.Byte(LayoutsMark);
            writer.UInt64(result.PrintLayout);
            writer.UInt64(result.ValueLayout);
        }
    }

    private static (ulong Print, ulong Value) ReadLayouts(ref WireReader reader)
    {
        if (reader.Peek() != LayoutsMark)
        {
            return default;
        }

        reader.Byte();
        return (reader.UInt64(), reader.UInt64());
    }

    private static void WriteOwners(WireWriter writer, StoredResult result)
    {
        if (result is { MayHoldData: true, Owner: KeyTag.None })
        {
            writer.Byte(ParticipantsMark);
            writer.List(result.Participants, writer.UInt64);
        }
        else if (result is { MayHoldData: true, Owner: not KeyTag.Unknown })
        {
            writer.Byte(OwnerMark);
            writer.UInt64(result.Owner);
        }
    }

    private static (ulong Owner, ImmutableArray<ulong> Participants) ReadOwners(ref WireReader reader)
    {
        if (reader.Peek() is not (OwnerMark or ParticipantsMark))
        {
            return (KeyTag.Unknown, []);
        }

        return reader.Byte() == OwnerMark ? (reader.UInt64(), []) : (KeyTag.None, reader.List(static (ref item) => item.UInt64()));
    }
}
