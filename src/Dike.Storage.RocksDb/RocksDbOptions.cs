namespace Dike;

/// <summary>How a node keeps its state in RocksDB. Nodes of one cluster may differ, and a restart may change these.</summary>
public sealed record RocksDbOptions
{
    internal const long LeastBytes = 8 << 20;

    /// <summary>
    /// The memory for cached blocks, indexes, filters and write buffers, in bytes: at least 8 MiB. It is outside the .NET heap, and counts
    /// against a container's limit. The default is an eighth of the heap limit, at most 256 MiB.
    /// </summary>
    public long MemoryBytes { get; init; } = Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8, LeastBytes, 256 << 20);

    /// <summary>Moves the node's state back into memory, where it must fit. Afterwards the node can start without RocksDB.</summary>
    public bool MoveToMemory { get; init; }
}
