using Dike.Node.Diagnostics;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>Limits of a group. Those of work in flight bound memory; they are checked before a command gets a slot, never after.</summary>
internal sealed record GroupOptions
{
    public PaxosOptions Paxos { get; init; } = new();

    /// <summary>Null where a group runs without a node.</summary>
    public NodeTelemetry? Telemetry { get; init; }

    /// <summary>
    /// The cluster's active feature level. Only a leader reads it, to propose it: nodes learn of it at different slots.
    /// It is below the floor only in tests, which write the logs of old releases.
    /// </summary>
    public Func<int> ClusterLevel { get; init; } = static () => 0;

    /// <summary>Larger transactions take the ordered path. An attempt would delay consensus, whose links direct calls share.</summary>
    public int MaxAttemptBytes { get; init; } = 16 << 10;

    /// <summary>Other random bits at each call, for the seed and the secret of a batch. Constant where a group runs without a node.</summary>
    public Func<UInt128> NextSecret { get; init; } = static () => UInt128.Zero;

    /// <summary>See <see cref="SwitchPause"/>. Null where a group runs without a node.</summary>
    public InFlightBudget? Switches { get; init; }

    /// <summary>Null where a group runs without a node.</summary>
    public IDeployBarrier? Barrier { get; init; }

    /// <summary>Null where a group runs without a node.</summary>
    public IWorkHost? Work { get; init; }

    /// <summary>Whether each replica has an <see cref="OutputGate"/>.</summary>
    public bool SavesBeforeAnswering { get; init; }

    /// <summary>The most calls that may wait for a slot, a decision or a confirmed read at once. 1 or more. Default: 65,536.</summary>
    public int MaxInFlight { get; init; } = 65_536;

    /// <summary>The most bytes of arguments of commands that may wait for a slot or a decision at once. 1 or more. Default: 64 MiB.</summary>
    public long MaxInFlightBytes { get; init; } = 64 << 20;

    /// <summary>The most bytes of one batch's payload, unless a single command is larger. 1 or more. Default: 1 MiB.</summary>
    public int MaxBatchBytes { get; init; } = 1 << 20;

    /// <summary>The most bytes of one command's arguments. 0 or more. Default: 8 MiB.</summary>
    public int MaxCommandBytes { get; init; } = 8 << 20;

    /// <summary>The most results that one session may leave unacknowledged before its commands are refused as overload. 1 or more. Default: 16,384.</summary>
    public int MaxOpenResults { get; init; } = 16_384;

    /// <summary>
    /// The most timers that a group may have; a command that would set one more fails. 0 or more. Default: 1,048,576. The proposer writes it into each batch, so replicas that are
    /// configured differently still let the same commands fail.
    /// </summary>
    public int MaxTimers { get; init; } = 1 << 20;

    /// <summary>How long, in log time, an idempotency key is kept. The proposer writes it into the entry.</summary>
    public TimeSpan IdempotencyRetention { get; init; } = TimeSpan.FromHours(24);

    /// <summary>The memory of idempotency keys at which a leader refuses new ones.</summary>
    public int MaxIdempotencyBytes { get; init; } = 64 << 20;

    /// <summary>Null unless the limit on this group's idempotency keys follows the heap or the disk.</summary>
    public KeyAllowance? IdempotencyRoom { get; init; }

    /// <summary>The size of the idempotency table at which a leader refuses new keys now.</summary>
    public long IdempotencyLimit => Math.Max(MaxIdempotencyBytes, IdempotencyRoom?.Bytes ?? 0);

    /// <summary>What gives this group's idempotency keys more room.</summary>
    public string IdempotencyRemedy
    {
        get
        {
            string room = IdempotencyRoom switch
            {
                null => "Raise Dike:Limits:MaxIdempotencyBytes, or remove that setting, so that the limit follows the heap or the disk.",
                { IsOnDisk: true } => "Enlarge the disks.",
                _ => "The idempotency keys of a node may take a quarter of its heap. Raise the heap limit, or keep them on disk with UseRocksDb.",
            };
            return room + " A shorter IdempotencyRetention, in DikeCallOptions or Dike:Limits, applies only to new keys, so it frees no room now.";
        }
    }

    /// <summary>The memory of pending work and dead letters at which a leader refuses clients' commands.</summary>
    public int MaxOutboxBytes { get; init; } = 64 << 20;

    /// <summary>The node's retention and consumers for a machine.</summary>
    public Func<string, FeedPolicy> FeedOf { get; init; } = static _ => FeedPolicy.Default;

    /// <summary>The node's setting for a machine.</summary>
    public Func<string, Durability> DurabilityOf { get; init; } = static _ => Durability.Synced;

    /// <summary>The node's current <see cref="HandlerSettings"/> of a machine, or null.</summary>
    public Func<string, string?> SettingsOf { get; init; } = static _ => null;

    /// <summary>Goes into the cursors of event feeds.</summary>
    public Guid Cluster { get; init; }

    /// <summary>The most bytes of one batch of messages, unless a single message is larger.</summary>
    public int MaxDeliveryBytes => Math.Min(256 << 10, MaxCommandBytes / 2);

    /// <summary>The node's routes. Only a leader reads them, to sort its messages.</summary>
    public Func<RoutingTable> Routes { get; init; } = static () => RoutingTable.Empty;

    /// <summary>Whether a group's ring is being deleted. Its leader then runs no timers, because they could refill the outbox.</summary>
    public Func<int, bool> IsDeleting { get; init; } = static _ => false;

    /// <summary>What the node's map says about a group's split. Only a leader acts on it.</summary>
    public Func<int, SplitView> SplitOf { get; init; } = static _ => default;

    /// <summary>Null where a group runs without a node.</summary>
    public IHostingMap? Hosting { get; init; }

    /// <summary>Every how many slots the replicas compare what the log came to. 1 or more. Default: 1,024.</summary>
    public int CheckpointEverySlots { get; init; } = 1_024;

    /// <summary>A snapshot is due whenever the applied slot passes a multiple of it. 1 or more. Default: 65,536.</summary>
    public int SnapshotEverySlots { get; init; } = 65_536;

    /// <summary>A snapshot is also due when so many bytes of payload were applied since one was due last. 1 or more. Default: 64 MiB.</summary>
    public long SnapshotEveryBytes { get; init; } = 64 << 20;

    /// <summary>
    /// How many payload bytes of its log a group at rest copies into a checkpoint when the journal waits for one; a longer log gets a snapshot first. Where a node has more than 32 groups they share
    /// 32 times as much. 0 or more. Default: 1 MiB.
    /// </summary>
    public long MaxCheckpointLogBytes { get; init; } = 1 << 20;

    /// <summary>
    /// Up to how many payload bytes of log a replica leaves out snapshots for others that it is bringing up to date; as many as its last snapshot has if that is larger, because a large state takes long to send and no snapshot takes up that room meanwhile. 0 or more. Default: 256 MiB.
    /// </summary>
    public long MaxBytesKeptForLaggards { get; init; } = 256 << 20;

    /// <summary>
    /// How many bytes of states that have changed since a snapshot's slot a replica sets aside while it waits for its turn to write it; with more it writes at once.
    /// 0 or more. Default: 64 MiB.
    /// </summary>
    public long MaxSnapshotBytesAside { get; init; } = 64 << 20;

    /// <summary>
    /// How many bytes of a snapshot are written in one turn at most, unless a single key's state is larger: commands wait meanwhile. 1 or more. Default: 256 KiB,
    /// a block, so that each turn gives the store something to write, and its answer brings the next turn.
    /// </summary>
    public int SnapshotBytesPerTurn { get; init; } = 256 << 10;

    /// <summary>The most that a deploy or a split should copy during its pause; see <c>CopyPace</c>. Default: 1 MiB.</summary>
    public long LastSetBytes { get; init; } = 1 << 20;

    /// <summary>The length of a snapshot's blocks: what is sent, verified and asked for again. The same on all members. 1 to 16 MiB. Default: 256 KiB.</summary>
    public int SnapshotBlockBytes { get; init; } = 256 << 10;

    /// <summary>How many blocks of a snapshot that is taken may wait for the store. 1 to 16. Default: 16.</summary>
    public int MaxSnapshotBlocks { get; init; } = 16;

    /// <summary>How many blocks of a snapshot that is fetched may be under way at once. 1 or more. Default: 4.</summary>
    public int SnapshotWindowBlocks { get; init; } = 4;

    /// <summary>How many bytes of snapshot a replica that moves here fetches in a tick. Default: no limit.</summary>
    public long? MoveBytesPerTick { get; init; }

    /// <summary>
    /// How long, in log time, a session without commands is kept. Greater than zero. Default: 1 hour. The proposer writes it into each batch, so
    /// replicas that are configured differently still drop the same sessions at the same slot.
    /// </summary>
    public TimeSpan SessionExpiry { get; init; } = TimeSpan.FromHours(1);
}
