using Dike.Node.Groups;
using Dike.Node.Replicated;

namespace Dike.Testing.Virtual;

/// <summary>One reason why a group is not idle. Without an item it is a transaction or a timer, or the lack of a leader.</summary>
internal sealed record PendingWork(string Ring, int Partition, RingCore? Leader, OutboxItem? Item)
{
    /// <summary>Null unless the item is an effect that this build has.</summary>
    public EffectPolicy? Policy => Item?.Kind == WorkKind.Effect
        ? Leader!.AppliedRing.Type.Effects.FirstOrDefault(policy => policy.Handler.Method.Tag == Item.Method)
        : null;

    /// <summary>The next event of each registered consumer that has one, as an item whose peer is the consumer.</summary>
    public static IEnumerable<PendingWork> OfConsumers(RingCore leader, bool ignoresPaused) =>
        from consumer in leader.Feed.Policy.Consumers
        let position = leader.AppliedRing.Events.Find(consumer.Consumer) ?? new(consumer.Consumer)
        where position.State == DikeConsumerState.Running && !(ignoresPaused && leader.AppliedRing.Outbox.Head.IsPaused)
        where (ConsumerRun.IsBehind(position, leader.AppliedRing) && !consumer.IsHeldAt(position, leader.AppliedRing.Events))
            || (consumer.Start is not null && leader.Feed.OwesStart(consumer.Consumer))
        let next = leader.AppliedRing.Events.Retained.After(position.Through).FirstOrDefault()
        let item = new OutboxItem(WorkKind.Event, next.Key ?? "", next.Type, default) { Sequence = next.Sequence, PeerKey = consumer.Consumer }
        select new PendingWork(leader.Description.Ring, leader.Description.Partition, leader, item);

    public override string ToString() => $"Ring '{Ring}', partition {Partition}: " + (
        Leader is null ? "it has no leader. Restart killed nodes and heal partitions."
        : Item is null ? "a transaction is open or a timer is due."
        : Item.Kind == WorkKind.Event ? DescribeConsumer(Leader, Item)
        : Describe(Leader, Item));

    private static string DescribeConsumer(RingCore leader, OutboxItem next) =>
        $"consumer '{next.PeerKey}', at {(next.Sequence == 0 ? "its start or a parked event" : $"an event of key '{next.Key}'")}. " + (
        leader.AppliedRing.Outbox.Head.IsPaused
            ? "It is paused with the effects, as after a restore. Call Client.Admin.ResumeEffectsAsync()."
            : $"Last error: {leader.Feed.Find(next.PeerKey)?.Error ?? "none."}");

    private static string Describe(RingCore leader, OutboxItem item)
    {
        OutboxTable table = leader.AppliedRing.Outbox;
        string method = leader.AppliedRing.Contract.Find(item.Method)?.Name ?? $"{item.Method:x8}";
        string what = item.Kind switch
        {
            WorkKind.Message =>
                $"message {table.Head.Signatures[item.SignatureId].Method} from key '{item.Key}' to key '{item.PeerKey}' of ring '{item.PeerRing}'",
            WorkKind.Effect => $"effect {method} of key '{item.Key}'",
            _ => $"delivered command {method} of key '{item.Key}'",
        };
        (int attempts, string? error) = leader.Outbox.Describe(item);
        string why = item.Kind == WorkKind.Effect && table.Head.IsPaused
            ? "Effects are paused, as they are after a restore. Call Client.Admin.ResumeEffectsAsync()."
            : $"Attempts: {attempts}. Last error: {error ?? (attempts == 0 ? leader.Outbox.Error : null) ?? "none."}";
        return $"{what}, the oldest of {table.ListOf(item).Count}. {why}";
    }
}
