using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Dike.Compatibility;
using Dike.Wire;
using Dike.Workflows;

namespace Dike.Node.Replicated;

/// <summary>Reads which step of a workflow an item of the outbox belongs to.</summary>
internal static class HeldOutcomes
{
    /// <summary>An item that stays in an inbox for less time is on its usual way.</summary>
    private const long UsualWaitTicks = 5 * TimeSpan.TicksPerSecond;

    /// <summary>The outcomes among a key's dead letters, the one that is stuck in its inbox, and those of calls that do not get through.</summary>
    public static HeldOutcome[] Of(string key, RecordTable tables, long logTime)
    {
        IEnumerable<OutboxItem> items = tables.Outbox.DeadLetters.FailedOf(key);
        if (tables.Outbox.Peek(key) is { } next && logTime - next.Since >= UsualWaitTicks)
        {
            items = items.Append(next);
        }

        return [.. items.Select(item => In(item, tables)).OfType<HeldOutcome>(), .. OfStuckCalls(key, tables.Outbox)];
    }

    /// <summary>Null unless the item is the outcome of a call, or a workflow's timer.</summary>
    public static HeldOutcome? In(OutboxItem item, RecordTable tables)
    {
        if (item.Kind == WorkKind.FailedTimer && tables.Contract.Find(item.Method)?.Name == GeneratedCommands.Timer)
        {
            return new(item.Sequence, Guid.Empty, BinaryPrimitives.ReadInt32LittleEndian(item.Arguments.Span), ReasonOf(item, tables));
        }

        return CallOf(item, tables.Contract) is { } call ? new(item.Sequence, call, Timer: null, ReasonOf(item, tables)) : null;
    }

    /// <summary>The id of the call whose outcome the item brings to its own key, or null.</summary>
    public static Guid? CallOf(OutboxItem item, MachineContract contract)
    {
        if (item.Kind is WorkKind.Effect or WorkKind.Result)
        {
            return item.IsOrphan ? null : item.EffectId;
        }

        string? received = item.Kind == WorkKind.Received ? contract.Find(item.Method)?.Name : null;
        if (received == GeneratedCommands.Discarded)
        {
            return MemoryMarshal.Read<Guid>(item.Arguments.Span);
        }

        bool isOfChild = received?.StartsWith(GeneratedCommands.ChildStepPrefix, StringComparison.Ordinal) == true;
        return isOfChild ? ReplyLayout.Of(contract, item.Method)?.ReadId(item.Arguments.Span) : null;
    }

    /// <summary>Null unless the item starts a child workflow. The first arguments of that command are the parent's machine and step.</summary>
    public static WorkflowParent? ParentOf(OutboxItem item, MachineContract contract)
    {
        if (item.Sender is not { } sender || contract.Find(item.Method)?.Name != GeneratedCommands.RunAsChild)
        {
            return null;
        }

        var reader = new WireReader(item.Arguments.Span);
        string machine = reader.String(int.MaxValue);
        return new(machine, sender, MemoryMarshal.Read<Guid>(item.Arguments.Span[^reader.Remaining..]), IsWaiting: true);
    }

    private static IEnumerable<HeldOutcome> OfStuckCalls(string key, OutboxTable table)
    {
        if (table.Head.IsPaused)
        {
            foreach (OutboxItem effect in table.OwnedBy(key).Where(item => item is { Kind: WorkKind.Effect, Failure: null }))
            {
                yield return new(effect.Sequence, effect.EffectId, Timer: null, "is late: effects are paused. Run 'dike outbox resume'.");
            }
        }

        foreach ((OutboxItem call, string error) in table.FindFailing?.Invoke(key) ?? [])
        {
            string cause = call.Kind == WorkKind.Effect ? "Dike tries again after this failure:" : "Its call cannot be delivered:";
            yield return new(call.Sequence, call.EffectId, Timer: null, $"is late. {cause} {error}");
        }
    }

    private static string ReasonOf(OutboxItem item, RecordTable tables)
    {
        if (item.Failure is null)
        {
            return "waits for the lock of its key, or for the claim of a unique value. See 'dike status', or cancel the workflow.";
        }

        string cancel = tables.Level >= FeatureLevels.HeardRefusals
            ? "cancel the workflow, also if you have done so before."
            : "cancel the workflow once 'dike status' shows feature level 8.";
        return $"is a dead letter: {item.Failure.TrimEnd('.')}. Fix the cause and run 'dike outbox retry', or {cancel}";
    }
}
