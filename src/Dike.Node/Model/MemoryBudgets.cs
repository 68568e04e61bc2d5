namespace Dike.Node;

/// <summary>How much a node's buffers may hold. Each has a usual size, and shrinks with a small heap. No replicated result depends on them.</summary>
/// <param name="Limit">The heap's limit in bytes.</param>
internal sealed record MemoryBudgets(long Limit)
{
    public const int DefaultInFlightBytes = 128 << 20;

    public static MemoryBudgets Ample { get; } = new(long.MaxValue);

    public long QueuedCalls => Math.Min(64 << 20, Limit / 16);

    public long Logs => Math.Min(128 << 20, Limit / 16);

    public long RecentEntries => Math.Min(16 << 20, Limit / 64);

    /// <summary>On disk, but a restart loads it.</summary>
    public long Journal => Math.Clamp(Limit / 12, 16 << 20, 40 << 20);

    /// <summary>For each group. On disk, but a restart loads it.</summary>
    public long LogForLaggards => Math.Min(256 << 20, Limit / 32);

    /// <summary>For each group and follower.</summary>
    public long Unacknowledged => Math.Clamp(Limit / 128, 1 << 20, 16 << 20);

    /// <summary>For each group.</summary>
    public long SnapshotAside => Math.Min(64 << 20, Limit / 128);

    /// <summary>For each snapshot that is being written.</summary>
    public int SnapshotBlocks => (int)Math.Clamp(Limit / (64 << 20), 2, 16);

    /// <summary>Only the default shrinks.</summary>
    public long InFlight(int configured) => configured == DefaultInFlightBytes ? Math.Min(configured, Limit / 16) : configured;

    /// <summary>Only the default shrinks.</summary>
    public long BackupSpool(long asked) => asked == BackupOptions.DefaultNodeMemoryBytes ? Math.Min(asked, Limit / 8) : asked;
}
