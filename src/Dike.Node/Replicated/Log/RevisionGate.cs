using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The rule of deploys: a slot is applied only by code that behaves like the code it was logged under. It looks ahead in the decided log,
/// because a switch also decides what becomes of the commands since its base.
/// </summary>
internal sealed class RevisionGate(AppliedLog log)
{
    private readonly List<(Slot Slot, RevisionChange Change)> _ahead = [];

    // The switch whose base this replica has left, and whose entry it has not reached.
    private (Slot Slot, RevisionChange Change)? _crossing;
    private Slot _lastStopSign;

    public LoggedSets Sets { get; } = new(log);

    /// <summary>Whether this build applies the state and all that is decided after it.</summary>
    public bool IsOpen => !Active.IsForeign && (_ahead.Count == 0 || _ahead.TrueForAll(next => IsExtension(next.Change)));

    /// <summary>Whether the state is the one that the log gives for the applied slot, so that it may be saved and answered from.</summary>
    public bool HasOwnState => !Active.IsForeign && _crossing is null;

    /// <summary>Whether the applied slot lies among commands that a switch voids or replays.</summary>
    public bool IsCrossing => _crossing is not null;

    /// <summary>The last decided revision, and the slot of its entry.</summary>
    public (Revision? Revision, Slot Since) Latest => _ahead is [.., var last] ? (last.Change.To, last.Slot) : (Active.Current, Active.Since);

    /// <summary>This build's revision for the log.</summary>
    public Revision? Own => Active.Build.For(Latest.Revision);

    /// <summary>The machines whose logged commands this build does not apply, each once.</summary>
    public IEnumerable<(Revision Logged, MachineType? Type)> Changed =>
        _ahead.Select(next => next.Change.To).Prepend(Active.Current).Append(Rescuer).OfType<Revision>().Reverse()
            .SelectMany(Active.Build.ChangedIn).DistinctBy(machine => machine.Logged.Sheet.Machine);

    /// <summary>The revision of the next slot. Commands before a group's first revision belong to that one.</summary>
    public Revision? Needed => Active.Current ?? (_ahead is [var first, ..] ? first.Change.To : null);

    /// <summary>The build that gets furthest from the applied slot.</summary>
    public Revision? Rescuer => FindSwitch()?.Change.To
        ?? _ahead.TakeWhile(next => next.Change.Kind == RevisionChangeKind.Extend).Select(next => next.Change.To).LastOrDefault(Active.Current);

    /// <summary>Whether no switch and no change of members is decided after the applied slot.</summary>
    public bool IsUniform => _ahead.TrueForAll(next => next.Change.Kind == RevisionChangeKind.Extend) && _lastStopSign <= log.Applied;

    private ActiveRevision Active => log.Own.Tables.Revision;

    /// <summary>Notes a decided batch, and returns its change, if any.</summary>
    public RevisionChange? Take(EntryBatch batch)
    {
        _lastStopSign = batch.Kind == EntryKind.StopSign ? batch.Last : _lastStopSign;
        var change = RevisionChange.In(batch);
        if (change is not null)
        {
            _ahead.Add((batch.First, change));
        }

        Sets.Take(batch, change);
        return change;
    }

    /// <summary>For a dry run: acts as if a change were decided at a slot.</summary>
    public void Assume(Slot slot, RevisionChange change) => _ahead.Add((slot, change));

    /// <summary>Whether a switch voids a slot that is being crossed. It stays void in a later replay across it.</summary>
    public bool IsVoid(Slot slot) => _ahead.Exists(one =>
        one.Change.Kind == RevisionChangeKind.Switch && one.Change.Base < slot && slot < one.Slot && one.Slot <= _crossing?.Slot);

    /// <summary>Whether the batch after the applied slot may be applied.</summary>
    public bool Admits(EntryBatch batch)
    {
        if (Sets.IsReading)
        {
            return false;
        }

        if (_ahead.Count == 0)
        {
            return !Active.IsForeign || !SetPiece.IsWork(batch);
        }

        if (_crossing is not null || FindSwitch() is not null)
        {
            return _crossing is not null || CanCross(FindSwitch()!.Value.Change);
        }

        return !SetPiece.IsWork(batch)
            || (Active.Build.Applies(Needed!) && (batch.First < _ahead[0].Slot || IsExtension(_ahead[0].Change)));
    }

    /// <summary>An admitted batch as it is to be applied.</summary>
    public EntryBatch Pass(EntryBatch batch)
    {
        Invariant.Require(Admits(batch), $"{batch} of revision {Needed}, with the build {Active.Build.Own}");
        _crossing ??= _ahead.Count == 0 ? null : FindSwitch();
        return _crossing is var (slot, _) && batch.First < slot && SetPiece.IsWork(batch) ? Rewrite(batch) : batch;
    }

    /// <summary>Follows the applied slot.</summary>
    /// <param name="isRestored">Whether a snapshot has replaced the state.</param>
    public void Follow(bool isRestored = false)
    {
        Sets.Follow(isRestored);
        _crossing = isRestored || _crossing?.Slot <= log.Applied ? null : _crossing;
        while (_crossing is null && _ahead is [var first, ..] && first.Slot <= log.Applied)
        {
            _ahead.RemoveAt(0);
        }
    }

    private bool IsExtension(RevisionChange change) => change.Kind == RevisionChangeKind.Extend && Active.Build.Applies(change.To);

    private bool CanCross(RevisionChange change) =>
        change.Base == log.Applied && Active.Build.Continues(change.To) && Active.Refusal is null;

    /// <summary>The last switch that decides about the next slot.</summary>
    private (Slot Slot, RevisionChange Change)? FindSwitch() =>
        _ahead.FindLastIndex(next => next.Change.Kind != RevisionChangeKind.Extend && next.Change.Base <= log.Applied) is >= 0 and int index
            ? _ahead[index]
            : null;

    private EntryBatch Rewrite(EntryBatch batch)
    {
        bool isVoid = IsVoid(batch.First);
        Revision writer = _ahead.Where(past => past.Slot < batch.First).Select(past => past.Change.To).LastOrDefault(Needed!);
        LogBatch decoded = BatchCodec.DecodeDecided(batch, []);
        CallMigration? calls = MigrationOf(log.Rings.Of(decoded.Header), writer);
        var nothing = LogEntry.RaiseLevel(FeatureLevels.Revisions);
        LogEntry[] entries =
        [
            .. decoded.Entries.Select(entry => WithUsablePlan(entry, writer)).Select(entry => entry.Kind switch
            {
                LogEntryKind.RaiseVersion or LogEntryKind.RaiseLevel or LogEntryKind.RingChange => entry,
                LogEntryKind.SkipSlot or LogEntryKind.SkipUnfinished => entry,
                _ when isVoid => nothing,
                LogEntryKind.Revision or LogEntryKind.StateCheck => nothing,
                _ when calls is not null => calls.TryConvert(entry, out LogEntry converted) ? converted : nothing,
                _ => entry,
            }),
        ];
        return batch with { Payload = BatchCodec.Encode(decoded.Header, entries) };
    }

    private static CallMigration? MigrationOf(AppliedRing? ring, Revision writer) =>
        ring is { IsAway: false } && writer.Find(ring.Contract.Name) is { } logged ? CallMigration.From(logged.Revision.Schema, ring.Type) : null;

    private static bool Keeps(CallMigration calls, TransactionPart part) => part.Steps.All(step =>
        calls.TryConvert(new LogEntry(LogEntryKind.Command, 0, default, 0, default, step.Method, step.Key, step.Arguments), out LogEntry converted)
        && converted.Arguments.Span.SequenceEqual(step.Arguments.Span));

    /// <summary>
    /// Only the first part of a transaction is converted here. The ordered path converts the others on their way, but it runs them later, so a
    /// transaction takes it only if their arguments change.
    /// </summary>
    private LogEntry WithUsablePlan(in LogEntry entry, Revision writer) =>
        entry is { Kind: LogEntryKind.Command, Method: TransactionPart.Tag }
        && SystemCommands.Decode(entry.Arguments.Span) is BeginTransaction { Plan: SingleEntry } begin
        && begin.Parts.Skip(1).Any(part => MigrationOf(log.Rings.OfRing(part.Address.Ring), writer) is { } calls && !Keeps(calls, part))
            ? entry with { Arguments = CommitPlan.Strip(entry.Arguments.Span).ToArray() }
            : entry;
}
