using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Applies a <see cref="LogEntryKind.Receive"/> entry. A refused item becomes a dead letter, because no caller hears of it.</summary>
internal static class InboxRunner
{
    private const string KeyDeleted =
        "key-deleted: The key was deleted before this result could run, so no retry can run it. Act on it yourself, and discard the dead letter.";

    public static void Receive(in LogEntry entry, in SystemContext context)
    {
        AppliedRing applier = context.AppliedRing;
        OutboxTable table = applier.Outbox;
        ExpiryRunner.Expire(entry.Key, entry.Holder, context);
        if (applier.IsClosed || applier.Transactions.IsLocked(entry.Key) || table.Take(entry.Key) is not { } item
            || SetsAsideOrphan(item, entry.Holder, context) || SetsAside(item, applier))
        {
            applier.Chain.Advance(context.At.Slot, entry.Kind, 0);
            return;
        }

        Begin(item, applier);
        applier.Log.Trail.NoteHeld(context.At.Slot, item.Method, item.Key);
        StoredResult result = applier.Commands.Execute(item, entry.Holder, context);
        if (LocalCommits.KeepsItem(result))
        {
            table.Cause = default;
            table.PutBack(item);
            LocalCommits.Attach(item.Key, item.Sequence, applier.Transactions);
            return;
        }

        End(item, result, applier.Holds(entry.Holder), context);
    }

    /// <summary>What the item's command leaves from now on continues its chain.</summary>
    public static void Begin(OutboxItem item, AppliedRing applier)
    {
        if (item.Kind == WorkKind.Received && applier.Tables.Level >= FeatureLevels.Background)
        {
            applier.Outbox.Cause = (item, applier.Description.Ring);
        }
    }

    /// <summary>Tells the item's asker of its result, or its workflow of a refusal. Otherwise it makes a dead letter of a refused one.</summary>
    public static void End(OutboxItem item, StoredResult result, bool isHolder, in SystemContext context)
    {
        AppliedRing applier = context.AppliedRing;
        OutboxTable table = applier.Outbox;
        table.Cause = default;
        if (item.Ask is not null)
        {
            ReplierRules.Answer(item, result, applier.Tables);
        }
        else if (WorkflowRefusals.Concerns(item.Method, item.Key, result, context.IsRejectedByHandler, applier.Tables)
            && WorkflowRefusals.Tell(item, result, applier.Skipped.Contains(context.At.Slot), applier.Tables))
        {
            return;
        }
        else if (!result.KeepsChanges)
        {
            string reason = $"{result.Status}: {result.Code}: {result.LocalMessage ?? result.Message}".TrimEnd(' ', ':');
            table.AddDeadLetter(item, ProcedureErasures.TextOfLetter(reason, result, item, applier));
            Report(item, reason, isHolder, context);
        }
    }

    /// <summary>A result must not reach a state that did not start its effect. It may be the only trace of a payment, so it stays.</summary>
    private static bool SetsAsideOrphan(OutboxItem item, Holder holder, in SystemContext context)
    {
        AppliedRing applier = context.AppliedRing;
        if (item.IsOrphan && applier.Tables.Level >= FeatureLevels.OwedWork)
        {
            applier.Outbox.AddDeadLetter(item, KeyDeleted);
            Report(item, KeyDeleted, applier.Holds(holder), context);
        }

        return item.IsOrphan;
    }

    private static void Report(OutboxItem letter, string reason, bool isHolder, in SystemContext context)
    {
        if (isHolder)
        {
            MachineContract machine = context.AppliedRing.Contract;
            context.Outputs.FailedWork.Add(new($"{machine.Name}.{machine.Find(letter.Method)?.Name}", letter.Key, reason));
        }
    }

    /// <summary>Makes a dead letter of an item that must not run, or tells its asker.</summary>
    private static bool SetsAside(OutboxItem item, AppliedRing applier)
    {
        OutboxTable table = applier.Outbox;
        if (item is { Ask: not null, Method: AskNote.NoMethod })
        {
            ReplierRules.Refuse(item, "A deploy has removed it.", applier.Tables);
            return true;
        }

        // Below the level KeptTimers, a failed timer holds up no deploy, so its command may be gone.
        if (item.Kind == WorkKind.FailedTimer && (applier.Contract.Find(item.Method) is not { IsEffect: false, IsQuery: false }
            || applier.Contract.Check(item.Method, item.Arguments.Span) == Fit.No))
        {
            table.AddDeadLetter(item, "This build has no such command.");
            return true;
        }

        if (item is not { Kind: WorkKind.Received, Chain: { } chain } || chain.Mark != MessageChain.MarkOf(applier.Description.Ring, item.Method))
        {
            return false;
        }

        if (chain.Started <= table.Head.LoopsStoppedAt)
        {
            const string Stopped = "An operator has stopped its loop.";
            if (item.Ask is null)
            {
                table.Append(item with { Failure = Stopped, Chain = chain with { HasLooped = true } });
            }
            else
            {
                ReplierRules.Refuse(item, Stopped, applier.Tables);
            }

            return true;
        }

        // Short chains come and go all the time, and must not hide a long one.
        if (chain.Hops >= MessageChain.SuspectHops || table.LastLoop?.Chain!.Hops is not >= MessageChain.SuspectHops
            || item.Since - table.LastLoop.Since > MessageChain.SuspectTicks)
        {
            table.LastLoop = item;
        }

        return false;
    }
}
