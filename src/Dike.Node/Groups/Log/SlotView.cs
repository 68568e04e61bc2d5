using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups.Poison;

/// <summary>What a replica knows of one slot, for an operator who wants something of it.</summary>
/// <param name="IsSkipped">Whether its command counts as rejected already.</param>
/// <param name="IsQuarantined">Whether this replica has stopped at it, or at another slot, because its process died there.</param>
/// <param name="Holds">What it holds, in words; empty if that cannot be told.</param>
/// <param name="Obstacle">Why it cannot be skipped, or null.</param>
internal readonly record struct SlotView(bool IsSkipped, bool IsQuarantined, string Holds, string? Obstacle)
{
    /// <summary>Whether this replica has run its command.</summary>
    public bool IsApplied { get; init; }

    /// <summary>Whether this replica is carrying out an order to skip it.</summary>
    public bool IsPolled { get; init; }

    /// <summary>Why the last such order has failed, or null.</summary>
    public string? Refusal { get; init; }

    public static SlotView Of(Replica replica, ApplyLoop loop, Slot slot)
    {
        var view = new SlotView(loop.AppliedRing.Skipped.Contains(slot), loop.Quarantined != Slot.None, "", null);
        view = view with { IsApplied = !view.IsSkipped && slot <= loop.AppliedRing.Applied };
        if (slot < Slot.First || slot > loop.Taken)
        {
            return view with { Obstacle = $"Slot {slot} is not decided; the last one that is, is {loop.Taken}." };
        }

        if (replica.Snapshot is { Slot: var cut } && slot <= cut)
        {
            return view.IsSkipped ? view with { Holds = "what only a snapshot stands for by now" } : view with
            {
                Obstacle = $"Slot {slot} lies within the snapshot of slot {cut}, so it was applied and cannot be skipped. "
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
            string holds = SlotText.Describe(batch, entry, loop.AppliedRing);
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
