using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups.Poison;

/// <summary>
/// Finds the retries of a transaction's part that reached the log between the crashes. Each has an id of its own, so it would crash the nodes
/// again. They are skipped with entries of their own, which nodes of every release apply alike.
/// </summary>
internal static class LoggedRetries
{
    /// <summary>The later slots, decided or not, that repeat the part at a slot.</summary>
    public static IEnumerable<Slot> Of(Slot skipped, Replica replica, ApplyLoop loop)
    {
        UInt128? print = null;
        List<(Slot Slot, TransactionId Id)> retries = [];
        foreach ((Slot slot, SystemCommand? message) in MessagesFrom(skipped, replica, loop))
        {
            if (slot == skipped && message is PreparePart first)
            {
                print = SkippedParts.PrintOf(first);
            }
            else if (print is null)
            {
                break;
            }
            else if (message is PreparePart part && SkippedParts.PrintOf(part) == print)
            {
                retries.Add((slot, part.Id));
            }
            else if (message is FinishPart { IsCommitted: true } finish)
            {
                // Another leader has survived this one, and other groups have committed it.
                retries.RemoveAll(retry => retry.Id == finish.Id);
            }
        }

        Invariant.Require(retries.TrueForAll(retry => retry.Slot > skipped && retry.Slot <= replica.Last), $"retries of slot {skipped}");
        return retries.Select(retry => retry.Slot);
    }

    private static IEnumerable<(Slot, SystemCommand?)> MessagesFrom(Slot first, Replica replica, ApplyLoop loop)
    {
        AppliedRing? ring = null;
        for (EntryBatch? batch = SlotView.BatchWith(replica, first); batch is not null; batch = replica.AcceptedAt(batch.Last + 1))
        {
            if (batch is not { Kind: EntryKind.Commands, Lost: null } || !loop.Log.TryRecall(batch, out EntryBatch whole, out _))
            {
                continue;
            }

            // In a shared log, the retries are in the ring of the first.
            ring ??= loop.AppliedRing.Rings.Of(whole);
            if (loop.AppliedRing.Rings.Of(whole) != ring)
            {
                continue;
            }

            foreach ((int index, LogEntry entry) in BatchCodec.Decode(whole.Payload).Entries.Index())
            {
                if (batch.First + index >= first)
                {
                    yield return (batch.First + index, MessageOf(entry, ring));
                }
            }
        }
    }

    private static SystemCommand? MessageOf(LogEntry entry, AppliedRing applier)
    {
        if (entry is not ({ Kind: LogEntryKind.Leader } or { Kind: LogEntryKind.Command, Method: TransactionPart.Tag }))
        {
            return null;
        }

        var message = SystemCommands.Decode(entry.Arguments.Span);
        return message is ResumeWaiter resume ? applier.Transactions.FindWaiter(new Slot(resume.Slot))?.Message : message;
    }
}
