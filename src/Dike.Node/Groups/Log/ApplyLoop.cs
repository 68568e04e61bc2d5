using System.Collections.Immutable;
using Dike.Node.Diagnostics;
using Dike.Node.Groups.Divergence;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Poison;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// Brings decided batches to the <see cref="AppliedLog"/>, as far as they may be applied: not while a mark is being written, not past a slot that
/// kills the process, not under a version that this build lacks, and after an unclean start not before it is on disk. What may not be applied waits
/// here; the replica goes on accepting and voting. Owned by the <see cref="LogCore"/>.
/// </summary>
internal sealed class ApplyLoop(Replica replica, StoredLog log, AppliedLog appliedLog, ApplyGuard guard, DivergenceWatch watch)
{
    private readonly Queue<EntryBatch> _waiting = new();
    private readonly NeededIndexes _indexes = new(appliedLog.Rings);
    private readonly List<ReplicaId> _silent = [];
    private Slot _taken = appliedLog.Applied;
    private Slot _refutedAt;

    // Why the slot in quarantine was undone in this process, or null. Only a new process can run that slot again.
    private GroupHaltedException? _undone;

    public AppliedLog AppliedLog => appliedLog;

    public AppliedRing AppliedRing => appliedLog.Own;

    public StoredLog Log => log;

    public RevisionGate Gate { get; } = new(appliedLog);

    public DivergenceTrace Trace { get; } = new(appliedLog, watch);

    public SkipHold Hold { get; } = new(replica, appliedLog.Own);

    /// <summary>Whether nothing is applied after the current batch, because the node stops.</summary>
    public bool IsFrozen { get; set; }

    /// <summary>Whether it has applied all that this build may.</summary>
    public bool IsAtGate => !Gate.Sets.HasWork && (!_waiting.TryPeek(out EntryBatch? next) || !Gate.Admits(next));

    /// <summary>The last decided slot that is not only for consensus. Another build needs a snapshot that covers it.</summary>
    public Slot LastWork { get; private set; }

    /// <summary>Takes snapshots at the ends of batches; set once, before anything is applied.</summary>
    public IApplySnapshots? Snapshots { get; set; }

    /// <inheritdoc cref="Leadership.HasPassedStart"/>
    public Func<Slot, bool> HasPassedStart { get; set; } = static _ => false;

    /// <summary>Whether an undone slot is expected to be skipped in a moment, so that callers wait here and nobody is alarmed.</summary>
    public bool ExpectsSkip { get; set; }

    /// <summary>Whether everything that was decided is applied.</summary>
    public bool IsCurrent => _waiting.Count == 0 && StalledReason is null;

    /// <summary>The last slot that was decided.</summary>
    public Slot Taken => _taken;

    /// <summary>Why this build applies nothing any more, or null.</summary>
    public string? StalledReason => appliedLog.StalledReason;

    /// <summary>The slot that is not applied because it kills the process, or <see cref="Slot.None"/>.</summary>
    public Slot Quarantined => guard.Quarantined;

    /// <inheritdoc cref="ApplyGuard.IsQuarantineUnfinished"/>
    public bool IsQuarantineUnfinished => guard.IsQuarantineUnfinished;

    /// <inheritdoc cref="ApplyGuard.AccusedSlot"/>
    public Slot Accused => guard.AccusedSlot > appliedLog.Applied ? guard.AccusedSlot : Slot.None;

    /// <summary>Whether nothing is applied that is not on disk.</summary>
    public bool AwaitsDisk => guard.AwaitsDisk;

    /// <summary>Why that slot is not applied, or null.</summary>
    public string? QuarantineReason { get; private set; }

    /// <summary>Whether members differ and nobody knows yet which of them are right: ticks are needed.</summary>
    public bool IsComparing => watch.IsOpen;

    /// <summary>Why this replica serves nobody although it takes part in the group, or null.</summary>
    public string? StoppedReason => StalledReason ?? QuarantineReason;

    /// <summary>The first that happens to a replica in a process.</summary>
    /// <exception cref="GroupHaltedException">It was found to differ from the others before.</exception>
    public void Start()
    {
        watch.Explain = Trace.Explain;
        StopIf(watch.StaysStopped, appliedLog.Applied + 1);
        Hold.FollowLog();
    }

    /// <summary>Whether a slot is in quarantine, or was when the last run ended and is not reached yet.</summary>
    public bool IsQuarantined(Slot slot) => slot != Slot.None && (slot == Quarantined || slot == Accused);

    /// <summary>Takes a decided batch. Apply what waits with <see cref="Advance"/>.</summary>
    public void Take(EntryBatch batch)
    {
        Invariant.Require(batch.First == _taken + 1, $"taken {_taken}, next {batch}");
        _taken = batch.Last;
        if (StalledReason is not null)
        {
            // It resumes in another process, which reads the log again.
            return;
        }

        if (BatchCodec.SkippedSlot(batch) is { } skipped)
        {
            appliedLog.Skipped.Learn(skipped, batch, appliedLog.Applied);

            // Whether this replica has executed the slot or never will: until the skip the replicas rightly differ.
            watch.Ignore(skipped, batch.First);
            Trace.Forget();
        }

        if (Gate.Take(batch) is { Kind: not RevisionChangeKind.Extend } change && change.Base + 1 < batch.First)
        {
            // A replica of the old build may have run what is void or replayed now.
            watch.Ignore(change.Base + 1, new Slot(batch.First.Value - 1));
            Trace.Forget();
        }

        LastWork = SetPiece.IsWork(batch) ? batch.Last : LastWork;
        _waiting.Enqueue(batch);
    }

    /// <summary>Applies what may be applied.</summary>
    /// <exception cref="GroupHaltedException">This replica cannot apply the log any further, or differs from the others.</exception>
    public void Advance(List<AppliedCommand> applied, GroupOutputs outputs)
    {
        while (_waiting.TryPeek(out EntryBatch? batch) && Admits(batch, outputs) && HasIndexes(batch, outputs))
        {
            Slot next = appliedLog.Applied + 1;
            Slot limit = Hold.Limit(guard.Limit(next, appliedLog.Skipped, outputs));
            limit = guard.AwaitsDisk && replica.LastOnDisk < limit ? replica.LastOnDisk : limit;
            FollowQuarantine(batch, outputs);
            if (limit < next || outputs.Defer())
            {
                break;
            }

            GroupTelemetry? telemetry = appliedLog.Rings.Of(batch).Telemetry;
            long? start = telemetry?.BeginApply();
            Apply(batch, limit < batch.Last ? limit : batch.Last, applied, outputs);
            Gate.Follow();
            telemetry?.EndApply(start);
            if (StalledReason is not null)
            {
                // What it cannot follow may be the last entry of the batch: that one is applied, and counts for the next snapshot like any other.
                EndOf(batch, outputs);
                _waiting.Clear();
                break;
            }

            if (appliedLog.Skipped.Overdue is { } overdue)
            {
                throw new GroupHaltedException(
                    overdue.Slot,
                    $"it is skipped by slot {overdue.By}, and this replica has applied it. Restart the node. "
                    + "If the replica halts again, run 'dike snapshot', and then 'dike reseed'.");
            }

            EndOf(batch, outputs);
        }

        if (_waiting.Count == 0)
        {
            guard.Rest(outputs);
        }

        if (appliedLog.Passed.Count > 0)
        {
            CompareCheckpoints(outputs);
        }
    }

    /// <summary>Tries a slot in quarantine again, because an operator knows that something else has killed the process. False if it is not in quarantine.</summary>
    public bool Retry(Slot slot, GroupOutputs outputs)
    {
        bool isQuarantined = slot != Slot.None && slot == Quarantined;
        if (isQuarantined)
        {
            HaltIfUndone(slot);
            guard.Retry(outputs);
        }

        return isQuarantined;
    }

    /// <inheritdoc cref="ApplyGuard.Vouch"/>
    public void Vouch(Slot through, GroupOutputs outputs)
    {
        HaltIfUndone(through);
        guard.Vouch(through, outputs);
    }

    /// <summary>A snapshot stands in the log from now on. Only for a replica that waits for a deploy may it end before what was taken.</summary>
    public void Install(RestoredState state, GroupOutputs outputs)
    {
        Invariant.Require(state.Slot > _taken || !Gate.IsOpen, $"snapshot of {state.Slot}, taken {_taken}");
        while (_waiting.TryPeek(out EntryBatch? batch) && batch.Last <= state.Slot)
        {
            _waiting.Dequeue();
        }

        appliedLog.Restore(state);
        Gate.Follow(isRestored: true);
        _taken = state.Slot > _taken ? state.Slot : _taken;
        guard.Restored(outputs);
        watch.Restored();
        Trace.Forget();
        QuarantineReason = null;
        (_undone, ExpectsSkip) = (null, false);
    }

    /// <summary>This replica has caught up with a leader since it started.</summary>
    public void CaughtUp() => guard.CaughtUp();

    /// <inheritdoc cref="ApplyGuard.Acquit"/>
    public void Acquit() => guard.Acquit();

    /// <summary>A mark is durable.</summary>
    public void MarkDurable(ApplyMark mark) => guard.MarkDurable(mark);

    /// <summary>The group has other members now.</summary>
    public void MembersAre(Member here, ImmutableArray<Member> present) => watch.MembersAre(here.Id, [.. present.Select(member => member.Id)]);

    /// <inheritdoc cref="DivergenceWatch.HasHashOf"/>
    public bool HasHashOf(ReplicaId member, Slot slot) => watch.HasHashOf(member, slot);

    /// <summary>Takes the report of another member.</summary>
    /// <exception cref="GroupHaltedException">It shows that this replica differs from the others.</exception>
    public void Reported(ReplicaId from, HashReport report, GroupOutputs outputs)
    {
        Slot slot = report.Checkpoint.Slot;
        StopIf(watch.Reported(from, report.Checkpoint, outputs.Differences), slot);
        KeepEvidence(slot, outputs);
        if (!watch.IsOther(from))
        {
            return;
        }

        if (!report.IsQuestion)
        {
            // Questions come whenever members meet. The one more try that a quarantined slot gets would be spent right after the start that found it.
            Vouch(slot, outputs);
        }
        else if (watch.At(slot) is { } own)
        {
            // A replica drops its messages while a long hash blocks its shard.
            Trace.Retell(from, outputs);
            outputs.GroupSends.Add((from, new HashReport(own, IsQuestion: false)));
        }
    }

    /// <summary>
    /// Another member has come (back): it may have missed what this replica came to, and this replica what it did. Without that, one that was found to differ would serve
    /// again after a restart until the next checkpoint.
    /// </summary>
    public void PeerChanged(ReplicaId peer, bool isUp, bool hasCome, GroupOutputs outputs)
    {
        if (!isUp)
        {
            watch.Gone(peer);
            Trace.Forget(peer);
        }
        else if (hasCome && watch.IsOther(peer))
        {
            Trace.Retell(peer, outputs);
            outputs.GroupSends.AddRange(watch.Latest.Select(checkpoint => (peer, (GroupMessage)new HashReport(checkpoint, IsQuestion: true))));
        }
    }

    /// <summary>One tick has passed: while members differ and no majority is known, asks who is silent.</summary>
    /// <returns>Whether a state check should be decided, so that all who apply the log speak of one slot.</returns>
    /// <exception cref="GroupHaltedException">The time for that is over.</exception>
    public bool CompareOnTick(Func<ReplicaId, bool> isUp, GroupOutputs outputs)
    {
        _silent.Clear();
        Slot slot = watch.Open;
        StopIf(watch.Tick(isUp, _silent), slot);
        if (_silent.Count > 0 && watch.At(slot) is { } own)
        {
            outputs.GroupSends.AddRange(_silent.Where(watch.IsOther).Select(member => (member, (GroupMessage)new HashReport(own, IsQuestion: true))));
        }

        return _silent.Count > 0;
    }

    /// <summary>A halt drops its turn's messages. Without this report, the majority would not know of the difference and keep no evidence.</summary>
    public void Halted(GroupOutputs outputs)
    {
        if (_refutedAt != Slot.None)
        {
            Trace.Repeat(outputs);
            outputs.GroupSends.AddRange(watch.ReportsOf(_refutedAt));
        }
    }

    private void Apply(EntryBatch batch, Slot through, List<AppliedCommand> applied, GroupOutputs outputs)
    {
        HaltIfUndone(through);
        try
        {
            appliedLog.Apply(Gate.Pass(batch), through, applied, outputs);
        }
        catch (GroupHaltedException halt) when (halt.IsUndone)
        {
            Invariant.Require(halt.Slot == appliedLog.Applied + 1 && !appliedLog.IsBetweenBatches, $"slot {halt.Slot} is undone in {batch}");
            if (!guard.TryQuarantine(halt.Slot, HasPassedStart(appliedLog.Applied), outputs))
            {
                throw;
            }

            (_undone, ExpectsSkip) = (halt, true);
        }
    }

    /// <summary>The slots through this one are to be applied.</summary>
    private void HaltIfUndone(Slot through)
    {
        if (_undone is { } halt && halt.Slot <= through && !appliedLog.Skipped.Contains(halt.Slot))
        {
            throw halt;
        }
    }

    private bool Admits(EntryBatch batch, GroupOutputs outputs)
    {
        if (Gate.Admits(batch))
        {
            return !IsFrozen || !appliedLog.IsBetweenBatches;
        }

        // The wait may be long, and a crash during it must not be held against a command.
        guard.Restored(outputs);
        QuarantineReason = null;
        return false;
    }

    /// <summary>Builds one slice in each turn until the indexes of procedures are complete.</summary>
    private bool HasIndexes(EntryBatch batch, GroupOutputs outputs)
    {
        if (batch.Kind != EntryKind.Commands || Snapshots is null || _indexes.AreBuilt)
        {
            return true;
        }

        if (!outputs.Defer())
        {
            _indexes.BuildSlice();
            Snapshots.AskForTurn(outputs);
        }

        return false;
    }

    private void FollowQuarantine(EntryBatch batch, GroupOutputs outputs)
    {
        if (guard.Quarantined == Slot.None)
        {
            Slot next = appliedLog.Applied + 1;
            if ((QuarantineReason is not null || _undone is not null) && appliedLog.Skipped.IsUnfinished(next))
            {
                outputs.Unfinished = SlotText.Unfinished(appliedLog.Own, batch, next, wasUndone: _undone is not null);
            }

            if (appliedLog.Skipped.Contains(next))
            {
                (_undone, ExpectsSkip) = (null, false);
            }

            QuarantineReason = null;
        }
        else if (QuarantineReason is null && !ExpectsSkip)
        {
            QuarantineReason = SlotText.Quarantine(appliedLog.Own, batch, guard.Quarantined, guard.IsQuarantineUnfinished, _undone is not null);
            outputs.Quarantined = QuarantineReason;
        }
    }

    private void EndOf(EntryBatch batch, GroupOutputs outputs)
    {
        Invariant.Require(_waiting.Peek() == batch && appliedLog.Applied <= batch.Last, $"applied {appliedLog.Applied}, end of {batch}");
        if (appliedLog.Applied == batch.Last)
        {
            Trace.NoteApplied(_waiting.Dequeue());
            if (appliedLog.Schedule.Passed(batch, appliedLog.Schedule.NeedsRecords(batch) ? appliedLog.Own.Tables.ScheduledRecords : 0))
            {
                Snapshots?.Take(outputs);
            }
        }
    }

    private void CompareCheckpoints(GroupOutputs outputs)
    {
        // A replica that reads a long log again passes many; the others keep no more than so many either, but those with a state hash longer.
        int old = appliedLog.Passed.Count - DivergenceWatch.Capacity;
        foreach (Checkpoint checkpoint in appliedLog.Passed.Where((passed, index) => index >= old || passed.StateHash is not null))
        {
            if (watch.Compares(checkpoint.Slot))
            {
                Trace.Tell(checkpoint.Slot, outputs);
                outputs.Checkpoints.Add(checkpoint);
                StopIf(watch.Passed(checkpoint, outputs.Differences), checkpoint.Slot);
                KeepEvidence(checkpoint.Slot, outputs);
            }
        }

        appliedLog.Passed.Clear();
    }

    private void KeepEvidence(Slot compared, GroupOutputs outputs)
    {
        StateEvidence evidence = appliedLog.Own.Evidence;
        if (outputs.Differences.Count > 0)
        {
            HoldEvidence(compared);
        }
        else if (evidence.Pinned != Slot.None && compared >= evidence.Pinned && watch.AllAgreeOnState(compared))
        {
            appliedLog.ForEachEvidence(static each => each.Release());
        }
    }

    private void HoldEvidence(Slot slot) => appliedLog.ForEachEvidence(evidence => evidence.Hold(slot));

    private void StopIf(string? reason, Slot slot)
    {
        if (reason is not null)
        {
            HoldEvidence(slot);
            _refutedAt = watch.IsRefuted ? slot : Slot.None;
            throw new GroupHaltedException(slot, reason) { IsRefuted = watch.IsRefuted, HasDiverged = true };
        }
    }
}
