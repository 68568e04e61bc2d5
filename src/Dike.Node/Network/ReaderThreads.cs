namespace Dike.Node.Network;

/// <summary>How long a connection keeps the thread that read its handshake.</summary>
internal enum ReaderLease
{
    /// <summary>A peer or a pending handshake. Other limits bound their number.</summary>
    Uncounted,

    /// <summary>Until it closes.</summary>
    Lasting,

    /// <summary>Until it sends a command or query, or goes idle. This keeps threads available for admin tools.</summary>
    Spare,

    /// <summary>The thread pool reads it.</summary>
    None,
}

/// <summary>Bounds the reader threads of client connections. Thread-safe.</summary>
internal sealed class ReaderThreads
{
    public const int MaxLasting = 32;
    public const int MaxSpare = 32;

    private static readonly TimeSpan SpareIdleTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private int _lasting;
    private int _spare;

    public static TimeSpan IdleTimeoutOf(ReaderLease lease) => lease switch
    {
        ReaderLease.None => TimeSpan.Zero,
        ReaderLease.Spare => SpareIdleTimeout,
        _ => Timeout.InfiniteTimeSpan,
    };

    public ReaderLease Take()
    {
        lock (_gate)
        {
            ReaderLease lease = _lasting < MaxLasting ? ReaderLease.Lasting : _spare < MaxSpare ? ReaderLease.Spare : ReaderLease.None;
            Count(lease, 1);
            return lease;
        }
    }

    public void Release(ref ReaderLease lease)
    {
        lock (_gate)
        {
            Count(lease, -1);
            lease = ReaderLease.None;
        }
    }

    private void Count(ReaderLease lease, int change)
    {
        _lasting += lease == ReaderLease.Lasting ? change : 0;
        _spare += lease == ReaderLease.Spare ? change : 0;
    }
}
