using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Poison;

/// <summary>
/// Finds the command that kills the process. After an unclean start the slots of the recovered log are applied under durable marks: at first many at a time, where the
/// last run died fewer, at last one. A slot at which the process dies twice while it is tried alone is quarantined: not tried again, unless another member shows that it
/// has applied it, once, or an operator says so. Owned by the <see cref="ApplyLoop"/>.
/// </summary>
/// <remarks>
/// Nobody can tell a handler that kills its process from a kill that comes from outside at the same moment. So a death under a range accuses no slot, however few it
/// holds: three deaths in a row, the last two at the very same slot, each within the moment in which it is applied, are what an innocent slot needs to be quarantined.
/// A mark costs a sync, so a healthy replica pays one per 1,024 slots at first and then fewer and fewer, after an unclean start alone. A process that dies for another reason leaves a mark too; the next
/// run then goes slowly through those slots and on. Two groups must not have a mark open at once in one process, or the death of one would be held against the other.
/// <para>The last run may also have died at a slot that it had not written down, and that comes from another member again, with the word that it is decided. Until the replica
/// is past it, what is not on disk is not applied: the next start would have nothing to mark, and the process would die of that slot for ever.</para>
/// </remarks>
internal sealed class ApplyGuard(GroupStart start, Slot recovered)
{
    /// <summary>How many slots a mark covers at first. Twice as many each time, if the last run did not die of any.</summary>
    public const int WideRange = 1_024;

    /// <summary>At most: a death within them is searched for in steps of <see cref="NarrowRange"/>.</summary>
    public const int WidestRange = 16_384;

    public const int NarrowRange = 32;

    /// <summary>How often a slot may be tried alone.</summary>
    public const int MaxAttempts = 2;

    /// <summary>In quarantine: not tried, unless somebody vouches for the slot.</summary>
    private const int Accused = MaxAttempts + 1;

    /// <summary>Tried once more, because another member has survived the slot.</summary>
    public const int Vouched = Accused + 1;

    /// <summary>It has killed the process all the same: only an operator may have it tried again.</summary>
    private const int Convicted = Vouched + 1;

    private readonly bool _isActive = start.IsUnclean || start.Mark.Attempt >= Accused;
    private ApplyMark _mark;
    private int _range = WideRange;
    private bool _isDurable;
    private bool _isAcquitted;

    // The slot that this run has been the first to try, and has quarantined itself.
    private Slot _undone;

    /// <summary>The slot that an earlier run or this one has quarantined, unless another member is known to have survived it.</summary>
    public Slot AccusedSlot => _mark.Attempt == Accused ? _mark.From : start.Mark.Attempt == Accused ? start.Mark.From : Slot.None;

    /// <summary>The slot that is not tried any more, or <see cref="Slot.None"/>.</summary>
    public Slot Quarantined { get; private set; }

    /// <summary>Whether no run of this replica has finished the slot in quarantine, and no other member is known to have.</summary>
    public bool IsQuarantineUnfinished => IsUndone ? _isDurable
        : Quarantined != Slot.None && _mark.Attempt == Accused && Quarantined > start.FinishedThrough;

    private bool IsUndone => Quarantined != Slot.None && Quarantined == _undone;

    /// <summary>Whether a slot must be on this replica's disk before it is applied: the one at which the last run died may still come.</summary>
    public bool AwaitsDisk { get; private set; } = start.IsUnclean;

    /// <summary>Through which slot may be applied now, if <paramref name="next"/> comes next; None while a mark is being written, or if it must not be applied.</summary>
    public Slot Limit(Slot next, SkippedSlots skipped, GroupOutputs outputs)
    {
        if ((!_isActive || next > recovered) && _mark == ApplyMark.None)
        {
            return Unbounded;
        }

        if (skipped.Contains(next))
        {
            // It is not executed, so it needs no mark, and it ends the quarantine.
            Quarantined = Slot.None;
            return next;
        }

        if (next == Quarantined)
        {
            return Slot.None;
        }

        if (_mark.Contains(next))
        {
            return _isDurable ? _mark.To : Slot.None;
        }

        if (next > recovered)
        {
            SetMark(ApplyMark.None, outputs);
            return Unbounded;
        }

        ApplyMark mark = Range(next);

        // The mark of a quarantine is written too, and never cleared while it lasts: the next start, clean or not, must find it, or it would try the slot again.
        Quarantined = mark.Attempt is Accused or Convicted ? next : Slot.None;
        SetMark(mark, outputs);
        return Slot.None;
    }

    /// <summary>Quarantines a slot that this run has tried and undone.</summary>
    /// <param name="slot">The slot.</param>
    /// <param name="isNew">Whether it was decided after this run began.</param>
    /// <param name="outputs">Takes the mark.</param>
    /// <returns>False if an earlier run may have finished it, and while it searches for the cause of an earlier death.</returns>
    public bool TryQuarantine(Slot slot, bool isNew, GroupOutputs outputs)
    {
        if (!(isNew || slot > start.FinishedThrough) || _mark != ApplyMark.None)
        {
            return false;
        }

        Invariant.Require(Quarantined == Slot.None && slot > _undone, $"slot {slot} is undone after {_undone}, quarantined {Quarantined}");
        Quarantined = _undone = slot;
        SetMark(new ApplyMark(slot, slot, Accused), outputs);
        return true;
    }

    /// <summary>Another member has applied everything through a slot and lives. Once per quarantine: what spares others may still kill this process.</summary>
    public void Vouch(Slot through, GroupOutputs outputs)
    {
        if (Quarantined != Slot.None && through >= Quarantined && _mark.Attempt == Accused)
        {
            TryAgain(Vouched, outputs);
        }
    }

    /// <summary>An operator has the slot in quarantine tried again, as if it had never been.</summary>
    public void Retry(GroupOutputs outputs) => TryAgain(1, outputs);

    /// <summary>This build has survived the log in a dry run, so the deaths of the previous one do not count against it.</summary>
    public void Acquit() => _isAcquitted = true;

    /// <summary>Everything that was decided when the last run ended is applied: whatever it died of, this one has survived it.</summary>
    public void CaughtUp() => AwaitsDisk = false;

    /// <summary>A mark is durable. One that was replaced meanwhile allows nothing any more.</summary>
    public void MarkDurable(ApplyMark mark)
    {
        Invariant.Require(mark != ApplyMark.None);
        _isDurable |= mark == _mark;
    }

    /// <summary>
    /// Everything that was decided is applied. The mark is taken back at once, not with the next slot: the process may idle for days, and its end must not be held
    /// against slots that it has long survived.
    /// </summary>
    public void Rest(GroupOutputs outputs)
    {
        if (_mark != ApplyMark.None)
        {
            Invariant.Require(_isDurable && Quarantined == Slot.None, $"mark {_mark}, quarantined {Quarantined}");
            SetMark(ApplyMark.None, outputs);
        }
    }

    /// <summary>The state was replaced by a snapshot: what lies before it is not applied here any more, so neither mark nor quarantine stands.</summary>
    public void Restored(GroupOutputs outputs)
    {
        Quarantined = Slot.None;
        if (_mark != ApplyMark.None)
        {
            SetMark(ApplyMark.None, outputs);
        }
    }

    private void TryAgain(int attempt, GroupOutputs outputs)
    {
        Invariant.Require(!IsUndone, $"slot {Quarantined} would run twice in one process");
        Invariant.Require(_mark.From == Quarantined && _mark.To == Quarantined && attempt is 1 or Vouched, $"mark {_mark}, quarantined {Quarantined}");
        Quarantined = Slot.None;
        _mark = _mark with { Attempt = attempt };
        _isDurable = false;
        outputs.Marks.Add(_mark);
    }

    private static Slot Unbounded => new(long.MaxValue);

    private void SetMark(ApplyMark mark, GroupOutputs outputs)
    {
        Invariant.Require(mark != _mark && (mark == ApplyMark.None || mark.From > _mark.To), $"{mark} after {_mark}");
        _mark = mark;
        _isDurable = false;
        outputs.Marks.Add(mark);
    }

    private ApplyMark Range(Slot next)
    {
        ApplyMark died = _isAcquitted ? ApplyMark.None : start.Mark;
        if (died.Contains(next))
        {
            return died.To.Value - died.From.Value + 1 > NarrowRange
                ? new ApplyMark(next, Earlier(next + (NarrowRange - 1), died.To), 0)
                : new ApplyMark(next, next, AttemptAfter(died.Attempt));
        }

        Slot last = Earlier(next + (_range - 1), recovered);
        _range = died == ApplyMark.None ? Math.Min(2 * _range, WidestRange) : WideRange;
        return new ApplyMark(next, next < died.From ? Earlier(last, new Slot(died.From.Value - 1)) : last, 0);
    }

    private int AttemptAfter(int attempt) => attempt switch
    {
        < Accused => attempt + 1,
        Accused => Accused,

        // Stopped between the mark and the slot: nobody died of it.
        Vouched when !start.IsUnclean => Accused,
        _ => Convicted,
    };

    private static Slot Earlier(Slot one, Slot other) => one < other ? one : other;
}
