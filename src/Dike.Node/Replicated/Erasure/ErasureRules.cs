using System.Buffers.Binary;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>What <see cref="CommandContext.Erase"/> removes besides the state, timers, effects and waits for replies.</summary>
internal static class ErasureRules
{
    /// <summary>Does nothing for a request that only cancels effects.</summary>
    public static void Commit(OutboxItem request, RecordTable table)
    {
        if (!BinaryPrimitives.TryReadUInt64LittleEndian(request.Arguments.Span, out ulong tag))
        {
            return;
        }

        // A message belongs to its receiver, so one that has yet to arrive stays.
        OutboxItem[] letters = [.. table.Outbox.DeadLetters.All.Where(item => item.Key == request.Key && item.Kind != WorkKind.Message)];
        Array.ForEach(letters, table.Outbox.Drop);
        table.Events.Retained.Erase(request.Key);
        table.Erasures[tag] = table.States.Applying.Value;
        EraseResults([tag], table);
        Invariant.Require(table.Outbox.OwnedBy(request.Key).Length == 0, $"an erased key keeps an effect, a wait or a result");
        Invariant.Require(!table.Timers.Of(request.Key).Any(), $"an erased key keeps a timer");
        Invariant.Require(!table.Events.Retained.After(0, request.Key).Any(), $"an erased key keeps an event");
    }

    /// <summary>Takes the values and texts out of the keys' stored results. The results stay, so a repeat does not run again.</summary>
    public static void EraseResults(HashSet<ulong> tags, RecordTable table)
    {
        foreach (Session session in table.Sessions.Sorted())
        {
            session.ReplaceAll(result => IsDue(result) ? result.Erased() : result);
        }

        IdempotencyTable results = table.Sessions.Idempotency;
        foreach (IdempotencyRecord record in tags.Order().SelectMany(results.OwnedBy).Where(record => IsDue(record.Result)).ToArray())
        {
            results.Put(record with { Result = record.Result.Erased() });
        }

        // A key may be used again after its erasure. Only the slot of a plain command tells that its result is newer:
        // a transaction's result may be in another group, or repeat an earlier vote.
        bool IsDue(StoredResult result) => !result.IsDeferred && result.Owners.Where(tags.Contains)
            .Any(tag => tag != result.Owner || result.Slot <= table.Erasures.GetValueOrDefault(tag, long.MaxValue));
    }

    /// <summary>Notes in a new result the keys whose data it may hold.</summary>
    public static void Tag(StoredResult result, in LogEntry entry, SystemCommand? command, string ring)
    {
        if (!result.MayHoldData || Sessionless.Is(entry.CommandId))
        {
            return;
        }

        result.Owner = entry.Method == MachineContract.TransactionTag ? KeyTag.None : KeyTag.Of(ring, entry.Key);
        if (command is BeginTransaction or PreparePart)
        {
            result.Participants = [.. TagsOf(command, ring)];
        }
    }

    private static IEnumerable<ulong> TagsOf(SystemCommand command, string ring) => command is BeginTransaction begin
        ? begin.Parts.SelectMany(part => part.Steps, (part, step) => KeyTag.Of(part.Address.Ring, step.Key))
            .Concat(begin.Parts.Where(part => part.Address.Ring != ring).Select(part => KeyTag.OfRing(part.Address.Ring)))
        : command.OwnSteps.Select(step => KeyTag.Of(ring, step.Key));
}
