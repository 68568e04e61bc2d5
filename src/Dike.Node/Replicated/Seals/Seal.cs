using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Freezes a group for a split. Later entries change none of its records, so every later snapshot gives the same children.
/// </summary>
/// <param name="Split">The split's id, which is the version of the directory that first had it.</param>
/// <param name="Slot">The slot of the seal, from which the children's logs continue.</param>
/// <param name="LogTime">The log time of that slot.</param>
/// <param name="Index">The <see cref="CommandContext.Index"/> from which the children of all parents continue.</param>
/// <param name="MayHaveLostEvents">See <see cref="Lineage"/>.</param>
/// <param name="IsSpoiled">Whether a deploy or a skipped slot has changed the state since, so that no replica may copy it any more.</param>
internal sealed record Seal(long Split, long Slot, long LogTime, long Index, bool MayHaveLostEvents, bool IsSpoiled)
{
    public const string Reason = "its ring is being split";

    public static Seal Read(ref WireReader reader) =>
        new(reader.Int64(), reader.Int64(), reader.Int64(), reader.Int64(), reader.Bool(), reader.Bool());

    public void Write(WireWriter writer)
    {
        writer.Int64(Split);
        writer.Int64(Slot);
        writer.Int64(LogTime);
        writer.Int64(Index);
        writer.Bool(MayHaveLostEvents);
        writer.Bool(IsSpoiled);
    }
}
