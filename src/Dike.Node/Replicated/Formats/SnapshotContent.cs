using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>A whole snapshot, read block by block: nobody has room for all of it.</summary>
/// <param name="Info">What it is.</param>
/// <param name="BlockBytes">The length of its blocks; the last one may be shorter.</param>
/// <param name="Read">Reads a block, from 0, into memory that is long enough for any; gives its length.</param>
internal sealed record SnapshotContent(SnapshotInfo Info, int BlockBytes, Func<int, Span<byte>, int> Read)
{
    public static SnapshotContent Of(ISnapshotReader reader) => new(reader.Snapshot, reader.BlockBytes, reader.Read);
}
