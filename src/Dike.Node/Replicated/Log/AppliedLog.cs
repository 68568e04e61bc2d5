using System.Buffers;
using System.Globalization;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Turns decided batches into state: in slot order, every slot once, without gaps. It owns the rings of a log, applies the entries that are
/// about the log, and hands the others to the <see cref="AppliedRing"/> of their ring.
/// </summary>
internal sealed class AppliedLog : LogProgress
{
    private readonly int _checkpointEvery;
    private readonly LogConfiguration _founding;
    private readonly IHandlerNotes? _notes;
    private readonly CurrentBatch _current;
    private Slot _batchFirst;

    /// <param name="description">The log's own group.</param>
    /// <param name="type">Its machine.</param>
    /// <param name="self">This process, whose delegates it starts.</param>
    /// <param name="checkpointEvery">Every how many slots the replicas compare what the log came to.</param>
    /// <param name="schedule">When snapshots are due.</param>
    /// <param name="founding">The first configuration; unknown to a newcomer that was invited into a later one.</param>
    /// <param name="notes">Told of each handler that runs.</param>
    public AppliedLog(
        GroupDescription description,
        MachineType type,
        Holder self,
        int checkpointEvery = 1_024,
        SnapshotSchedule? schedule = null,
        LogConfiguration founding = default,
        IHandlerNotes? notes = null)
        : base(schedule ?? new SnapshotSchedule(int.MaxValue, long.MaxValue), founding)
    {
        _checkpointEvery = checkpointEvery;
        _founding = founding;
        _notes = notes;
        Rings = new LogRings(this, description, type, self, notes);
        _current = Rings.Batch;
    }

    public LogRings Rings { get; }

    /// <inheritdoc cref="LogRings.Own"/>
    public AppliedRing Own => Rings.Own;

    /// <summary>Told the slot of each entry before it is applied.</summary>
    public Action<Slot>? BeforeEntry { get; set; }

    /// <summary>Why this build applies nothing any more, or null: it lacks the active version of some ring.</summary>
    public string? StalledReason { get; private set; }

    /// <summary>An empty log of the same group, for a dry run. It is the holder of no request.</summary>
    public AppliedLog CreateScratch() => new(Own.Description, Own.Type, self: default, notes: _notes) { InheritedThrough = long.MaxValue };

    /// <summary>Applies one decided batch. What commands came to is added to <paramref name="applied"/>, in slot order.</summary>
    /// <exception cref="GroupHaltedException">This replica cannot apply the log any further.</exception>
    public void Apply(EntryBatch batch, List<AppliedCommand> applied, ApplyOutputs outputs) => Apply(batch, batch.Last, applied, outputs);

    /// <summary>Applies a batch through one of its slots, from its start or further. It ends earlier with a <see cref="StalledReason"/>.</summary>
    /// <exception cref="GroupHaltedException">This replica cannot apply the log any further.</exception>
    public void Apply(EntryBatch batch, Slot through, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        // Applying a slot twice, or leaving one out, is the fault that no later check can repair: the state would be wrong on this replica alone,
        // and every answer from it too. So the position is compared with the log's own numbering, not counted.
        bool isContinued = batch.First == _batchFirst && Applied < batch.Last;
        Invariant.Require(batch.First == Applied + 1 || isContinued, $"applied {Applied}, next {batch}");
        Invariant.Require(through > Applied && through <= batch.Last, $"applied {Applied}, next {batch} through {through}");
        (_batchFirst, BatchEnd) = (batch.First, batch.Last);
        switch (batch.Kind)
        {
            case EntryKind.EpochStart or EntryKind.StopSign:
                // They speak to the consensus core alone.
                Invariant.Require(batch.Count == 1, $"{batch}");
                Chain.Advance(batch.First, 0, (long)batch.Kind);
                if (batch.Kind == EntryKind.StopSign)
                {
                    ApplyStopSign(StopSign.Of(batch), batch.First);
                }

                Pass(batch.First, null);
                break;
            case EntryKind.Commands when SetPiece.IsIn(batch):
                Chain.Advance(batch.First, LogEntryKind.SetPiece, 0);
                Pass(batch.First, null);
                break;
            case EntryKind.Commands:
                ApplyEntries(batch, through, applied, outputs);
                break;
            default:
                throw new GroupHaltedException(batch.First, $"the batch {batch} is of a kind that this build does not know.");
        }

        Invariant.Require(Applied == through || StalledReason is not null, $"applied {Applied}, last of {batch}");
    }

    /// <summary>Replaces everything applied by what a snapshot gave back. Computations of this process go on.</summary>
    public void Restore(RestoredState state)
    {
        Invariant.Require(state.Slot > Applied, $"snapshot of slot {state.Slot}, applied {Applied}");
        (AppliedRing Ring, SessionTable Sessions)[] before = [.. Rings.All.Select(ring => (ring, ring.Sessions))];
        Replace(state.Tables, state.Slot);
        (Applied, LogTime, Configuration) = (state.Slot, state.LogTime, state.Configuration);
        foreach ((AppliedRing ring, RestoredState restored) in Rings.All.Zip(state.Rings.Prepend(state)))
        {
            ring.Version.Restore(restored.Version, state.Slot + 1);
            StalledReason ??= ring.Version.StalledReason;
        }

        Chain.Restore(state.Chain);
        Skipped.Restore(state.Skipped, state.Slot);
        Schedule.Restore(state.BytesSinceDue);
        Array.ForEach(before, one => one.Ring.Sessions.AdoptReplies(one.Sessions));
    }

    /// <inheritdoc cref="UndoPoints.ReleaseLog"/>
    public void ReleaseLog(bool isFinal = false)
    {
        foreach (AppliedRing ring in Rings.All)
        {
            ring.ReleaseUndoPoints(isFinal);
        }
    }

    /// <summary>The hash of a shared log does not tell which ring differs, so all rings keep and release their evidence together.</summary>
    public void ForEachEvidence(Action<StateEvidence> action)
    {
        foreach (AppliedRing ring in Rings.All)
        {
            action(ring.Evidence);
        }
    }

    private void Replace(RecordTable tables, Slot slot)
    {
        Applied = Slot.None;
        _batchFirst = Slot.None;
        BatchEnd = Slot.None;
        LogTime = 0;
        StalledReason = null;
        Chain = new ResultChain();
        Configuration = _founding;
        Schedule.Restore(0);
        Passed.Clear();
        if (Own.Tables != tables)
        {
            Own.Tables.Release();
        }

        Own.Adopt(tables);
        Rings.Replace(tables.Rings, slot);
    }

    private void ApplyStopSign(StopSign sign, Slot slot)
    {
        foreach (AppliedRing ring in Rings.All)
        {
            if (ring.Breaks.Note(slot, Configuration, sign))
            {
                ring.Events.NoteBreak();
            }
        }

        Configuration = new LogConfiguration(sign.Next, sign.Members);
    }

    private void ApplyEntries(EntryBatch batch, Slot through, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        int group = BatchCodec.HostedGroupOf(batch.Payload.Span);
        AppliedRing? ring = group == 0 ? Own : Rings.OfGroup(group);

        // Borrowed: the entries take more memory than the payload that they are read from, and are needed only here.
        LogEntry[] entries = ArrayPool<LogEntry>.Shared.Rent(Math.Min(batch.Count, batch.Payload.Length));
        LogBatch decoded = BatchCodec.DecodeDecided(batch, entries, ring?.States.Live);
        LogTime = Math.Max(LogTime, decoded.Header.LogTime);
        int first = applied.Count;
        try
        {
            if (ring is null or { IsAway: true })
            {
                PassWithoutRing(through);
            }
            else
            {
                ApplyEntries(ring, batch, decoded, through, applied, group == 0 ? outputs : outputs.Of(group));
            }
        }
        finally
        {
            // The log may go on after an entry that was undone.
            for (int index = first; group != 0 && index < applied.Count; index++)
            {
                applied[index] = applied[index].Group == 0 ? applied[index] with { Group = group } : applied[index];
            }

            _current.End();
            Array.Clear(entries, 0, batch.Count);
            ArrayPool<LogEntry>.Shared.Return(entries);
        }
    }

    /// <summary>The ring has left since the batch was proposed. Its callers have no session here any more, and retry where it is now.</summary>
    private void PassWithoutRing(Slot through)
    {
        while (Applied < through)
        {
            Chain.Advance(Applied + 1, LogEntryKind.RingChange, 0);
            Pass(Applied + 1, null);
        }
    }

    private void ApplyEntries(AppliedRing ring, EntryBatch batch, LogBatch decoded, Slot through, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        using CultureScope culture = ring.States.EnterCulture();
        _current.Begin(batch, decoded.Header, ring);
        int entered = 0;
        for (int index = (int)(Applied.Value + 1 - batch.First.Value); Applied < through; index++)
        {
            Slot slot = Applied + 1;
            int version = ring.Version.Of(decoded.Header.MachineVersion, slot);
            if (ring.Version.StalledReason is not null)
            {
                break;
            }

            if (version != entered)
            {
                ring.Enter(batch, decoded.Header, slot, entered = version);
            }

            // Nothing may keep a prepared transaction from setting its timers, so they count from its vote on.
            BatchHeader header = decoded.Header with { MaxTimers = decoded.Header.MaxTimers - ring.Transactions.Timers };
            ApplyEntry(ring, in decoded.Entries.AsSpan()[index], new ApplyContext(header, version, slot, LogTime), applied, outputs);
        }

        StalledReason ??= ring.Version.StalledReason;
    }

    private void ApplyEntry(AppliedRing ring, in LogEntry entry, in ApplyContext at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        // The level may have risen inside the batch.
        using CultureScope culture = ring.States.EnterCulture();
        ring.Reach(at.Slot);
        BeforeEntry?.Invoke(at.Slot);
        if (ring.TryPassSealed(entry, at, applied))
        {
            Pass(at.Slot, null);
            return;
        }

        Invariant.Require(
            ring.Tables.Level < FeatureLevels.InvariantCulture || ReferenceEquals(CultureInfo.CurrentCulture, CultureInfo.InvariantCulture),
            $"slot {at.Slot} runs in the culture of its host");
        UInt128? stateHash = ring.TryApply(entry, at, applied, outputs) ? null : ApplyOwn(entry, at.Slot, outputs);
        ring.TakeWarnings(entry.Holder, outputs);
        _current.TakeWarnings(entry.Holder, outputs);
        Pass(at.Slot, stateHash);
        ring.Trim();
        _current.EndEntry();
    }

    /// <returns>The hash of the state, if the entry asks for it.</returns>
    private UInt128? ApplyOwn(in LogEntry entry, Slot slot, ApplyOutputs outputs)
    {
        switch (entry.Kind)
        {
            case LogEntryKind.StateCheck:
                return ApplyStateCheck(entry.Number, slot, outputs);
            case LogEntryKind.TakeSnapshot:
                Chain.Advance(slot, entry.Kind, entry.BytesSinceDue);
                Schedule.Ask(entry.BytesSinceDue);
                return null;
            case LogEntryKind.RingChange:
                ApplyRingChange(RingChange.Decode(entry.Arguments.Span), slot);
                return null;
            case LogEntryKind.RaiseLevel:
                Chain.Advance(slot, entry.Kind, entry.Level);
                RaiseLevel(entry.Level, slot);
                break;
            case LogEntryKind.Revision:
                outputs.DroppedCalls += Own.Tables.Revision.DroppedCalls;
                ApplyRevision(RevisionChange.Decode(entry.Arguments.Span), slot);
                break;
            case LogEntryKind.SkipSlot or LogEntryKind.SkipUnfinished:
                Chain.Advance(slot, entry.Kind, entry.SkippedSlot);
                Skipped.Decided(new Slot(entry.SkippedSlot), slot);
                Skipped.Parts.Decided(new Slot(entry.SkippedSlot), LogTime);
                break;
            default:
                throw new GroupHaltedException(slot, $"the entry is of kind {entry.Kind}, which this build does not know.");
        }

        foreach (AppliedRing ring in Rings.Hosted)
        {
            SealRules.Spoil(ring.Tables);
            ring.Reached?.Invoke();
        }

        return null;
    }

    private void ApplyRingChange(RingChange change, Slot slot)
    {
        bool isNew = Rings.Apply(change, slot);
        Chain.Advance(slot, LogEntryKind.RingChange, isNew ? 1 : 0);
        StalledReason ??= Rings.Hosted.Select(ring => ring.Version.StalledReason).FirstOrDefault(reason => reason is not null);
        if (isNew && change.Kind == RingChangeKind.Leave)
        {
            // A quiet log would keep the ring's records in its snapshot, and load them at each start.
            Schedule.Ask(0);
        }
    }

    private void RaiseLevel(int level, Slot slot)
    {
        foreach (AppliedRing ring in Rings.All)
        {
            ring.Reach(slot);
            ring.Tables.RaiseLevel(level);
        }
    }

    private UInt128 ApplyStateCheck(ulong id, Slot slot, ApplyOutputs outputs)
    {
        Chain.Advance(slot, LogEntryKind.StateCheck, (long)id);
        List<(int Group, uint Hash)> rings = [];
        UInt128 hash = RecordKinds.Hash(Own.Tables, LogTime, (group, own) => rings.Add((group, (uint)own)));
        Trail.States = (slot, Rings.IsShared ? [.. rings] : [(0, (uint)hash)]);
        var check = new StateCheckResult(id, slot.Value, hash.ToString("x32", CultureInfo.InvariantCulture));
        Checks.Add(check);
        if (!Own.Evidence.IsHeld)
        {
            ForEachEvidence(evidence => evidence.Pin(slot));
        }

        outputs.StateChecks.Add(check);
        return hash;
    }

    private void ApplyRevision(RevisionChange change, Slot slot)
    {
        Chain.Advance(slot, LogEntryKind.Revision, unchecked((long)change.To.Id));
        Own.Tables.RaiseLevel(FeatureLevels.Revisions);
        Own.Tables.Revision.Apply(change, slot);
        Rings.FollowRevision();
        if (Rings.All.Any(ring => ring.Version.Number > 0))
        {
            // Other builds cannot apply the log before this entry.
            Schedule.Ask(0);
        }
    }

    private void Pass(Slot slot, UInt128? stateHash)
    {
        Invariant.Require(slot == Applied + 1, $"applied {Applied}, passed {slot}");
        Applied = slot;
        Trail.Pass(slot, Chain.Value);
        if (stateHash is not null || slot.Value % _checkpointEvery == 0)
        {
            Passed.Add(new Checkpoint(slot, Chain.Value, stateHash));
        }
    }
}
