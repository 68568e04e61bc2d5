using System.Runtime;

namespace Dike.Node;

/// <summary>The heap of this process. Without a configured limit or a container, its limit is the machine's memory.</summary>
internal sealed class ProcessHeap : IHeap
{
    /// <summary>Whether a setting or a container limits the heap. The runtime reports both as the hard limit.</summary>
    public static bool HasLimit { get; } = GC.GetConfigurationVariables().GetValueOrDefault("GCHeapHardLimit") is not 0L;

    public long Limit => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    public long Allocated => GC.GetTotalMemory(forceFullCollection: false);

    public long Used => GC.GetGCMemoryInfo() is { Index: > 0 } last ? last.HeapSizeBytes - last.FragmentedBytes : Allocated;

    public (long Number, long Live) LastFull
    {
        get
        {
            (GCMemoryInfo blocking, GCMemoryInfo background) = (GC.GetGCMemoryInfo(GCKind.FullBlocking), GC.GetGCMemoryInfo(GCKind.Background));
            GCMemoryInfo last = blocking.Index > background.Index ? blocking : background;
            return (last.Index, last.PromotedBytes);
        }
    }

    public void Collect()
    {
        // A collection would end a region in which the host has asked for none.
        if (GCSettings.LatencyMode != GCLatencyMode.NoGCRegion)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }
}
