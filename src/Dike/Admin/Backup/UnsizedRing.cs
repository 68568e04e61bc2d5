using Dike.Wire;

namespace Dike.Backup;

/// <summary>A ring that a node declares without a partition count. In a cluster that waits for a restore, the restore creates it.</summary>
/// <param name="Name">The ring's name, which is also that of its machine.</param>
/// <param name="Replicas">The declared count.</param>
internal sealed record UnsizedRing(string Name, int Replicas)
{
    public static UnsizedRing Read(ref WireReader reader) => new(reader.String(FrameLimits.MaxNameBytes), reader.Int32());

    public void Write(WireWriter writer)
    {
        writer.String(Name);
        writer.Int32(Replicas);
    }
}
