using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// The slots that an operator or the members have had skipped: their commands count as rejected on every replica. A skip is decided after the
/// slot that it names, so a replica either knew of it before it applied the slot, or has executed the command and must halt. Owned by the
/// <see cref="AppliedRing"/>.
/// </summary>
internal sealed class SkippedSlots
{
    /// <summary>The code of the rejection that the command's caller gets.</summary>
    public const string Code = "skipped";

    /// <summary>The same if no replica could finish the command.</summary>
    public const string UnfinishedCode = "cannot-finish";

    private readonly SortedSet<Slot> _known = [];
    private readonly SortedSet<Slot> _unfinished = [];

    /// <summary>A skip whose slot this replica has executed: what it applied since is not what the others have. The slot, and that of the skip.</summary>
    public (Slot Slot, Slot By)? Overdue { get; private set; }

    public SkippedParts Parts { get; } = new();

    /// <summary>The skipped slots that were applied so, in order: what a snapshot of <paramref name="applied"/> must say, or who restores it would take a skip for one it missed.</summary>
    public IReadOnlyList<Slot> Through(Slot applied) => [.. _known.TakeWhile(slot => slot <= applied)];

    /// <summary>Takes over what a snapshot says. What was learned of slots behind it stays.</summary>
    public void Restore(IReadOnlyList<Slot> skipped, Slot applied)
    {
        Invariant.Require(skipped.All(slot => slot <= applied), $"skipped {skipped.Count}, applied {applied}");
        _known.RemoveWhere(slot => slot <= applied);
        _known.UnionWith(skipped);
        _unfinished.RemoveWhere(slot => slot <= applied);
        Parts.ForgetUndecided();
        Overdue = null;
    }

    public bool Contains(Slot slot) => _known.Contains(slot);

    /// <summary>Whether the members have skipped a slot by themselves. Known only until a snapshot has replaced it.</summary>
    public bool IsUnfinished(Slot slot) => _unfinished.Contains(slot);

    public bool HasAfter(Slot slot) => _known.Max > slot;

    /// <summary>A decided skip was seen ahead of its turn: its slot, if it comes yet, is not executed. The first skip of a slot counts.</summary>
    public void Learn(Slot slot, Slot by, Slot applied, bool isUnfinished = false)
    {
        if (slot > applied && slot < by && _known.Add(slot) && isUnfinished)
        {
            _unfinished.Add(slot);
        }
    }

    /// <summary>The same for the batch of a skip.</summary>
    public void Learn(Slot slot, EntryBatch by, Slot applied) =>
        Learn(slot, by.First, applied, isUnfinished: BatchCodec.OnlyEntryOf(by)[0] == (byte)LogEntryKind.SkipUnfinished);

    /// <summary>A skip is applied. One that names no earlier slot changes nothing.</summary>
    public void Decided(Slot slot, Slot by)
    {
        Invariant.Require(Overdue is null, $"skip of {slot} by {by}, overdue {Overdue}");
        if (slot < by && !_known.Contains(slot))
        {
            Overdue = (slot, by);
        }
    }

    /// <summary>What a skipped command comes to.</summary>
    public CommandOutcome Outcome(Slot slot)
    {
        Invariant.Require(Contains(slot), $"slot {slot} is not skipped");
        (string code, string reason) = IsUnfinished(slot)
            ? (UnfinishedCode, "ran out of memory, crashed or ran without end on every replica, so they have rejected it")
            : (Code, "could not be applied and was skipped by an operator");
        return new(StoredResult.Rejected(slot, code, $"The command at slot {slot} {reason}; the state is as it was before it."), null, null);
    }
}
