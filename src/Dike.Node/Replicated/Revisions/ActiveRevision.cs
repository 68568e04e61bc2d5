using System.IO.Hashing;
using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// The revision that a group's state belongs to, and what that means for this build. The state of a revision that the build does not apply is
/// migrated while it is loaded. It must then be neither served nor saved until the log switches to this build.
/// </summary>
internal sealed class ActiveRevision(MachineType type)
{
    private StateMigration? _migration;

    public BuildRevision Build { get; } = BuildRevision.Of(type);

    /// <summary>Those of a shared log's rings. Its revision covers them, and they switch together.</summary>
    public List<ActiveRevision> Rings { get; } = [];

    /// <summary>Null until the log names one.</summary>
    public Revision? Current { get; private set; }

    /// <summary>The slot of the entry that named it.</summary>
    public Slot Since { get; private set; }

    /// <summary>Whether this build does not apply it. Not replicated, like the properties below.</summary>
    public bool IsForeign { get; private set; }

    /// <summary>Whether its own records are converted. Those of a shared log's rings are only if their machine has changed.</summary>
    public bool IsConverted => IsForeign && !Current!.IsOfLog;

    /// <summary>Why the state could not be migrated, or null. The tables are incomplete then.</summary>
    public string? Refusal { get => field ?? (Rings.Count == 0 ? null : RefusingRing?.Refusal); set; }

    /// <summary>That of the first hosted ring that could not be migrated, or null.</summary>
    public ActiveRevision? RefusingRing => Rings.FirstOrDefault(static ring => ring.Refusal is not null);

    /// <summary>The sum of the migrated states' hashes. Replicas compare it before a switch, because a migration method is user code.</summary>
    public ulong MigratedHash =>
        Rings.Aggregate(unchecked(StatesHash + PreparedHash), static (sum, ring) => unchecked(sum + ring.MigratedHash));

    /// <summary>The keys' part of that sum. It is of the bytes that the table holds, so a state can leave it without a second migration.</summary>
    public ulong StatesHash { get; set; }

    /// <summary>The part of the states of prepared transactions.</summary>
    public ulong PreparedHash { get; set; }

    public DroppedRecords Dropped { get; } = new();

    /// <summary>How many timers and outbox items the migration has deleted, for the node's log.</summary>
    public int DroppedCalls =>
        Dropped.CountOf(SnapshotSection.Timers) + Dropped.CountOf(SnapshotSection.Outbox) + Rings.Sum(static ring => ring.DroppedCalls);

    public bool Migrates => _migration is not null;

    private string Machine => type.Contract.Name;

    /// <summary>Starts from what a snapshot says.</summary>
    public void Restore(Revision revision, Slot since)
    {
        (Current, Since, IsForeign) = (revision, since, !Build.Applies(revision));
        _migration = IsConverted ? StateMigration.From(revision.Schema, type) : null;
    }

    /// <summary>A key's stored state in the layout of this build.</summary>
    /// <exception cref="Migration.MigrationException">It cannot be migrated.</exception>
    public byte[] Migrate(string key, byte[] state)
    {
        state = _migration?.Convert(key, state, triesImport: false) ?? state;
        if (IsForeign)
        {
            type.RequireCode(key, state, _migration);
        }

        return state;
    }

    /// <summary>The same for the state that a prepared transaction gives a key.</summary>
    public byte[] MigratePrepared(string key, byte[] state)
    {
        state = Migrate(key, state);
        PreparedHash = unchecked(PreparedHash + (Migrates ? HashOf(key, state) : 0));
        return state;
    }

    /// <summary>Adds a key's migrated state to the hash, or takes it out before it changes. Does nothing if the key has none.</summary>
    public void Tally(StateTable states, string key, bool isAdded)
    {
        if (Migrates && states.TryGetLoaded(key, out ReadOnlyMemory<byte> state))
        {
            ulong hash = HashOf(key, state.Span);
            StatesHash = unchecked(isAdded ? StatesHash + hash : StatesHash - hash);
        }
    }

    public void Apply(RevisionChange change, Slot slot)
    {
        bool isOwn = change.Kind == RevisionChangeKind.Extend ? !IsForeign && Build.Applies(change.To) : Build.Continues(change.To);
        Invariant.Require(isOwn && Refusal is null, $"{change} at slot {slot}, from {Current} with the build {Build.Own}");
        Invariant.Require(change.Base < slot && Since < slot, $"{change} at slot {slot}, the last change at {Since}");
        (Current, Since, IsForeign, _migration) = (change.To, slot, false, null);
        (StatesHash, PreparedHash) = (0, 0);
        Dropped.Clear();
        foreach (ActiveRevision ring in Rings)
        {
            if (change.To.Find(ring.Machine) is { } next && (ring.IsForeign || ring.Current != next.Revision))
            {
                ring.Apply(change with { To = next.Revision, Kind = ring.IsForeign ? change.Kind : RevisionChangeKind.Extend }, slot);
            }
        }
    }

    /// <summary>Gives a ring that joins a shared log its revision. During a replay it gets none before the switch.</summary>
    public void PassOn(ActiveRevision ring, Slot slot)
    {
        if (!IsForeign && Current?.Find(ring.Machine) is { } logged)
        {
            ring.Restore(logged.Revision, slot);
        }
    }

    private static ulong HashOf(string key, ReadOnlySpan<byte> state) =>
        XxHash3.HashToUInt64(state, unchecked((long)XxHash3.HashToUInt64(MemoryMarshal.AsBytes(key.AsSpan()))));
}
