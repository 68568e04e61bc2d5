using System.Globalization;
using Dike.Paxos;
using Dike.Transport;

namespace Dike.Node.Groups.Poison;

/// <summary>What a slot of the log holds, and what an operator can do about one that ends processes, in words.</summary>
internal static class SlotText
{
    /// <summary>The entry at a slot of a batch, or null: a batch that speaks to the consensus core has none.</summary>
    /// <exception cref="InvalidFrameException">Another build wrote the batch.</exception>
    public static LogEntry? EntryAt(EntryBatch batch, Slot slot) =>
        batch.Kind == EntryKind.Commands ? BatchCodec.Decode(batch.Payload).Entries[(int)(slot.Value - batch.First.Value)] : null;

    /// <summary>For a command its machine, method and key, and its id or that a timer runs it.</summary>
    public static string Describe(EntryBatch batch, LogEntry? entry, Applier applier)
    {
        if (entry is { Kind: LogEntryKind.Command } command)
        {
            return $"{NameOf(applier.Contract, command.Method)} on key '{command.Key}' ({command.CommandId})";
        }

        return entry is { Kind: LogEntryKind.FireTimer } due && applier.Timers.Find(due.Timer) is { } timer
            ? $"{NameOf(applier.Contract, timer.Method)} on key '{timer.Key}', run by a timer"
            : $"the entry of kind {entry?.Kind.ToString() ?? batch.Kind.ToString()}";
    }

    /// <summary>Why a slot is in quarantine, with the commands that end that.</summary>
    public static string Quarantine(Applier applier, EntryBatch batch, Slot slot)
    {
        string place = string.Create(CultureInfo.InvariantCulture, $"--node {applier.Description.Address} {applier.Description.Group} {slot}");
        return $"The process died more than once while it applied slot {slot}: {Describe(batch, EntryAt(batch, slot), applier)}. The slot is not tried again. "
            + $"Start this node with a build that can apply it, or have the slot skipped, so that it counts as rejected on all replicas: 'dike skip {place}'. "
            + $"If something else has killed the process, have it tried again: 'dike retry {place}'. A replica does so once by itself when another member shows that it has applied it.";
    }

    private static string NameOf(MachineContract machine, uint method) => $"{machine.Name}.{machine.Find(method)?.Name ?? method.ToString("x8", CultureInfo.InvariantCulture)}";
}
