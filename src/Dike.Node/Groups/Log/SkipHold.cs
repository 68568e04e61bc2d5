using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Poison;

/// <summary>
/// Keeps a replica from applying a slot that may be about to be skipped, because nothing can roll that back. It holds a slot that it has
/// promised to another member, and one whose skip is in its log but not known to be decided. Owned by the <see cref="ApplyLoop"/>.
/// </summary>
internal sealed class SkipHold(Replica replica, AppliedRing applier)
{
    private readonly List<Slot> _slots = [];
    private int _promisedTicks;

    /// <summary>Whether it needs ticks.</summary>
    public bool IsBusy => _slots.Count > 0;

    public void Promise(Slot slot, int ticks)
    {
        Invariant.Require(slot > applier.Applied, $"slot {slot} is promised, applied {applier.Applied}");
        _slots.Remove(slot);
        _slots.Add(slot);
        _promisedTicks = ticks;
    }

    public void Tick()
    {
        if (IsBusy && --_promisedTicks <= 0)
        {
            FollowLog();
        }
    }

    /// <summary>Holds only the slots that the undecided end of the log skips.</summary>
    public void FollowLog()
    {
        _slots.Clear();
        for (EntryBatch? batch = replica.AcceptedAt(replica.Decided + 1); batch is not null; batch = replica.AcceptedAt(batch.Last + 1))
        {
            if (BatchCodec.SkippedSlot(batch) is { } slot && slot < batch.First)
            {
                _slots.Add(slot);
            }
        }
    }

    /// <summary>Lowers the slot through which may be applied.</summary>
    public Slot Limit(Slot through)
    {
        foreach (Slot slot in _slots)
        {
            if (slot <= through && slot > applier.Applied && !applier.Skipped.Contains(slot))
            {
                through = new Slot(slot.Value - 1);
            }
        }

        return through;
    }
}
