using Dike.Compatibility;
using Dike.Paxos;
using Dike.Workflows;

namespace Dike.Node.Replicated;

/// <summary>Takes a workflow's request, or the start of its child, out of the outbox, and gives the step its outcome.</summary>
internal static class WithdrawalRules
{
    // These are applied, and reach the state. Another release must have the same.
    private const string Unsent = "It was never sent, because its ring did not exist.";
    private const string MaybeSent = "Its ring did not exist any more. The call may have been applied before that.";

    /// <returns>False if the call has left the outbox already.</returns>
    public static bool Apply(WithdrawCall withdrawal, Applier applier)
    {
        OutboxTable table = applier.Outbox;
        if (applier.IsClosed || table.Messages.Find(withdrawal.Sequence) is not { } call || call.EffectId != withdrawal.Id)
        {
            return false;
        }

        Invariant.Require(call.Stop != EffectStop.None, $"call {call.Sequence} is withdrawn, and its workflow has not stopped it");
        var outcome = new AskResult(call.EffectId, AskOutcome.Rejected, WorkflowCodes.Cancelled, withdrawal.IsUnsent ? Unsent : MaybeSent);
        List<OutboxItem> dropped = [call];
        if (call.Ask is not null)
        {
            AskerRules.Fail(withdrawal.IsUnsent ? outcome : new(call.EffectId, AskOutcome.Failed, Error: MaybeSent), applier);
        }
        else
        {
            AnswerParent(call, outcome, applier);

            // A child that may have started must still hear of the cancel.
            dropped.AddRange(table.Messages.OfKey(call.Key).Where(message => withdrawal.IsUnsent && IsNoticeOf(call, message, table)));
        }

        dropped.ForEach(message => table.Remove(message.Sequence));
        table.Orders = (table.Orders.All + 1, table.Orders.Retries);
        return true;
    }

    private static void AnswerParent(OutboxItem start, AskResult outcome, Applier applier)
    {
        string name = GeneratedCommands.ChildStepPrefix + GeneratedCommands.IdOfStep(applier.Outbox.Head.Signatures[start.SignatureId].Machine);
        if (applier.States.Contains(start.Key) && applier.Contract.Methods.FirstOrDefault(method => method.Name == name) is { } answer)
        {
            byte[] arguments = ReplyLayout.Of(applier.Contract, answer.Tag)!.Encode(outcome, []);
            applier.Outbox.Append(new(WorkKind.Result, start.Key, answer.Tag, arguments) { EffectId = start.EffectId, Source = start.Source });
        }
    }

    /// <summary>The arguments of a parent's notice begin with its step.</summary>
    private static bool IsNoticeOf(OutboxItem start, OutboxItem message, OutboxTable table) =>
        table.Head.Signatures[message.SignatureId].Method == GeneratedCommands.Notify
        && message.Arguments.Span.StartsWith(start.EffectId.ToByteArray());
}
