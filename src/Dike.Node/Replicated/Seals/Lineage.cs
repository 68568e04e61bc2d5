using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What the child of a split knows of its place and its ancestors.</summary>
/// <param name="Partition">Its partition.</param>
/// <param name="Partitions">The ring's count.</param>
/// <param name="Origin">The group of its first ancestor. The cursors of its events keep that group's epoch.</param>
/// <param name="MayHaveLostEvents">Whether an ancestor was recovered by force, so that a cursor may be of another history.</param>
/// <param name="SureThrough">The sequence of an ancestor's last event before any such recovery. No cursor up to it is of another history.</param>
internal sealed record Lineage(int Partition, int Partitions, int Origin, bool MayHaveLostEvents, long SureThrough)
{
    public static Lineage Read(ref WireReader reader) => new(reader.Int32(), reader.Int32(), reader.Int32(), reader.Bool(), reader.Int64());

    public bool Holds(string key) => KeyRing.PartitionOf(key, Partitions) == Partition;

    public void Write(WireWriter writer)
    {
        writer.Int32(Partition);
        writer.Int32(Partitions);
        writer.Int32(Origin);
        writer.Bool(MayHaveLostEvents);
        writer.Int64(SureThrough);
    }
}
