using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Puts the reply to a request into the outbox. A request never becomes a dead letter, because a retry would make its reply false.</summary>
internal static class ReplierRules
{
    public static void Answer(OutboxItem request, StoredResult result, RecordTable tables)
    {
        AskNote ask = request.Ask!;
        if (result.Status == CallStatus.Done)
        {
            string lack = result.IsComputedElsewhere ? "It computes its value with Reply.From."
                : result.Value.Length > CommandRequest.MaxBytes ? "Its value is larger than 4 MiB."
                : tables.Contract.Find(request.Method)!.Signature.EndsWith("-> void", StringComparison.Ordinal) ? "It returns none."
                : "";
            Send(request, ask with { Outcome = AskOutcome.Succeeded, Error = lack }, result.Value, tables);
        }
        else if (result.Status == CallStatus.Rejected)
        {
            string error = OutboxTable.Shorten(result.Message.Length > 0 ? result.Message : result.Code);
            Send(request, ask with { Outcome = AskOutcome.Rejected, Code = OutboxTable.Shorten(result.Code), Error = error }, default, tables);
        }
        else
        {
            // The message of an exception stays in this node's log, as it does for a client's retry.
            string reason = result.Status == CallStatus.Aborted ? $"It was aborted: {result.LocalMessage ?? result.Message}."
                : result.Code == typeof(DeferredAskException).FullName ? DeferredAskException.Reason
                : $"It threw {result.Code}.";
            Refuse(request, reason, tables);
        }
    }

    public static void Refuse(OutboxItem request, string reason, RecordTable tables)
    {
        string error = OutboxTable.Shorten(AskErrors.NotApplied(tables.Contract.Name, request.Ask!.Command, reason));
        Send(request, request.Ask with { Outcome = AskOutcome.Failed, Error = error }, default, tables);
    }

    /// <summary>Only its value can make the asker refuse a reply, so the asker still hears the rest.</summary>
    public static void DiscardValue(OutboxItem reply, OutboxTable table)
    {
        if (reply.Method != AskNote.NoMethod)
        {
            AskNote ask = reply.Ask! with { Error = "An operator has discarded it." };
            table.Commit(new(reply with { Method = AskNote.NoMethod, Arguments = default, Ask = ask }, table.Head.Signatures[reply.SignatureId]));
        }
    }

    private static void Send(OutboxItem request, AskNote ask, ReadOnlyMemory<byte> value, RecordTable tables)
    {
        Signature signature = tables.Contract.Find(request.Method) is { } method
            ? Signature.OfReply(Signature.Of(tables.Contract, method), ask)
            : new Signature(ask.Machine, ask.ReplyName, "");
        bool hasValue = ask is { Outcome: AskOutcome.Succeeded, Error: "" };
        var reply = new OutboxItem(WorkKind.Message, request.Key, hasValue ? ask.ReplyMethod : AskNote.NoMethod, hasValue ? value.ToArray() : [])
        {
            PeerRing = request.PeerRing,
            PeerKey = request.PeerKey,
            SignatureId = signature.Id,
            Ask = ask with { Machine = tables.Contract.Name },
            Origin = OutboxItem.CommandIdOf(request.Source.Outbox, request.Source.Sequence),
        };
        tables.Outbox.Commit(new OutboxDraft(reply, signature));
    }
}
