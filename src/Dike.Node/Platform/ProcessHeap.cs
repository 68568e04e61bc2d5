using System.Globalization;
using System.Runtime;

namespace Dike.Node;

/// <summary>The heap of this process. Without a configured limit or a container, its limit follows the memory that the machine has left.</summary>
internal sealed class ProcessHeap : IHeap
{
    /// <summary>The smallest heap that a node is made for.</summary>
    private const long LeastLimit = 192 << 20;

    private const string ZfsStatistics = "/proc/spl/kstat/zfs/arcstats";

    /// <summary>Whether a setting or a container limits the heap. The runtime reports both as the hard limit.</summary>
    private static readonly bool HasHardLimit = GC.GetConfigurationVariables().GetValueOrDefault("GCHeapHardLimit") is not 0L;

    public long Limit
    {
        get
        {
            GCMemoryInfo last = GC.GetGCMemoryInfo();
            long total = last.TotalAvailableMemoryBytes;
            return HasHardLimit ? total : Derive(total, last.MemoryLoadBytes - ReadZfsCache(), last.TotalCommittedBytes);
        }
    }

    public bool IsDerived => !HasHardLimit;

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

    public bool CollectsInBackground => GCSettings.LatencyMode is GCLatencyMode.Interactive or GCLatencyMode.SustainedLowLatency;

    /// <summary>Three quarters of the memory that nothing else uses, which is the share that .NET gives a heap in a container.</summary>
    /// <param name="machine">The machine's memory.</param>
    /// <param name="inUse">What all processes use of it.</param>
    /// <param name="heap">This heap's part of that.</param>
    public static long Derive(long machine, long inUse, long heap)
    {
        long others = Math.Max(0, inUse - heap);
        return Math.Max(LeastLimit, (machine - others) / 4 * 3);
    }

    /// <summary>The part of its cache that ZFS gives back on demand. Linux counts it as used, unlike its own page cache.</summary>
    /// <param name="statistics">Lines of a name, a type and a number.</param>
    public static long SpareZfsCache(string[] statistics)
    {
        return Math.Max(0, Read("size") - Read("c_min"));

        long Read(string name) => statistics.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Sum(words => words is [var first, _, var number] && first == name ? long.Parse(number, CultureInfo.InvariantCulture) : 0);
    }

    public void Collect()
    {
        // A collection would end a region in which the host has asked for none.
        if (GCSettings.LatencyMode != GCLatencyMode.NoGCRegion)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }

    public long MeasureLive()
    {
        if (GCSettings.LatencyMode != GCLatencyMode.NoGCRegion)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: true);
        }

        return Allocated;
    }

    private static long ReadZfsCache()
    {
        try
        {
            return File.Exists(ZfsStatistics) ? SpareZfsCache(File.ReadAllLines(ZfsStatistics)) : 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }
}
