using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A session as bytes: all that is replicated of it, and nothing of this process. The same bytes go into the state hash and into snapshots.</summary>
internal static class SessionCodec
{
    private const int MinResultBytes = 8 + 1 + 8 + 4 + 4 + 1 + 8 + 4;

    /// <summary>Stands in place of a status, which follows after two layouts. Needs <see cref="FeatureLevels.Revisions"/>.</summary>
    private const byte LayoutsMark = 128;

    /// <summary>Before the layouts: one owner follows, or a list of participants. Need <see cref="FeatureLevels.Background"/>.</summary>
    private const byte OwnerMark = 129, ParticipantsMark = 130;

    public static void Write(WireWriter writer, Session session, bool hasMessages)
    {
        writer.Int64(session.Id.Start);
        writer.UInt64(session.Id.Nonce);
        writer.UInt64(session.AnsweredUpTo);
        writer.Int64(session.LastUsed);
        writer.Int32(session.Open.Length);
        foreach ((ulong sequence, StoredResult result) in session.Open)
        {
            writer.UInt64(sequence);
            WriteResult(writer, result, hasMessages);
        }
    }

    public static void WriteResult(WireWriter writer, StoredResult result, bool hasMessages)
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

    public static StoredResult ReadResult(ref WireReader reader)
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

    /// <summary>Writes nothing for a result in the group's own layout.</summary>
    public static void WriteLayouts(WireWriter writer, StoredResult result)
    {
        if ((result.PrintLayout | result.ValueLayout) != 0)
        {
            writer.Byte(LayoutsMark);
            writer.UInt64(result.PrintLayout);
            writer.UInt64(result.ValueLayout);
        }
    }

    public static (ulong Print, ulong Value) ReadLayouts(ref WireReader reader)
    {
        if (reader.Peek() != LayoutsMark)
        {
            return default;
        }

        reader.Byte();
        return (reader.UInt64(), reader.UInt64());
    }

    /// <exception cref="InvalidFrameException">The bytes are no session.</exception>
    public static Session Read(ref WireReader reader)
    {
        var id = new SessionId(reader.Int64(), reader.UInt64());
        ulong answeredUpTo = reader.UInt64();
        long lastUsed = reader.Int64();
        int count = reader.Count(MinResultBytes);
        if (lastUsed < 0)
        {
            throw new InvalidFrameException($"a session was last used at {lastUsed}");
        }

        var session = new Session(id);
        session.Use(lastUsed);
        session.Acknowledge(answeredUpTo);
        ulong previous = answeredUpTo;
        for (int index = 0; index < count; index++)
        {
            ulong sequence = reader.UInt64();
            StoredResult result = ReadResult(ref reader);
            if (sequence <= previous || !Enum.IsDefined(result.Status))
            {
                throw new InvalidFrameException($"result {sequence} of status {(byte)result.Status} behind {previous}");
            }

            session.Store(sequence, result);
            previous = sequence;
        }

        return session;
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
