using System.Runtime;
using Dike.Node.Shards;

namespace Dike.Node.Runtime;

/// <summary>The garbage collector of this process.</summary>
internal sealed class ProcessCollector : ICollector
{
    /// <inheritdoc/>
    public long Collections => GC.CollectionCount(0);

    /// <inheritdoc/>
    public (long Number, TimeSpan Pause, bool IsThorough) Last
    {
        get
        {
            GCMemoryInfo last = GC.GetGCMemoryInfo(GCKind.Ephemeral);
            return (last.Index, last.PauseDurations[0], last.Generation > 0);
        }
    }

    /// <inheritdoc/>
    public TimeSpan Collect()
    {
        TimeSpan before = GC.GetTotalPauseDuration();

        // A collection would end a region in which the host has asked for none.
        if (GCSettings.LatencyMode != GCLatencyMode.NoGCRegion)
        {
            long collections = Collections;
            GC.Collect(1, GCCollectionMode.Forced, blocking: false);

            // While the whole heap is collected in the background the runtime ignores that, and a blocking call would wait for the end. It heeds one that asks for compaction.
            if (Collections == collections)
            {
                GC.Collect(1, GCCollectionMode.Forced, blocking: false, compacting: true);
            }
        }

        return GC.GetTotalPauseDuration() - before;
    }
}
