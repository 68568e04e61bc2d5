using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>All records of a group. Apply uses the typed tables; hash, snapshot, backup and restore walk the <see cref="RecordKinds"/>.</summary>
internal sealed class RecordTable(MachineType type, GroupLayers? layers = null)
{
    private bool _isReleased;

    public MachineType Type => type;

    public MachineContract Contract => type.Contract;

    /// <summary>The feature level that the group's own log has reached; 0 before its first such entry, when all is as in release 0.2.</summary>
    public int Level { get; private set; }

    public ActiveRevision Revision => field ??= new(type);

    /// <summary>Null unless these are the records of a ring in a shared log.</summary>
    public HostedRing? Ring { get; private init; }

    /// <summary>The records of the rings that a shared log hosts, in the order of their joining. They are released with this table.</summary>
    public List<RecordTable> Rings { get; } = [];

    /// <summary>This table, and those of its rings.</summary>
    public IEnumerable<RecordTable> All => Rings.Prepend(this);

    /// <summary>The log's own group, which has the layers of all its rings.</summary>
    public int LogGroup { get; init; }

    /// <summary>Null unless the group is frozen for a split.</summary>
    public Seal? Seal { get; set; }

    /// <summary>Null unless the group is the child of a split.</summary>
    public Lineage? Lineage { get; set; }

    public SessionTable Sessions { get; } = new();

    public LayoutTable Layouts => field ??= new(Sessions, Transactions);

    public TimerTable Timers { get; } = new() { Calls = new CallEquality(type.Contract) };

    public OutboxTable Outbox { get; } = new();

    public EventLog Events { get; } = new();

    /// <summary>The slot of each erasure by its <see cref="KeyTag"/>, until a purge has told the other groups.</summary>
    public TagTable Erasures { get; } = new();

    public ErasedKeys ErasedKeys { get; } = new();

    /// <summary>By <see cref="UniqueRule.Id"/>.</summary>
    public SortedDictionary<ulong, ClaimedRule> ClaimedRules { get; } = [];

    /// <summary>What the erasures of the running entry have dropped. The texts leave out the erased keys. Not replicated.</summary>
    public List<string> ErasureWarnings { get; } = [];

    /// <summary>Is told the <see cref="KeyTag"/> of each key that a command has erased.</summary>
    public Action<ulong>? Erased { get; set; }

    public TransactionTable Transactions { get; } = new(type.Contract.Scope);

    public RestoreTable Restore { get; set; } = new();

    /// <summary>Whether a restore or a split keeps commands, queries and timers from running.</summary>
    public bool IsClosed => Restore.IsClosed || Seal is not null;

    public StateTable States { get; } = new(type);

    /// <summary>The states and idempotency records, if they are on disk. Below <see cref="FeatureLevels.Records"/> they never are.</summary>
    public DiskRecords? Disk { get; private set; }

    /// <summary>The <see cref="ChangeTracker"/> of a deploy or a split, or null. Not replicated.</summary>
    public IDisposable? Tracker { get; set; }

    /// <summary>What the snapshot's own size leaves out. For a shared log, that of all its rings.</summary>
    public long DiskBytes => (Disk?.Totals.Bytes ?? 0) + (type.Disk is null ? 0 : Rings.Sum(static ring => ring.DiskBytes));

    /// <summary>Whether its snapshot is a head.</summary>
    public bool IsOnDisk => Disk is not null || Rings.Exists(static ring => ring.Disk is not null);

    /// <summary>An estimate. Not replicated.</summary>
    public long MemoryBytes =>
        States.MemoryBytes + Timers.MemoryBytes + Outbox.Bytes + Events.Retained.Bytes + Sessions.Bytes + ErasedKeys.MemoryBytes
        + Erasures.MemoryBytes + (Disk is null ? Sessions.Idempotency.Bytes : 0);

    /// <summary>The records that space snapshots out. None without a level, because older releases must have the same ones due.</summary>
    public long ScheduledRecords =>
        Level == 0 ? 0
        : (Disk is not null ? 0 : (long)States.Count + Sessions.Idempotency.Count) + Timers.Count + Outbox.Count + Events.Retained.Count
            + Rings.Sum(static ring => ring.ScheduledRecords);

    /// <inheritdoc cref="UniqueChanges.Of"/>
    public UniqueChanges UniqueChangesOf(PreparedWrites effects) => UniqueChanges.Of(effects, type, States, Level);

    /// <summary>Gives a shared log the empty table of one more ring.</summary>
    public RecordTable AddRing(HostedRing ring)
    {
        MachineType machine = ((SharedLogType)type).Of(ring);
        Rings.Add(new RecordTable(machine, machine.LayersOf(LogGroup)) { Ring = ring, LogGroup = LogGroup });
        Revision.Rings.Add(Rings[^1].Revision);
        return Rings[^1];
    }

    /// <summary>Drops and releases the table of a ring that leaves.</summary>
    public void RemoveRing(RecordTable ring)
    {
        Rings.Remove(ring);
        Revision.Rings.Remove(ring.Revision);
        ring.Release();
    }

    /// <summary>A level that is not higher changes nothing, so its entry may be decided twice.</summary>
    /// <param name="level">The level.</param>
    /// <param name="saved">For a new table: the records on disk that it starts from.</param>
    /// <param name="slot">Their slot.</param>
    public void RaiseLevel(int level, LayerLease? saved = null, Slot slot = default)
    {
        Level = Math.Max(Level, level);
        States.KeepsRecords = Level >= FeatureLevels.Records;
        States.InvariantAfter ??= Level >= FeatureLevels.InvariantCulture ? States.Applying : null;
        Timers.Calls.ComparesValues = Level >= FeatureLevels.EqualArguments;
        Outbox.KeepsTimers = Level >= FeatureLevels.KeptTimers;
        Events.TakesLateStarts = Level >= FeatureLevels.LateStarts;
        States.Indexes?.MaySave = Level >= FeatureLevels.Background;
        if (Disk is null && layers is not null && States.KeepsBytes)
        {
            Disk = new DiskRecords(layers.Begin(saved, slot));
            States.MoveTo(Disk);
            Sessions.Idempotency.MoveTo(Disk);
        }
    }

    /// <summary>Gives up its records on disk, but for those of snapshots and backups. Whoever drops a table calls it.</summary>
    public void Release()
    {
        if (!_isReleased)
        {
            _isReleased = true;
            Disk?.Lease.Dispose();
            States.Indexes?.Release();
            Rings.ForEach(static ring => ring.Release());
        }
    }

    /// <summary>The empty table of a group that has a log.</summary>
    public static RecordTable Of(MachineType type, int group) => new(type, type.LayersOf(group)) { LogGroup = group };
}
