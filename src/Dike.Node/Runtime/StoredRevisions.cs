using Dike.Backup;
using Dike.Migration;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>The revisions of the groups in a data directory, read before the node takes part.</summary>
internal sealed class StoredRevisions
{
    private readonly ISnapshotStore _snapshots;
    private readonly List<Stored> _groups = [];

    // The machines that have data without a revision. Null stands for a machine that is not known.
    private readonly HashSet<string?> _unguarded = [];

    public StoredRevisions(
        IReadOnlyDictionary<GroupId, RecoveredState> logs, ISnapshotStore snapshots, StateMachineCollection machines, DirectoryMachine? directory)
    {
        _snapshots = snapshots;
        foreach ((GroupId group, RecoveredState log) in logs.Where(pair => pair.Key != GroupId.Directory))
        {
            // An operator's order gives even an unused group a snapshot or a state check.
            bool isSaved = log.Snapshot is not null && !Read(group, log.Snapshot, SnapshotLoader.IsUnused);
            Revision? first = FirstRevisionOf(log);
            string? name = first?.Sheet.Machine ?? Read(group, log.Snapshot, SnapshotLoader.MachineOf)
                ?? (directory is null ? null : DirectoryAgent.Find(directory, group)?.Ring.Machine);
            MachineType? type = name is null ? null : machines.FindStored(name);
            Revision? saved = type is null ? null : Read(group, log.Snapshot, content => SnapshotLoader.RevisionOf(content, type));
            if (type is not null && (isSaved ? saved : saved ?? first) is { } revision)
            {
                _groups.Add(new Stored(group, log.Snapshot, type, revision, IsStranded(log)));
                NoteExtensions(BuildRevision.Of(type), revision, log);
            }
            else if (isSaved || log.Log.Any(HasCommands))
            {
                _unguarded.Add(name);
            }
        }
    }

    /// <summary>Whether a group has a revision, which shows that the cluster has reached their feature level.</summary>
    public bool HasAny => _groups.Count > 0;

    public bool HasUnguardedData => _unguarded.Count > 0;

    /// <inheritdoc cref="IDeployBarrier.IsRescue"/>
    public bool IsRescue => _groups.Exists(stored => stored is { IsStranded: true, IsForeign: false });

    /// <summary>The groups whose logs this build will not apply.</summary>
    public IEnumerable<GroupId> Foreign => _groups.Where(stored => stored.IsForeign).Select(stored => stored.Group);

    /// <summary>The machines that this build must take over from another. None if some group still needs this build.</summary>
    /// <remarks>A machine whose data was written without code hashes is left out, because even its unchanged source gets another revision.</remarks>
    public string[] ChangedMachines => IsRescue
        ? []
        : [.. MachinesOf(Changed).Where(one => one.Logged.HasCodeHashes).Select(one => one.Name).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>The groups of the machines that have no group in this build yet, and the shared logs that are not in it.</summary>
    private IEnumerable<Stored> Changed =>
        _groups.GroupBy(one => (one.Type, Log: one.Revision.IsOfLog ? one.Group : default))
            .Where(machine => machine.All(one => one.IsForeign)).SelectMany(all => all);

    /// <inheritdoc cref="BuildComparison.Guesses"/>
    public IEnumerable<string> Guesses =>
        from stored in _groups.Where(one => !one.Revision.IsStrict).DistinctBy(one => one.Revision)
        from guess in new BuildComparison(MachineSchema.Parse(stored.Revision.Schema, stored.Type.Contract.Name), stored.Type.Schema).Guesses
        select guess;

    /// <summary>Whether revisions keep a build from misreading any of a machine's data.</summary>
    public bool Guards(MachineType type) =>
        BuildRevision.Of(type).Own is not null && !_unguarded.Contains(type.Contract.Name) && !_unguarded.Contains(null);

    /// <summary>What stays true of the last clean stop, however this run ends.</summary>
    public Dictionary<GroupId, CleanStop> Lasting(IReadOnlyDictionary<GroupId, CleanStop> stops) => _groups
        .Where(stored => stored.IsForeign && stops.TryGetValue(stored.Group, out CleanStop stop) && stop.Covers(stored.Revision))
        .ToDictionary(stored => stored.Group, stored => stops[stored.Group] with { Revision = stored.Revision.Id });

    /// <summary>
    /// Tries every migration, so that a build which cannot take over all partitions takes none. A build that some group still needs always
    /// starts: that is the way out of a deploy that was left half done.
    /// </summary>
    /// <param name="location">The data directory, for the refusal.</param>
    /// <param name="onCheck">Told of each machine before its snapshots are tried, with their number.</param>
    /// <param name="cancellationToken">Ends the start.</param>
    /// <exception cref="DikeConfigurationException">A snapshot cannot be migrated.</exception>
    public void Admit(string location, Action<string, int> onCheck, CancellationToken cancellationToken)
    {
        if (IsRescue)
        {
            return;
        }

        Stored[] changed = [.. Changed];
        RequireSameNames(changed, location);
        foreach ((string machine, int count) in MachinesOf(changed.Where(one => one.Snapshot is not null)).CountBy(one => one.Name))
        {
            onCheck(machine, count);
        }

        foreach (Stored stored in changed)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // Even with the same layout, a stricter constructor or comparer may refuse a state.
            RecordTable? tried = Read(stored.Group, stored.Snapshot, content => SnapshotLoader.Load(content, stored.Group.Value, stored.Type).Tables);
            tried?.Release();
            if (tried?.Revision is { Refusal: not null } refused)
            {
                throw Refusal.Configuration(
                    $"{DeployStatus.CannotMigrate(refused).Text}. Until then, start the previous build on '{location}'.");
            }
        }
    }

    /// <summary>A directory that has skipped some builds can meet one that reuses a name. Only the ids of contract files show that.</summary>
    private static void RequireSameNames(Stored[] changed, string location)
    {
        foreach ((string machine, Revision logged, MachineType type) in MachinesOf(changed).DistinctBy(one => one.Logged))
        {
            if (new NameReuse(MachineSchema.Parse(logged.Schema, machine), type.Schema).Conflict is { } conflict)
            {
                throw Refusal.Configuration(
                    $"This build cannot read the data of {machine} in '{location}': {conflict}. Deploy the builds in between first, in order. "
                    + "If the other nodes already run this build, replace this node instead.");
            }
        }
    }

    /// <summary>The machines that have changed in these groups, and that this build still has.</summary>
    private static IEnumerable<(string Name, Revision Logged, MachineType Type)> MachinesOf(IEnumerable<Stored> changed) =>
        from stored in changed
        from machine in BuildRevision.Of(stored.Type).ChangedIn(stored.Revision)
        where machine.Type is not null
        select (machine.Type.Contract.Name, machine.Logged, machine.Type);

    /// <summary>A shared log gets its machines in several steps, and counts with all of them.</summary>
    private static Revision? FirstRevisionOf(RecoveredState log)
    {
        RevisionChange[] changes = [.. log.Log.Select(RevisionChange.In).OfType<RevisionChange>()];
        return changes is [{ To.IsOfLog: true, Kind: RevisionChangeKind.Extend }, ..]
            ? changes.TakeWhile(change => change.Kind == RevisionChangeKind.Extend).Last().To
            : changes.FirstOrDefault()?.To;
    }

    private static void NoteExtensions(BuildRevision build, Revision first, RecoveredState log)
    {
        Slot saved = log.Snapshot?.Slot ?? Slot.None;
        RevisionChange[] changes = [.. log.Log.Where(batch => batch.First > saved).Select(RevisionChange.In).OfType<RevisionChange>()];
        for (int at = changes.Length - 1; at >= 0; at--)
        {
            if (changes[at] is { Kind: RevisionChangeKind.Extend, To.IsOfLog: false })
            {
                build.NoteExtension(at == 0 ? first : changes[at - 1].To, changes[at].To);
            }
        }
    }

    /// <summary>Whether the last leader has inherited commands, and neither saved them nor logged any.</summary>
    private static bool IsStranded(RecoveredState log) => log.Log is [.., { Kind: EntryKind.EpochStart }]
        && log.Log.Any(batch => batch.First > (log.Snapshot?.Slot ?? Slot.None) && HasCommands(batch));

    private static bool HasCommands(EntryBatch batch) => batch.Kind == EntryKind.Commands
        && (batch.Lost is not null || !BatchCodec.Decode(batch.Payload).Entries.All(LeavesGroupUnused));

    /// <summary>An operator's check, snapshot or split logs such entries even in a group that has never had a command.</summary>
    private static bool LeavesGroupUnused(LogEntry entry) => entry.Kind switch
    {
        LogEntryKind.StateCheck or LogEntryKind.TakeSnapshot or LogEntryKind.RaiseLevel => true,
        LogEntryKind.Leader => entry.Arguments.Span is [(byte)SystemCommandKind.Seal or (byte)SystemCommandKind.Unseal, ..],
        _ => false,
    };

    private T? Read<T>(GroupId group, SnapshotInfo? snapshot, Func<SnapshotContent, T?> read)
    {
        try
        {
            using ISnapshotReader? found = snapshot is null ? null : _snapshots.Find(group, snapshot.Slot, snapshot.ContentHash);
            return found is null ? default : read(SnapshotContent.Of(found));
        }
        catch (Exception error) when (error is LogDamagedException or InvalidFrameException)
        {
            // Reported when its group is opened.
            return default;
        }
    }

    private sealed record Stored(GroupId Group, SnapshotInfo? Snapshot, MachineType Type, Revision Revision, bool IsStranded)
    {
        public bool IsForeign => !BuildRevision.Of(Type).Applies(Revision);
    }
}
