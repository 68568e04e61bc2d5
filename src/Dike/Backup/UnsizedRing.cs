using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>
/// A ring that a node declares without a partition count. A cluster that waits for a restore has not created it, so the restore does.
/// From <see cref="Protocols.UnsizedRings"/> on, a list of them follows the <see cref="NodeBuild"/> when a restore checks a node.
/// </summary>
/// <param name="Name">The ring's name, which is also that of its machine.</param>
/// <param name="Replicas">The declared count.</param>
internal sealed record UnsizedRing(string Name, int Replicas)
{
    public static ImmutableArray<UnsizedRing> ReadAfterBuild(ref WireReader reader)
    {
        NodeBuild.Read(ref reader);
        return reader.Remaining == 0 ? [] : reader.List(Read);
    }

    public void Write(WireWriter writer)
    {
        writer.String(Name);
        writer.Int32(Replicas);
    }

    private static UnsizedRing Read(ref WireReader reader) => new(reader.String(FrameLimits.MaxNameBytes), reader.Int32());
}
