using System.Buffers.Binary;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What <see cref="CommandContext.Erase()"/> removes besides the state, timers, effects and waits for replies.</summary>
internal static class ErasureRules
{
    private const int MostNamed = 20;

    /// <summary>Commits a <see cref="WorkKind.Erasure"/>.</summary>
    public static void Commit(OutboxItem request, RecordTable table)
    {
        ulong tag = BinaryPrimitives.ReadUInt64LittleEndian(request.Arguments.Span);

        // A message belongs to its receiver, so one that has yet to arrive stays.
        OutboxItem[] letters = [.. table.Outbox.DeadLetters.All.Where(item => item.Key == request.Key && item.Kind != WorkKind.Message)];
        WarnOfLoss(Array.FindAll(letters, item => IsRejectedBy(request.Key, item)), table);
        Array.ForEach(letters, table.Outbox.Drop);
        table.Events.Retained.Erase(request.Key);

        // The note comes last, because it spares results of later slots. A restored result has its slot from another log.
        table.Erasures.Remove(tag);
        EraseResults([tag], table);
        table.Erasures.Set(tag, table.States.Applying.Value);
        table.Erased?.Invoke(tag);

        // A transaction may have created the key again.
        if (table.Level >= FeatureLevels.ErasedKeys && !table.States.Contains(request.Key))
        {
            table.ErasedKeys.Add(tag, table.Outbox.LogTime);
        }

        Invariant.Require(table.Outbox.OwnedBy(request.Key).Length == 0, $"an erased key keeps an effect, a wait or a result");
        Invariant.Require(!table.Timers.Of(request.Key).Any(), $"an erased key keeps a timer");
        Invariant.Require(!table.Events.Retained.After(0, request.Key).Any(), $"an erased key keeps an event");
    }

    /// <summary>Whether a dead letter is a message or a result that the key has rejected. It may be the only trace of a payment.</summary>
    public static bool IsRejectedBy(string key, OutboxItem letter) => letter.Key == key && letter.Kind is WorkKind.Received or WorkKind.Result;

    /// <summary>Takes the values and texts out of the keys' stored results. The results stay, so a repeat does not run again.</summary>
    public static void EraseResults(HashSet<ulong> tags, RecordTable table)
    {
        table.Sessions.ReplaceResults(result => IsDue(result) ? result.Erased() : result);
        IdempotencyTable results = table.Sessions.Idempotency;

        // Only their ids are collected, because every result may have read the same key.
        UInt128[] due = [.. results.OwnedBy(tags, table.Type.Headroom).Where(record => IsDue(record.Result)).Select(record => record.Id)];
        foreach (IdempotencyRecord record in due.Order().Distinct().Select(id => results.Find(id)!))
        {
            results.Put(record with { Result = record.Result.Erased() });
        }

        // A key may be used again after its erasure. Only the slot of a plain command tells that its result is newer:
        // a transaction's result may be in another group, or repeat an earlier vote.
        bool IsDue(StoredResult result) => !result.IsDeferred && result.Owners.Where(tags.Contains)
            .Any(tag => tag != result.Owner || result.Slot <= (table.Erasures.Find(tag) ?? long.MaxValue));
    }

    /// <summary>Notes in a new result the keys whose data it may hold.</summary>
    public static void Tag(StoredResult result, in LogEntry entry, SystemCommand? command, RecordTable table, string ring)
    {
        if (table.Level < FeatureLevels.Background || !result.MayHoldData || Sessionless.Is(entry.CommandId))
        {
            return;
        }

        // A procedure has named its keys.
        result.Owner = entry.Method == MachineContract.TransactionTag || !result.Participants.IsEmpty ? KeyTag.None : KeyTag.Of(ring, entry.Key);
        if (command is BeginTransaction or PreparePart)
        {
            result.Participants = [.. TagsOf(command, ring)];
        }
    }

    /// <summary>Whether the ring has the dead letter of a procedure. Its arguments may be for any key, so it holds up a purge.</summary>
    public static bool HasProcedureLetter(RecordTable table) =>
        table.Level >= FeatureLevels.ErasureInProcedures && table.Outbox.DeadLetters.All.Any(letter => RunsProcedure(letter, table.Type.Contract));

    private static bool RunsProcedure(OutboxItem letter, MachineContract machine) =>
        letter.Kind is WorkKind.Received or WorkKind.FailedTimer && machine.FindProcedure(letter.Method) is not null;

    private static void WarnOfLoss(OutboxItem[] rejected, RecordTable table)
    {
        if (rejected.Length > 0)
        {
            string names = string.Join(", ", rejected.Take(MostNamed).Select(NameOf));
            string rest = rejected.Length > MostNamed ? FormattableString.Invariant($", and {rejected.Length - MostNamed} more") : "";
            table.ErasureWarnings.Add(
                $"An erasure has deleted dead letters that its key had rejected: {names}{rest}. "
                + "Check whether they need a refund.");
        }

        string NameOf(OutboxItem letter)
        {
            string source = letter.Sender is null ? $"for {letter.EffectId}"
                : letter.PeerKey == letter.Key ? $"from the same key of ring '{letter.PeerRing}'"
                : $"from key '{ErrorText.ShortKey(letter.PeerKey)}' of ring '{letter.PeerRing}'";
            return $"{table.Type.Contract.Find(letter.Method)?.Name} {source}";
        }
    }

    private static IEnumerable<ulong> TagsOf(SystemCommand command, string ring) => command is BeginTransaction begin
        ? begin.Parts.SelectMany(part => part.Steps, (part, step) => KeyTag.Of(part.Address.Ring, step.Key))
            .Concat(begin.Parts.Where(part => part.Address.Ring != ring).Select(part => KeyTag.OfRing(part.Address.Ring)))
        : command.OwnSteps.Select(step => KeyTag.Of(ring, step.Key));
}
