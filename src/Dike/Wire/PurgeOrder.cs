using System.Collections.Immutable;

namespace Dike.Wire;

/// <summary>Ordinals of the wire and of the log: never reused.</summary>
internal enum PurgeAction : byte
{
    /// <summary>Answers with a page of the erased keys, after the given tag.</summary>
    List = 1,

    /// <summary>Erases the results of the given keys. Rejected while the group holds anything else of them, or an earlier transaction.</summary>
    Sweep = 2,

    /// <summary>Drops the notes of the erasures up to the slot. The tags are deletions of rings, which it notes for good as swept.</summary>
    Release = 3,

    /// <summary>Changes nothing, and only gets a slot.</summary>
    Mark = 4,
}

/// <summary>One step of a purge in one group. The answer has the same form, with the slot and log time of the step.</summary>
internal sealed record PurgeOrder(PurgeAction Action, long Slot, long Time, ImmutableArray<ulong> Tags)
{
    public const int MaxTags = 1_024;

    /// <summary>The code of a rejection whose cause usually ends by itself.</summary>
    public const string WaitCode = "purge-waits";

    public const string RefusedCode = "purge-refused";

    public static PurgeOrder Read(ref WireReader reader)
    {
        var order = new PurgeOrder((PurgeAction)reader.Byte(), reader.Int64(), reader.Int64(), reader.List(static (ref item) => item.UInt64()));
        return Enum.IsDefined(order.Action) && order.Tags.All(tag => tag > KeyTag.None)
            ? order
            : throw new InvalidFrameException("a purge is malformed");
    }

    public void Write(WireWriter writer)
    {
        writer.Byte((byte)Action);
        writer.Int64(Slot);
        writer.Int64(Time);
        writer.List(Tags, writer.UInt64);
    }
}
