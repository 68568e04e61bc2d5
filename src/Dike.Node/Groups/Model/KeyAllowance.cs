namespace Dike.Node.Groups;

/// <summary>How many bytes of idempotency keys a group may keep without a setting. The loop sets it while the group's shard reads it.</summary>
internal sealed class KeyAllowance(bool isOnDisk)
{
    /// <summary>It keeps the number of keys within an <see cref="int"/>.</summary>
    public const long MostBytes = 64L << 30;

    /// <summary>The keys of a node may take this fraction of its heap, which leaves room for states and sessions before the heap is full.</summary>
    public const int HeapDivisor = 4;

    /// <summary>The keys of a node may take this fraction of the space that would be free without them.</summary>
    private const int DiskDivisor = 4;

    /// <summary>A refusal reads the records beyond the limit to tell when there will be room, so the limit stays this close to them.</summary>
    private const long MostExcess = 1 << 20;

    // An int, which two threads can share without a lock.
    private int _kibibytes = (int)(MostBytes >> 10);

    public bool IsOnDisk => isOnDisk;

    /// <summary>Generous until the room is measured, so that a restart refuses no key.</summary>
    public long Bytes { get => (long)_kibibytes << 10; set => _kibibytes = int.CreateSaturating(value >> 10); }

    /// <summary>The limit of one table in memory. All tables of a node share the room that is left.</summary>
    public static long ShareOfHeap(long own, long all, long heap) => Math.Clamp(own + (heap / HeapDivisor) - all, own - MostExcess, MostBytes);

    /// <summary>The limit of one table on disk. All tables of a node share the room that is left.</summary>
    /// <param name="own">The bytes of this table.</param>
    /// <param name="ownInMemory">The part of them that stays in memory, such as the messages of failures.</param>
    /// <param name="memoryLimit">The limit of that part.</param>
    /// <param name="all">The bytes of all tables of the node.</param>
    /// <param name="free">The free space of the disk.</param>
    public static long Share(long own, long ownInMemory, long memoryLimit, long all, long free)
    {
        long byDisk = own + ((free + all) / DiskDivisor) - all;
        double byMemory = ownInMemory == 0 ? MostBytes : (double)own * memoryLimit / ownInMemory;
        long limit = (long)Math.Min(Math.Min(byDisk, MostBytes), byMemory);
        return Math.Max(limit, own - MostExcess);
    }
}
