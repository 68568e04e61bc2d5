using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Prepares and decides the transactions that are a <see cref="LocalCommit"/>.</summary>
internal static class LocalCommits
{
    /// <returns>What the entry comes to for now.</returns>
    public static StoredResult Prepare(in LogEntry entry, StoredResult result, PreparedWrites effects, in ApplyContext at, AppliedRing applier)
    {
        if (applier.Tables.Level < FeatureLevels.UniqueRules)
        {
            return UniqueResults.TooEarly(at.Slot);
        }

        if (applier.Transactions.IsFull)
        {
            return UniqueResults.Pending(at.Slot, $"group {applier.Description.Group} has as many prepared transactions as it may");
        }

        Invariant.Require(result.KeepsChanges && !effects.Changes.IsEmpty, $"a command with the result {result.Status} is prepared");
        var id = new TransactionId(applier.Description.Group.Value, at.LogTime, at.Slot.Value);
        var address = new GroupAddress(applier.Description.Ring, applier.Contract.Name, entry.Key);
        applier.Transactions.Add(new PreparedTransaction(id, at.Slot, entry.CommandId, address, [], effects) { Local = new LocalCommit(result) });
        return StoredResult.Waiting(at.Slot);
    }

    /// <summary>Whether a message or timer has to stay in its inbox: it is prepared, or there was no room for that.</summary>
    public static bool KeepsItem(StoredResult result) => result.Status == CallStatus.Waiting || UniqueResults.IsPending(result);

    /// <summary>Notes which item of the inbox the key's prepared command runs. Does nothing if there was no room to prepare it.</summary>
    public static void Attach(string key, long item, TransactionTable table)
    {
        if (table.HolderOf(key) is { } prepared)
        {
            Invariant.Require(prepared.Local is { Item: 0 }, $"the transaction {prepared.Id} runs no item, or two");
            table.Remove(prepared);
            table.Add(prepared with { Local = prepared.Local! with { Item = item } });
        }
    }

    /// <summary>Ends a transaction that has left the table.</summary>
    public static void Decide(PreparedTransaction transaction, StoredResult decision, in SystemContext context)
    {
        AppliedRing applier = context.AppliedRing;
        (StoredResult ready, long sequence) = transaction.Local!;
        OutboxItem? item = applier.Outbox.Inbox.Find(sequence);
        bool commits = decision.Status == CallStatus.Done;

        // A reply would be sent in this build's layout, so an item that another build has run runs again.
        if (item is not null && (decision.Status == CallStatus.Aborted || transaction.Layout != 0))
        {
            applier.TransactionRunner.Abort(transaction.Effects!);
            WorkflowRefusals.FollowAbort(item, decision, applier.Tables, context.At.LogTime);
            return;
        }

        // A ticket is named by the slot at which its command ran.
        StoredResult end = commits ? ready : decision;
        StoredResult result = end with { Slot = end.IsDeferred ? end.Slot : context.At.Slot.Value };
        result.ValueLayout = transaction.Layout;
        if (item is not null)
        {
            applier.Outbox.Drop(item);
            InboxRunner.Begin(item, applier);
        }

        if (commits)
        {
            applier.TransactionRunner.Commit(transaction.Effects!, context.Applied, context.Outputs);
            result.Reply = transaction.Effects!.Replies.Any(reply => reply.Computation is not null) ? new RunningReply() : null;
        }
        else
        {
            applier.TransactionRunner.Abort(transaction.Effects!);
        }

        StoredResult? kept = applier.Sessions.EndWait(transaction.CommandId, result);
        if (kept is not null || result.Reply is not null)
        {
            Admission admission = result.Reply is null ? Admission.Known : Admission.Execute;
            context.Applied.Add(new AppliedCommand(transaction.CommandId, admission, kept ?? result));
        }

        if (item is not null)
        {
            InboxRunner.End(item, result, context.IsHolder, context);
        }
    }
}
