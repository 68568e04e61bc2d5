using System.Runtime.CompilerServices;
using Dike.Compatibility;
using Dike.Paxos;
using Dike.Wire;
using Dike.Workflows;

namespace Dike.Node.Replicated;

/// <summary>
/// Makes sure that a workflow hears of it when the group refuses a command that continues it, whatever the cause. The command runs again with its
/// <see cref="CommandRefusals"/>, and the engine then takes back what the workflow did. Needs <see cref="FeatureLevels.HeardRefusals"/>.
/// </summary>
internal static class WorkflowRefusals
{
    private const string NotStarted = "The workflow did not start, because its group has refused that.";

    /// <summary>For so long, the commands of a cancelled workflow wait for the claim of a unique value.</summary>
    private const long CancelPatienceTicks = TimeSpan.TicksPerMinute;

    /// <summary>Whether a command brings a running workflow an outcome, a timer or a cancel.</summary>
    public static bool Continues(string command, MachineType type) => type.HasWorkflow
        && (command is GeneratedCommands.Timer or GeneratedCommands.Discarded or GeneratedCommands.Notify or GeneratedCommands.Cancel
            || command.StartsWith(GeneratedCommands.StepPrefix, StringComparison.Ordinal));

    /// <summary>Whether the group, and not the handler, has refused a command for which a workflow waits.</summary>
    public static bool Concerns(uint method, string key, StoredResult result, bool isByHandler, RecordTable tables)
    {
        if (result.KeepsChanges || !tables.Type.HasWorkflow || tables.Level < FeatureLevels.HeardRefusals
            || isByHandler || tables.Contract.Find(method)?.Name is not { } command)
        {
            return false;
        }

        return command == GeneratedCommands.RunAsChild || (Continues(command, tables.Type) && tables.States.Contains(key));
    }

    /// <summary>Has a refused item run again, or tells the parent whose child it would have started.</summary>
    /// <returns>False if nothing is left to try, so that it becomes a dead letter.</returns>
    public static bool Tell(OutboxItem item, StoredResult result, bool isSkipped, RecordTable tables)
    {
        Invariant.Require(!result.KeepsChanges && item is { Ask: null, Failure: null }, $"item {item.Sequence} was not refused");
        if (HeldOutcomes.ParentOf(item, tables.Contract) is { } parent)
        {
            RejectStart(item.Key, parent, CodeOf(result), tables);
            return true;
        }

        // An operator skips a command that ends processes, so it must not run as it was.
        CommandRefusals refusals = item.Refusals ?? CommandRefusals.None;
        if (!refusals.IsFull && !isSkipped)
        {
            RunAgain(item with { Refusals = refusals.Add(CodeOf(result)) }, tables.Outbox);
            return true;
        }

        if (refusals.Lost is null && HeldOutcomes.CallOf(item, tables.Contract) is not null)
        {
            RunAgain(item with { Refusals = new([], Lost: CodeOf(result)) }, tables.Outbox);
            return true;
        }

        return false;
    }

    /// <summary>Moves a caller's cancel into the inbox if the group has refused its first run, so that it takes effect in any case.</summary>
    public static bool TakesOverCancel(in LogEntry entry, StoredResult result, RecordTable tables, string ring)
    {
        if (!Concerns(entry.Method, entry.Key, result, isByHandler: false, tables)
            || tables.Contract.Find(entry.Method)!.Name != GeneratedCommands.Cancel)
        {
            return false;
        }

        var cancel = new OutboxItem(WorkKind.Received, entry.Key, entry.Method, entry.Arguments.ToArray());
        tables.Outbox.Commit(new(cancel with { PeerRing = ring, PeerKey = entry.Key }, Signature: null));
        return true;
    }

    /// <summary>A cancel waits for the calls under way, so it must bring back their outcomes from among the dead letters.</summary>
    public static void FollowCancel(in LogEntry entry, OutboxItem? message, RecordTable tables)
    {
        string? command = tables.Contract.Find(entry.Method)?.Name;
        if (command is not (GeneratedCommands.Cancel or GeneratedCommands.Notify) || tables.Level < FeatureLevels.HeardRefusals)
        {
            return;
        }

        OutboxTable table = tables.Outbox;
        OutboxItem[] letters = [.. table.DeadLetters.FailedOf(entry.Key)];
        foreach (HeldOutcome awaited in FindAwaitedByCancel(entry.Key, letters, tables))
        {
            OutboxItem letter = table.Remove(awaited.Sequence)!;
            CommandRefusals? lost = letter.Refusals?.Lost is { } code ? new([], code) : null;
            table.Append(OutboxRules.Retried(letter, tables) with { Refusals = lost });
        }

        if (command == GeneratedCommands.Notify && ReadCancelledStep(entry.Arguments.Span) is { } step)
        {
            RejectStarts(step, letters, tables);

            // A notice ends with whether the parent waits. A restore may have left it without this child.
            if (message is { Sender: not null, Arguments.Span: [.., 1] } && !tables.States.Contains(entry.Key))
            {
                WorkflowDiscards.TellParent(message, Signature.MachineOfRing, step, tables);
            }
        }
    }

    /// <summary>An aborted item runs again without end. After a cancel, the abort soon counts as a refusal instead.</summary>
    public static void FollowAbort(OutboxItem item, StoredResult decision, RecordTable tables, long logTime)
    {
        CommandRefusals refusals = item.Refusals ?? CommandRefusals.None;
        if (!tables.Type.HasWorkflow || tables.Level < FeatureLevels.HeardRefusals || decision.Status != CallStatus.Aborted
            || item.Ask is not null || refusals.IsFull || logTime - item.Since < CancelPatienceTicks)
        {
            return;
        }

        bool isCancel = tables.Contract.Find(item.Method)?.Name is GeneratedCommands.Cancel or GeneratedCommands.Notify;
        if (isCancel || FindAwaitedByCancel(item.Key, [item], tables).Length > 0)
        {
            tables.Outbox.Inbox.Replace(item with { Refusals = refusals.Add(CodeOf(decision)) });
        }
    }

    private static string CodeOf(StoredResult result) => result.Code.Length > 0 ? OutboxTable.Shorten(result.Code) : "aborted";

    /// <summary>An item keeps its place in its key's inbox. A timer had none.</summary>
    private static void RunAgain(OutboxItem item, OutboxTable table)
    {
        if (item.Sequence == 0)
        {
            table.Append(item);
        }
        else
        {
            table.PutBack(item);
        }
    }

    private static HeldOutcome[] FindAwaitedByCancel(string key, OutboxItem[] items, RecordTable tables)
    {
        HeldOutcome[] held = [.. items.Select(item => HeldOutcomes.In(item, tables)).OfType<HeldOutcome>()];
        return held.Length > 0 && tables.States.Find(key) is { } machine ? tables.Type.FindAwaitedByCancel(machine, held) : [];
    }

    /// <summary>The arguments of a parent's notice begin with its step and its optional cancel.</summary>
    private static Guid? ReadCancelledStep(ReadOnlySpan<byte> notice)
    {
        int idBytes = Unsafe.SizeOf<Guid>();
        return notice[idBytes] == 1 ? new Guid(notice[..idBytes]) : null;
    }

    /// <summary>Answers a parent that has cancelled a child whose start is a dead letter.</summary>
    private static void RejectStarts(Guid step, OutboxItem[] letters, RecordTable tables)
    {
        foreach (OutboxItem letter in letters)
        {
            if (HeldOutcomes.ParentOf(letter, tables.Contract) is { } parent && parent.Step == step)
            {
                tables.Outbox.Remove(letter.Sequence);
                RejectStart(letter.Key, parent, WorkflowCodes.Cancelled, tables);
            }
        }
    }

    private static void RejectStart(string key, WorkflowParent parent, string code, RecordTable tables)
    {
        CommandRequest answer = tables.Type.AnswerParent(parent, new AskResult(parent.Step, AskOutcome.Rejected, code, NotStarted));
        var signature = Signature.Of(answer.Machine!, answer.Method);
        var message = new OutboxItem(WorkKind.Message, key, answer.Method.Tag, answer.Arguments)
        {
            PeerRing = parent.Address.Ring,
            PeerKey = parent.Address.Key,
            EffectId = parent.Step,
            SignatureId = signature.Id,
        };
        tables.Outbox.Commit(new(message, signature));
    }
}
