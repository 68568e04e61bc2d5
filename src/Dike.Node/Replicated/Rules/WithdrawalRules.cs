using Dike.Compatibility;
using Dike.Paxos;
using Dike.Workflows;

namespace Dike.Node.Replicated;

/// <summary>Takes a workflow's request, or its messages to a child, out of the outbox, and gives the step its outcome.</summary>
internal static class WithdrawalRules
{
    // These are applied, and reach the state. Another release must have the same.
    private const string Unsent = "It was never sent, because its ring did not exist.";
    private const string MaybeSent = "Its ring did not exist any more. The call may have been applied before that.";

    /// <returns>False if the call has left the outbox already.</returns>
    public static bool Apply(WithdrawCall withdrawal, RecordTable tables)
    {
        OutboxTable table = tables.Outbox;
        if (tables.IsClosed || table.Messages.Find(withdrawal.Sequence) is not { } call || call.EffectId != withdrawal.Id)
        {
            return false;
        }

        Invariant.Require(call.Stop != EffectStop.None, $"call {call.Sequence} is withdrawn, and its workflow has not stopped it");
        var outcome = new AskResult(call.EffectId, AskOutcome.Rejected, WorkflowCodes.Cancelled, withdrawal.IsUnsent ? Unsent : MaybeSent);
        if (call.Ask is not null)
        {
            AskerRules.Fail(withdrawal.IsUnsent ? outcome : new(call.EffectId, AskOutcome.Failed, Error: MaybeSent), tables);
        }
        else
        {
            AnswerParent(call, outcome, tables);
        }

        // The start of a child and the notice of its cancel have one id.
        foreach (OutboxItem message in table.Messages.OfKey(call.Key).Where(one => one.EffectId == call.EffectId).ToArray())
        {
            table.Remove(message.Sequence);
        }

        table.Orders = (table.Orders.All + 1, table.Orders.Retries);
        return true;
    }

    private static void AnswerParent(OutboxItem start, AskResult outcome, RecordTable tables)
    {
        string name = GeneratedCommands.ChildStepPrefix + GeneratedCommands.IdOfStep(tables.Outbox.Head.Signatures[start.SignatureId].Machine);
        if (tables.States.Contains(start.Key) && tables.Contract.Methods.FirstOrDefault(method => method.Name == name) is { } answer)
        {
            byte[] arguments = ReplyLayout.Of(tables.Contract, answer.Tag)!.Encode(outcome, []);
            tables.Outbox.Append(new(WorkKind.Result, start.Key, answer.Tag, arguments) { EffectId = start.EffectId, Source = start.Source });
        }
    }
}
