using Dike.Locks;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>An operator asks for the open transactions of a group. Only reads, and needs no quorum.</summary>
internal sealed record TransactionsAsked(IAnswerSink Sink, ListTransactions Question) : ShardInput
{
    public void Reply(GroupTable groups, int maxBytes)
    {
        RingCore? core = groups.Find(Question.Group) is { IsHalted: false } host ? host.Core : null;
        var ticket = new CallTicket(Sink, Question.Correlation);
        Sink.Answer(core is { IsLeader: true }
            ? Answer.Of(ticket, StoredResult.Done(core.AppliedRing.Applied, Payloads.Encode(List(core.AppliedRing.Transactions, maxBytes).Write)))
            : Answer.NotLeader(ticket, core?.Log.Leadership.LeaderNode));
    }

    private static GroupLocks List(TransactionTable table, int maxBytes)
    {
        var waiters = table.Waiters.SelectMany(waiter => waiter.Keys.Select(table.PlaceOf).Distinct()).CountBy(key => key).ToDictionary();
        IEnumerable<OpenPart> prepared = table.Prepared.Select(transaction => Part(
            transaction.Id,
            transaction.Effects is null ? PartState.Committed : PartState.Prepared,
            transaction.Effects?.Changes.Select(change => change.Key) ?? [],
            transaction.Others));
        IEnumerable<OpenPart> queued = table.Waiters.Select(waiter => waiter.Message).OfType<PreparePart>().Where(part => !table.HasSeen(part.Id))
            .Select(part => Part(part.Id, PartState.Queued, part.Steps.Select(step => table.PlaceOf(step.Key)).Distinct(), []));
        OpenPart[] all = [.. prepared.Concat(queued).OrderBy(part => part.Time)];
        OpenPart[] fitting = [.. all.TakeWhile(part => (maxBytes -= Payloads.Encode(part.Write).Length) >= 0)];
        return new GroupLocks([.. fitting], all.Length - fitting.Length);

        OpenPart Part(TransactionId id, PartState state, IEnumerable<string> keys, IEnumerable<TransactionPart> others) => new(
            id.Coordinator, id.Number, id.Time, state,
            [.. keys.Select(key => (key, waiters.GetValueOrDefault(key)))],
            [.. others.Select(one => one.Address)]);
    }
}
