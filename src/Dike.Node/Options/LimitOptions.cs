namespace Dike.Node;

/// <summary>Limits on work and sizes of a node.</summary>
public sealed class LimitOptions
{
    private int? _maxTimers;
    private int? _maxIdempotencyBytes;
    private int? _maxOutboxBytes;

    /// <summary>The most commands of one group that may wait for a slot or a decision at once; more are refused as overloaded. 1 to 1,048,576. Default: 65,536.</summary>
    public int MaxInFlight { get; set; } = 65_536;

    /// <summary>
    /// The number of waiting watches and event readers at which this node refuses new ones. Running ones, such as those of a failed node, may
    /// bring it to twice that. A watch counts once more for each KiB of its arguments. 1 to 1,048,576. Default: 65,536.
    /// </summary>
    public int MaxWatches { get; set; } = 65_536;

    /// <summary>
    /// The most bytes of arguments of commands of all groups that may wait for a slot or a decision at once, unless a single command has more; more are refused as overloaded. One group may hold
    /// 64 MiB of them. 1 MiB to 1 GiB. Default: 128 MiB, or a sixteenth of the heap limit if that is less.
    /// </summary>
    public int MaxNodeInFlightBytes { get; set; } = MemoryBudgets.DefaultInFlightBytes;

    /// <summary>
    /// The most bytes of arguments of commands of one client's connection that may wait for a slot or a decision at once, over all groups, unless a single command has more; more are refused as
    /// overloaded. As much of its calls may wait for the node's next turn. The client of a node (<see cref="DikeNode.Client"/>) has a connection like any other. 1 MiB to 1 GiB. Default: 16 MiB.
    /// </summary>
    public int MaxConnectionInFlightBytes { get; set; } = ConnectionBudget.DefaultMaxBytes;

    /// <summary>The largest frame of a call or its result, in bytes; the same on all nodes. 64 KiB to 256 MiB. Default: 16 MiB.</summary>
    public int MaxFrameBytes { get; set; } = 16 << 20;

    /// <summary>The most bytes of one command's arguments. 1 KiB to half of <see cref="MaxFrameBytes"/>. Default: 8 MiB.</summary>
    public int MaxCommandBytes { get; set; } = 8 << 20;

    /// <summary>
    /// The most commands of one group that may be scheduled to run later (<see cref="CommandContext.After{T}"/>); a command that would schedule one more fails. That of the group's leader counts. 0 to
    /// 16,777,216. Default: 1,048,576, or 16 times that for all partitions of a ring from <c>AddRing</c> together.
    /// </summary>
    public int MaxTimers { get => _maxTimers ?? 1 << 20; set => _maxTimers = value; }

    /// <summary>
    /// The processor time after which a command, query or procedure counts as endless. The node then ends, so that its supervisor restarts it.
    /// A command at which all replicas have ended is rejected. Time in which the machine is starved does not count. 1 s to 24 h. Default: 15 s.
    /// </summary>
    public TimeSpan MaxHandlerTime { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How long an idempotency key is kept after its first call, unless that asks for less. The leader's value applies. 1 min to 365 days.
    /// Default: 24 h.
    /// </summary>
    public TimeSpan IdempotencyRetention { get; set; } = TimeSpan.FromHours(24);

    /// <summary>
    /// The memory for one group's idempotency keys, of which each takes about 110 bytes plus its result. Further keys are refused as overloaded.
    /// The leader's value applies. 4 KiB to 1 GiB. Unless it is set, the keys of all groups of a node may together take a quarter of its heap.
    /// With RocksDB, the keys of a node may instead take a quarter of the disk space that would be free without them.
    /// </summary>
    public int MaxIdempotencyBytes { get => _maxIdempotencyBytes ?? 64 << 20; set => _maxIdempotencyBytes = value; }

    /// <summary>
    /// The memory of one group's pending messages, effects and dead letters at which it refuses transactions, and commands that add
    /// such work. Each takes about 400 bytes besides its keys and arguments. The leader's value applies. 4 KiB to 1 GiB. Default: 64 MiB,
    /// or 1 GiB for all partitions of a ring from <c>AddRing</c> together.
    /// </summary>
    public int MaxOutboxBytes { get => _maxOutboxBytes ?? 64 << 20; set => _maxOutboxBytes = value; }

    /// <summary>
    /// How much of the heap limit live data may take, the host's included, before this node's groups refuse new keys and large commands.
    /// The node warns 10 points earlier. 20 to 100, which turns the check off. Default: 70.
    /// </summary>
    public int MaxMemoryPercent { get; set; } = 70;

    /// <summary>The most client connections. Peers and authenticated admins do not count. 1 to 1,048,576. Default: 16,384.</summary>
    public int MaxConnections { get; set; } = 16_384;

    /// <summary>The most connections that are still in their handshake; one more closes the oldest. 8 to 65,536. Default: 256.</summary>
    public int MaxPendingHandshakes { get; set; } = 256;

    /// <summary>How long an accepted connection may take for TLS and authentication. 100 ms to 1 min. Default: 10 s.</summary>
    public TimeSpan HandshakeTimeout { get; set; } = TimeSpan.FromSeconds(10);

    internal bool SetsMaxTimers => _maxTimers is not null;

    internal bool SetsMaxIdempotencyBytes => _maxIdempotencyBytes is not null;

    internal bool SetsMaxOutboxBytes => _maxOutboxBytes is not null;

    /// <summary>The limit for Dike's own frames. Snapshot blocks, maps, routes and logged entries do not shrink with the setting.</summary>
    internal int MaxInternalFrameBytes => Math.Max(MaxFrameBytes, 16 << 20);
}
