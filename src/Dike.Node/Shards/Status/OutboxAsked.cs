using System.Collections.Immutable;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Outboxes;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>An operator asks for the outbox and the consumers of a group. Only reads, and needs no quorum.</summary>
internal sealed record OutboxAsked(IAnswerSink Sink, ListOutbox Question) : ShardInput
{
    public CallTicket Ticket => new(Sink, Question.Correlation);

    public void Reply(GroupTable groups, ShardSetup setup, long utcTicks)
    {
        RingCore? core = groups.Find(Question.Group) is { IsHalted: false } host ? host.Core : null;
        Sink.Answer(core switch
        {
            not { IsLeader: true } => Answer.NotLeader(Ticket, core?.Log.Leadership.LeaderNode),
            { Outbox.HasCaughtUp: false } or { Log.Deploy.IsWaiting: true } => Answer.NoQuorum(Ticket, "it has not caught up with its group"),
            _ => Answer.Of(Ticket, StoredResult.Done(core.AppliedRing.Applied, Payloads.Encode(List(core, setup, utcTicks).Write))),
        });
    }

    private OutboxPage List(RingCore core, ShardSetup setup, long utcTicks)
    {
        ImmutableArray<DikeConsumerStatus> consumers = FeedSample.Of(core, core.Options, utcTicks).Consumers;
        (OutboxTable table, int room) = (core.AppliedRing.Outbox, setup.TargetFrameBytes - consumers.Sum(one => Payloads.Encode(one.Write).Length));
        IEnumerable<OutboxItem>[] lists =
        [
            Select(table.Messages, OutboxLists.Messages), Select(table.Inbox, OutboxLists.Messages), Select(table.Waits, OutboxLists.Messages),
            Select(table.Effects, OutboxLists.Effects), Select(table.DeadLetters, OutboxLists.DeadLetters),
        ];
        IEnumerable<DikeOutboxEntry> first = lists.SelectMany(list => list.Take(Question.MaxItems))
            .OrderBy(item => (item.Failure is null, item.Sequence)).Take(Question.MaxItems)
            .Select(item => core.Listing.Describe(item, utcTicks))
            .TakeWhile(entry => (room -= Payloads.Encode(writer => OutboxPage.Write(writer, entry)).Length) >= 0);
        return new OutboxPage(OutboxWatch.TotalsOf(core, core.Options, utcTicks), lists.Sum(list => list.Count()), [.. first], consumers);
    }

    private IEnumerable<OutboxItem> Select(ItemList list, OutboxLists flag) =>
        Question.Lists.HasFlag(flag) ? list.All.Where(item => Question.PeerRing.Length == 0 || item.PeerRing == Question.PeerRing) : [];
}
