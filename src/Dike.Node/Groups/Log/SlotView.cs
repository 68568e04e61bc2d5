using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups.Poison;

/// <summary>What a replica knows of one slot, for an operator who wants something of it.</summary>
/// <param name="IsSkipped">Whether its command counts as rejected already.</param>
/// <param name="IsQuarantined">Whether this replica does not apply it, because its process died of it.</param>
/// <param name="Holds">What it holds, in words; empty if that cannot be told.</param>
/// <param name="Obstacle">Why it cannot be skipped, or null.</param>
internal readonly record struct SlotView(bool IsSkipped, bool IsQuarantined, string Holds, string? Obstacle)
{
    public static SlotView Of(Replica replica, ApplyLoop loop, Slot slot)
    {
        var view = new SlotView(loop.Applier.Skipped.Contains(slot), slot != Slot.None && slot == loop.Quarantined, "", null);
        if (slot < Slot.First || slot > loop.Taken)
        {
            return view with { Obstacle = $"Slot {slot} is not decided; the last one that is, is {loop.Taken}." };
        }

        Slot cut = replica.Snapshot is { } snapshot && snapshot.Slot > loop.Applier.Schedule.LastDue ? snapshot.Slot : loop.Applier.Schedule.LastDue;
        if (slot <= cut)
        {
            // Ordered all the same, the skip would halt every replica that has executed the slot: nothing is left of the time before it.
            return view.IsSkipped ? view with { Holds = "what only a snapshot stands for by now" } : view with
            {
                Obstacle = $"Slot {slot} lies within the snapshot of slot {cut}: it was executed, and that cannot be undone any more. "
                    + "If one node alone cannot apply it, start that node with an empty directory: it gets the state from the others.",
            };
        }

        if (!loop.Log.TryRecall(BatchWith(replica, slot), out EntryBatch batch, out string? fault))
        {
            return view with { Obstacle = $"Slot {slot} cannot be read on this node: {fault}." };
        }

        try
        {
            LogEntry? entry = SlotText.EntryAt(batch, slot);
            string holds = SlotText.Describe(batch, entry, loop.Applier);
            return view with { Holds = holds, Obstacle = SlotText.RunsHandlers(entry) ? null : $"Slot {slot} holds {holds}, no command." };
        }
        catch (InvalidFrameException error)
        {
            return view with { Obstacle = $"Slot {slot} was written by another build: {error.Message}." };
        }
    }

    /// <summary>The decided batch with a slot behind the snapshot. Batches are found by their first slot.</summary>
    public static EntryBatch BatchWith(Replica replica, Slot slot)
    {
        EntryBatch? batch = replica.BatchAt(slot);
        for (Slot first = slot; batch is null; batch = replica.BatchAt(first))
        {
            first = new Slot(first.Value - 1);
            Invariant.Require(first > Slot.None, $"no batch holds the decided slot {slot}");
        }

        return batch;
    }
}
