using System.Globalization;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups.Poison;

/// <summary>What a slot of the log holds, and what an operator can do about one that ends processes, in words.</summary>
internal static class SlotText
{
    /// <summary>The entry at a slot of a batch, or null: a batch that speaks to the consensus core has none.</summary>
    /// <exception cref="InvalidFrameException">Another build wrote the batch.</exception>
    public static LogEntry? EntryAt(EntryBatch batch, Slot slot) =>
        batch.Kind == EntryKind.Commands ? BatchCodec.Decode(batch.Payload).Entries[(int)(slot.Value - batch.First.Value)] : null;

    /// <summary>Whether handlers may run for an entry: only such a one can be skipped.</summary>
    public static bool RunsHandlers(LogEntry? entry) => entry switch
    {
        { Kind: LogEntryKind.Command, Method: TransactionPart.Tag } message =>
            SystemCommands.Decode(message.Arguments.Span) is BeginTransaction or PreparePart or Delivery { IsLocal: true },
        _ => entry is { Kind: LogEntryKind.Command or LogEntryKind.FireTimer or LogEntryKind.Receive } || Resumed(entry) is not null,
    };

    /// <summary>For a command its machine, method and key, and its id or that a timer runs it.</summary>
    public static string Describe(EntryBatch batch, LogEntry? entry, AppliedRing applier) =>
        entry is null ? $"the entry of kind {batch.Kind}" : Describe(entry, applier.Rings.Of(batch));

    /// <summary>The same for an entry of a known ring.</summary>
    public static string Describe(LogEntry? entry, AppliedRing applier)
    {
        if (entry is { Kind: LogEntryKind.Command } local && Delivery.IsLocalIn(local)
            && LocalDeliveries.MethodsOf((Delivery)SystemCommands.Decode(local.Arguments.Span), applier).ToArray() is [.., uint method])
        {
            return $"{NameOf(applier.Contract, method, local.Key, default)}, run by a message or an effect";
        }

        if (entry is { Kind: LogEntryKind.Command } command)
        {
            return $"{NameOf(applier.Contract, command.Method, command.Key, command.Arguments)} ({command.CommandId})";
        }

        if (Resumed(entry) is { } since && applier.Transactions.FindWaiter(since) is { } waiter)
        {
            return $"{NameOf(applier.Contract, waiter.Method, waiter.Key, waiter.Arguments)} ({waiter.CommandId}), which has waited for a lock";
        }

        if (entry is { Kind: LogEntryKind.Receive } next && applier.Outbox.Peek(next.Key) is { Method: not AskNote.NoMethod } item)
        {
            return $"{NameOf(applier.Contract, item.Method, item.Key, default)}, run by a message or an effect";
        }

        if (entry is { Kind: LogEntryKind.Leader } own && SystemCommands.Decode(own.Arguments.Span) is SealCommand seal)
        {
            return seal is SealGroup ? "the seal of the partition for a split" : "the reopening of the partition after a cancelled split";
        }

        return entry is { Kind: LogEntryKind.FireTimer } due && applier.Timers.Find(due.Timer) is { } timer
            ? $"{NameOf(applier.Contract, timer.Method, timer.Key, default)}, run by a timer"
            : $"the entry of kind {entry?.Kind}";
    }

    /// <summary>Why a slot is in quarantine, with the commands that end that.</summary>
    public static string Quarantine(AppliedRing applier, EntryBatch batch, Slot slot, bool isUnfinished, bool wasUndone)
    {
        GroupDescription group = applier.Rings.Of(batch).Description;
        string place = string.Create(CultureInfo.InvariantCulture, $"--node {group.Address} {group.Group} {slot}");
        string call = Describe(batch, EntryAt(batch, slot), applier);
        string vote = "If all other members fail at it too, they reject it by themselves, so start any that is down.";
        if (wasUndone)
        {
            return $"Slot {slot} asks for more memory at once than this process has: {call}. {vote} "
                + $"If one is lost for good, remove it with 'dike nodes remove NAME --force --yes', and run 'dike skip {place}'.";
        }

        return $"The process died while it applied slot {slot}: {call}. The slot is not tried again. "
            + (isUnfinished ? $"{vote} If that does not happen: " : "")
            + "Deploy a build that fixes that command, or have the slot skipped, "
            + $"so that it counts as rejected on all replicas: 'dike skip {place}'. "
            + $"If something else has killed the process, have it tried again: 'dike retry {place}'. A replica does so once by itself when another member shows that it has applied it.";
    }

    /// <summary>Names the command that the members have rejected by themselves.</summary>
    public static string Unfinished(AppliedRing applier, EntryBatch batch, Slot slot, bool wasUndone) =>
        $"No replica could finish slot {slot}: {Describe(batch, EntryAt(batch, slot), applier)}. It was rejected with the code "
        + $"'{SkippedSlots.UnfinishedCode}'. Fix its code or its caller, because "
        + (wasUndone ? "it asks for more memory at once than any replica has." : "each such call restarts the nodes.");

    private static Slot? Resumed(LogEntry? entry) =>
        entry is { Kind: LogEntryKind.Leader } own && SystemCommands.Decode(own.Arguments.Span) is ResumeWaiter resume ? new Slot(resume.Slot) : null;

    private static string OtherPartsOf(SystemCommand command) => command is BeginTransaction { Plan: SingleEntry } begin
        ? string.Concat(begin.Parts.Skip(1).Select(part => $", and commands of {part.Address}"))
        : "";

    private static string NameOf(MachineContract machine, uint method, string key, ReadOnlyMemory<byte> arguments) => method != TransactionPart.Tag
        ? $"{machine.Name}.{machine.Find(method)?.Name ?? method.ToString("x8", CultureInfo.InvariantCulture)} on key '{PlainText.Escape(key)}'"
        : SystemCommands.Decode(arguments.Span) is not TransactionMessage and var work ? $"an outbox entry of kind {work.Kind}"
        : SystemCommands.Decode(arguments.Span).OwnSteps is { IsEmpty: false } steps
            ? $"a transaction with {string.Join(", ", steps.Select(step => NameOf(machine, step.Method, step.Key, default)))}"
                + OtherPartsOf(SystemCommands.Decode(arguments.Span))
            : "the decision of a transaction";
}
