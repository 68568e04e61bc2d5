using System.Diagnostics;

namespace Dike.Soak;

/// <summary>What one node process holds at one moment, and how many calls it has made so far.</summary>
/// <remarks>The heap leaves out the remembered erased keys, which outlive any run.</remarks>
internal sealed record Sample(long HeapBytes, long Handles, long Threads, long DiskBytes, long Calls, long Cancelled, long TimedOut)
{
    public static Sample Take(string directory, ImpatientCalls calls, long erasedKeyBytes)
    {
        // GC.GetTotalMemory would also count what the node allocates after the collection.
        GC.Collect();
        long heap = GC.GetGCMemoryInfo(GCKind.FullBlocking).PromotedBytes - erasedKeyBytes;
        using var process = Process.GetCurrentProcess();
        long disk = Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories).Sum(LengthOf);
        return new Sample(heap, process.HandleCount, process.Threads.Count, disk, calls.Made, calls.Cancelled, calls.TimedOut);
    }

    private static long LengthOf(string path)
    {
        try
        {
            return new FileInfo(path).Length;
        }
        catch (FileNotFoundException)
        {
            // The node has just deleted or renamed the file.
            return 0;
        }
    }
}
