using Dike.Node.Persistence;
using Dike.Storage;
using Microsoft.Extensions.Logging;

namespace Dike;

/// <summary>A node fills its journal's segments with zeros, and reads them at each start. That is most of a small test's I/O.</summary>
internal static class SmallJournal
{
    private const int SegmentBytes = 1 << 20;

    /// <summary>Opens a journal with small segments, or the default one in the full tier.</summary>
    public static NodeStore Open(DataDirectory directory, StoreIdentity identity, ILogger logger) => Tier.IsFull
        ? NodeStore.OpenJournal(directory, identity, logger)
        : NodeStore.OpenJournal(directory, identity, logger, new WriteAheadLogOptions { SegmentBytes = SegmentBytes });
}
