using System.Runtime.InteropServices;
using Dike.Node.Groups.Versions;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Makes batches of what a turn gathered and gives them to the replica. Owns the log time of what it proposes, which never goes back. Called by the
/// <see cref="LogCore"/> at the end of a turn. A command that was handed to the replica has a slot and is never answered as not applied any more.
/// </summary>
/// <remarks>A hosted ring's has a <c>host</c>: that of the log's own group, which proposes the entries about the log.</remarks>
internal sealed class Proposer(
    Replica replica, PendingCommands commands, AppliedRing applier, VersionPlan versions, Holder self, GroupOptions options, Proposer? host = null)
{
    private readonly List<LogEntry> _entries = [];
    private readonly List<PendingCommand> _batch = [];
    private readonly List<ulong> _stateChecks = [];
    private readonly List<Unproposed> _unproposed = [];
    private readonly ReachedTerms _terms = new(applier, options);
    private int _batchBytes;
    private long _logTime;
    private bool _wantsSnapshot;
    private Slot _proposedThrough;

    public AppliedRing AppliedRing => applier;

    public PendingCommands Commands => commands;

    public VersionPlan Versions => versions;

    /// <summary>Whether all entries of its ring are applied. Only a leader can tell that in a shared log, whose other rings go on.</summary>
    public bool HasAllApplied => host is null
        ? replica.Last == applier.Applied
        : replica.IsLeader && Revisions.KnowsRevision() && !IsUnderWay(_proposedThrough);

    /// <summary>This process.</summary>
    public Holder Self => self;

    /// <summary>The slot to skip, now or as soon as this replica leads.</summary>
    public Slot? Skip { get; set; }

    public LogEntryKind SkipKind { get; set; } = LogEntryKind.SkipSlot;

    /// <summary>The slots to skip together with one. Only a leader asks, because its election may lengthen its log.</summary>
    public Func<Slot, IEnumerable<Slot>> RetriesOf { get; set; } = static _ => [];

    /// <summary>Set once, by the <see cref="RingCore"/>.</summary>
    public LeaderJob[] Jobs { get; set; } = [];

    /// <summary>The pace of the copy that this replica makes for a deploy or a split, or null.</summary>
    public Func<CopyPace?> FindPace { get; set; } = static () => null;

    /// <summary>How many entries may be proposed now, so that a copy can catch up.</summary>
    public int Allowance => replica.IsLeader && FindPace() is { } pace ? pace.Allowance : int.MaxValue;

    public GroupClock Clock { get; } = host?.Clock ?? new(replica, applier);

    /// <summary>Whether this leader has proposed a version that is not applied yet, as it does before a group's first command.</summary>
    public bool IsRaisingVersion => versions.IsUnderWay(applier.Applied);

    /// <summary>Whether timers and received messages stay in their tables, because the group is draining for a split.</summary>
    public bool HoldsWork { get; set; }

    public RevisionPlan Revisions { get; } = new(replica, applier, options, host?.Revisions);

    /// <summary>Hashes the state behind the commands that are gathered so far in this turn and those that come in the rest of it.</summary>
    public void AddStateCheck(ulong checkId) => _stateChecks.Add(checkId);

    /// <summary>Has a snapshot due on all replicas, if this one leads: who does not must wait for the leader.</summary>
    public void AddSnapshot() => _wantsSnapshot = replica.IsLeader;

    /// <inheritdoc cref="LeaderJob.IsDue"/>
    public bool HasDueWork(in Moment now)
    {
        foreach (LeaderJob job in Jobs)
        {
            if (job.IsDue(now))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The log time of what is proposed now.</summary>
    public long LogTimeAt(in Moment now) => Math.Max(_logTime, Clock.TimeAt(now));

    /// <summary>Adds an entry to the open batch, for <see cref="LeaderJob.AddDue"/>.</summary>
    /// <returns>The slot that it is going to get.</returns>
    public Slot AddDue(in LogEntry entry, in Moment now, GroupOutputs outputs)
    {
        // Under the rules of an idle group's old level, a timer or a received message could delete signals and dead letters.
        RaiseLevel(hasWork: true, now, outputs);
        Add(entry, null, now, outputs);
        return replica.Last + _entries.Count;
    }

    /// <summary>Whether the tables may not show the effect of a proposed slot yet. A proposal that was lost leaves the log shorter.</summary>
    public bool IsUnderWay(Slot proposed) => proposed > applier.Applied && replica.Last > applier.Applied;

    /// <summary>Proposes everything that was gathered.</summary>
    /// <param name="now">The time.</param>
    /// <param name="outputs">What is to be done.</param>
    /// <param name="runsTimers">Whether timers that are due may run: like commands of callers, they must not fill a disk that has no space.</param>
    /// <returns>What got no slot. It waits until the caller has answered and removed it. Valid until the next call.</returns>
    public IReadOnlyList<Unproposed> Propose(Moment now, GroupOutputs outputs, bool runsTimers)
    {
        _unproposed.Clear();
        PendingCommand[] gathered = commands.TakeGathered(Allowance);
        if (replica.IsLeader)
        {
            Extend(gathered, isRestore: false, now, outputs);
            RaiseVersion(gathered.Length > 0, now, outputs);
            RaiseLevel(gathered.Length > 0 || (runsTimers && HasDueWork(now)), now, outputs);
            ProposeSkips(now, outputs);
            if (runsTimers)
            {
                AddDueEntries(now, outputs);
            }
        }

        foreach (PendingCommand pending in gathered)
        {
            bool isExpired = pending.DeadlineMs <= now.MonotonicMs;
            if (isExpired || !replica.IsLeader)
            {
                _unproposed.Add(new Unproposed(pending, isExpired));
            }
            else
            {
                Delivery? local = HoldsWork ? null : LocalDeliveries.Plan(pending.Command, applier);
                ReadOnlyMemory<byte> arguments = local?.Encode() ?? pending.Plan?.Before(pending.Call.Arguments.Span) ?? pending.Call.Arguments;
                Add(LogEntry.Command(pending.Call, self) with { Stamp = pending.Stamp, Arguments = arguments }, pending, now, outputs);
                AddFollowUps(local ?? pending.Command, now, outputs);
            }
        }

        foreach (ulong checkId in _stateChecks)
        {
            Add(LogEntry.StateCheck(checkId), null, now, outputs);
        }

        _stateChecks.Clear();
        if (_wantsSnapshot)
        {
            _wantsSnapshot = false;
            Add(LogEntry.TakeSnapshot(applier.Log.Schedule.BytesSince), null, now, outputs);
        }

        CloseBatch(now, outputs);
        return _unproposed;
    }

    /// <summary>Takes the place of <see cref="Propose"/> while this leader must log no command.</summary>
    /// <param name="keeps">Whether what was gathered waits for a later turn. Otherwise it is returned.</param>
    /// <param name="now">The time.</param>
    /// <param name="outputs">What is to be done.</param>
    public IReadOnlyList<Unproposed> Withhold(bool keeps, Moment now, GroupOutputs outputs)
    {
        ProposeSkips(now, outputs);
        return keeps ? [] : [.. commands.TakeGathered().Select(pending => new Unproposed(pending, IsExpired: false))];
    }

    /// <returns>Whether it got a slot.</returns>
    public bool ProposeRevision(RevisionChange change, Moment now, GroupOutputs outputs)
    {
        bool hasSlot = ProposeAlone(change.ToEntry(), now, outputs);
        if (hasSlot)
        {
            Revisions.Proposed(change);
        }

        return hasSlot;
    }

    /// <summary>Proposes an entry in a batch of its own, where replicas find it without applying the log.</summary>
    /// <returns>Whether it got a slot.</returns>
    public bool ProposeAlone(in LogEntry entry, Moment now, GroupOutputs outputs)
    {
        Invariant.Require(replica.IsLeader && _entries.Count == 0, $"{_entries.Count} entries come before one of kind {entry.Kind}");
        Slot last = replica.Last;
        Add(entry, null, now, outputs);
        CloseBatch(now, outputs);
        return replica.Last > last;
    }

    /// <summary>Proposes a job's entries, after those that are due.</summary>
    public void ProposeOwn(List<LogEntry> entries, Moment now, GroupOutputs outputs)
    {
        Invariant.Require(replica.IsLeader && _entries.Count == 0, $"{_entries.Count} entries of the turn are left");
        AddDueEntries(now, outputs);
        foreach (LogEntry entry in entries)
        {
            Add(entry, null, now, outputs);
        }

        CloseBatch(now, outputs);
    }

    /// <summary>Proposes a step of a restore if it is the next one. The client repeats it until it sees the effect.</summary>
    public void ProposeRestore(RestoreStep step, Moment now, GroupOutputs outputs)
    {
        // One load at a time, or repeats would pile up in the log of a slow group.
        if (!applier.IsAway && RestoreRules.Accepts(step, applier.Tables) && (step.Action != BackupAction.Load || HasAllApplied))
        {
            // Time must not go back for the restored state, even if this cluster's clock is earlier.
            _logTime = Math.Max(_logTime, step.Summary?.LogTime ?? 0);
            Extend([], isRestore: true, now, outputs);
            RaiseVersion(hasCommands: true, now, outputs);
            RaiseLevel(hasWork: true, now, outputs);
            bool hasConsumers = applier.Events.Slowest is not null || !options.FeedOf(applier.Contract.Name).Consumers.IsEmpty;
            if (step.Action == BackupAction.Open && (hasConsumers || !applier.Type.Effects.IsEmpty))
            {
                // A trial restore must not send mail.
                Add(LogEntry.OfLeader(new OrderMessage(new OutboxOrder(OutboxAction.Pause)), self), null, now, outputs);
            }

            Add(LogEntry.Restore(step.Encode()), null, now, outputs);
            CloseBatch(now, outputs);
        }
    }

    private void Extend(PendingCommand[] gathered, bool isRestore, Moment now, GroupOutputs outputs)
    {
        int version = versions.Next(applier.Version.Number, applier.Applied, gathered.Length > 0) ?? applier.Version.Number;
        if (Revisions.Next(gathered, version, isRestore) is { } change)
        {
            Revisions.YieldToMajority(outputs.Paxos);
            (host ?? this).ProposeRevision(change, now, outputs);
        }
    }

    /// <summary>In front of the commands of this turn, so that those of a group's first batch are applied under a version already.</summary>
    private void RaiseVersion(bool hasCommands, Moment now, GroupOutputs outputs)
    {
        int active = applier.Version.Number;
        if (!replica.IsTransferring && versions.Next(active, applier.Applied, hasCommands) is { } version)
        {
            Add(LogEntry.RaiseVersion(active, version), null, now, outputs);
            versions.Proposed(replica.Last + 1);
        }
    }

    /// <summary>In front of every batch until it is applied, because a proposal may be lost. An idle group is not woken for it.</summary>
    private void RaiseLevel(bool hasWork, Moment now, GroupOutputs outputs)
    {
        // A revision's entry raises the level only part of the way. A message that needs more would fail, and a result could not be erased.
        if (hasWork && options.ClusterLevel() is >= FeatureLevels.Records and int level && level > applier.Tables.Level
            && (!Revisions.IsExtending || level > FeatureLevels.Revisions)
            && !_entries.Exists(static entry => entry.Kind == LogEntryKind.RaiseLevel))
        {
            Add(LogEntry.RaiseLevel(level), null, now, outputs);
        }
    }

    private void ProposeSkips(Moment now, GroupOutputs outputs)
    {
        if (Skip is not { } skipped)
        {
            return;
        }

        // Retries come first, so that a replica knows of them before it leaves its quarantine.
        foreach (Slot slot in RetriesOf(skipped).Append(skipped))
        {
            // Alone in its batch: see BatchCodec.SkippedSlot.
            CloseBatch(now, outputs);
            Add(LogEntry.Skip(slot.Value, SkipKind), null, now, outputs);
            CloseBatch(now, outputs);
        }

        Skip = null;
    }

    private void AddFollowUps(SystemCommand? command, Moment now, GroupOutputs outputs)
    {
        if (command is not null && !HoldsWork)
        {
            foreach (LogEntry entry in command.FollowUps(self))
            {
                Add(entry, null, now, outputs);
            }
        }
    }

    private void AddDueEntries(Moment now, GroupOutputs outputs)
    {
        if (HoldsWork)
        {
            return;
        }

        foreach (LeaderJob job in Jobs)
        {
            job.AddDue(now, outputs);
        }
    }

    private void Add(in LogEntry entry, PendingCommand? pending, Moment now, GroupOutputs outputs)
    {
        int size = BatchCodec.SizeOf(entry);
        if (_entries.Count > 0)
        {
            _batchBytes += _terms.Add(entry, pending);
            if (_batchBytes + size > options.MaxBatchBytes)
            {
                CloseBatch(now, outputs);
            }
        }

        if (_entries.Count == 0)
        {
            _terms.Clear();
            _terms.Add(entry, pending);
            _batchBytes = BatchCodec.HeaderBytes + BatchCodec.Format3Bytes
                + BatchCodec.SizeOf(options.SettingsOf(applier.Contract.Name), applier.Type.LimitedIndexes, DescribeHosting());
        }

        _entries.Add(entry);
        _batchBytes += size;
        if (pending is not null)
        {
            _batch.Add(pending);
        }
    }

    /// <summary>The secret is drawn apart from the seed, because random numbers and the ids of events give the seed away.</summary>
    private BatchHeader DrawHeader()
    {
        ulong seed = (ulong)options.NextSecret();
        int level = Math.Max(applier.Tables.Level, options.ClusterLevel());
        bool hasSecret = level >= FeatureLevels.KeyedIds;
        return new BatchHeader(versions.Named(applier.Version.Number), _logTime, seed, options.SessionExpiry.Ticks, options.MaxTimers)
        {
            Secret = hasSecret ? new IdSecret(options.NextSecret()) : null,
            GuardsErasures = hasSecret,
            Settings = hasSecret ? options.SettingsOf(applier.Contract.Name) : null,
            Indexes = level >= FeatureLevels.LimitedIndexes ? applier.Type.LimitedIndexes : null,
            Hosted = DescribeHosting(),
        };
    }

    private HostedBatch? DescribeHosting() => applier.Ring is { } ring ? _terms.Describe(ring) : null;

    private void CloseBatch(Moment now, GroupOutputs outputs)
    {
        if (_entries.Count == 0)
        {
            return;
        }

        long previous = Math.Max(_logTime, applier.LogTime);
        _logTime = LogTimeAt(now);
        Invariant.Require(_logTime >= previous, $"{_logTime} after {previous}");
        byte[] payload = BatchCodec.Encode(DrawHeader(), CollectionsMarshal.AsSpan(_entries));
        Slot first = replica.Propose(_entries.Count, EntryKind.Commands, payload, outputs.Paxos);
        foreach (PendingCommand pending in _batch)
        {
            if (first == Slot.None)
            {
                _unproposed.Add(new Unproposed(pending, IsExpired: false));
            }
            else
            {
                pending.HasSlot = true;
            }
        }

        if (first != Slot.None)
        {
            applier.Log.InheritedThrough = Math.Min(applier.Log.InheritedThrough, first.Value - 1);
            _proposedThrough = replica.Last;
            FindPace()?.Spend(_entries.Count);
        }

        _entries.Clear();
        _batch.Clear();
    }
}
