using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Locks;

/// <summary>Ordinals of the wire.</summary>
internal enum PartState : byte
{
    /// <summary>Waits for its keys.</summary>
    Queued = 1,

    /// <summary>Holds its keys.</summary>
    Prepared = 2,

    /// <summary>At the coordinator, until all participants have committed.</summary>
    Committed = 3,
}

/// <summary>The answer to <see cref="ListTransactions"/>. <paramref name="Omitted"/> parts did not fit into it.</summary>
internal sealed record GroupLocks(ImmutableArray<OpenPart> Parts, int Omitted)
{
    public static GroupLocks Read(ref WireReader reader) => new(reader.List(OpenPart.Read), reader.Int32());

    public void Write(WireWriter writer)
    {
        writer.List(Parts, part => part.Write(writer));
        writer.Int32(Omitted);
    }
}

/// <summary>A group's part of a transaction. <paramref name="Others"/>: at the coordinator, the participants in the order of their votes.</summary>
internal sealed record OpenPart(
    int Coordinator, long Slot, long Time, PartState State, ImmutableArray<(string Key, int Waiters)> Keys, ImmutableArray<GroupAddress> Others)
{
    public string Id => FormattableString.Invariant($"{Coordinator}/{Slot}");

    public static OpenPart Read(ref WireReader reader) => new(
        reader.Int32(),
        reader.Int64(),
        Math.Clamp(reader.Int64(), 0, DateTime.MaxValue.Ticks),
        (PartState)reader.Byte(),
        reader.List(static (ref item) => (item.String(KeyRing.MaxKeyBytes), item.Int32())),
        reader.List(GroupAddress.Read));

    public void Write(WireWriter writer)
    {
        writer.Int32(Coordinator);
        writer.Int64(Slot);
        writer.Int64(Time);
        writer.Byte((byte)State);
        writer.List(Keys, key =>
        {
            writer.String(key.Key);
            writer.Int32(key.Waiters);
        });
        writer.List(Others, other => other.Write(writer));
    }
}
