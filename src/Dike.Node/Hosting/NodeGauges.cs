using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Dike.Client;
using Dike.Node.Shards;
using Dike.Security;

namespace Dike.Node.Hosting;

/// <summary>The gauges of all running nodes of the process. They are computed only when a listener collects them.</summary>
internal static class NodeGauges
{
    private static readonly ConcurrentDictionary<NodeMonitor, (TlsContext? Tls, Task Completion)> Nodes = new();

    static NodeGauges()
    {
        Create("dike.groups.led", "{group}", "Groups that the node leads.", node => node.Groups().Count(group => group.IsLedHere));
        Create("dike.groups.leaderless", "{group}", "Groups without a leader and a quorum.", node => node.Groups().Count(group => !group.HasQuorum));
        Create("dike.replica.lag", "{entry}", "Entries that the slowest replica lacks.", node => node.Groups().Max(group => (int?)group.Lag) ?? 0);
        Create("dike.disk.free", "By", "Free space on the data directory's volume.", node => node.FreeBytes());
        Create("dike.memory.used", "By", "The process's heap after its last garbage collection.", node => node.Heap?.Used);
        Create("dike.memory.limit", "By", "The process's heap limit.", node => node.Heap?.Limit);
        Create("dike.rocksdb.memory.used", "By", "RocksDB's caches and write buffers, outside the heap.", node => node.RocksDbBytes);
        Create("dike.idempotency.usage", "%", "The fullest idempotency table that the node leads.", node => node.Replicas?.Idempotency.Percent);
        Create("dike.watches.active", "{watch}", "Watches and event readers that wait on the node.", node => node.Watches);
        Create("dike.moves.active", "{move}", "Groups of the cluster that are changing their members.", node => node.Moves);
        Create("dike.certificate.time_left", "s", "Time until the node's certificate or one of its CAs expires.", SecondsLeft);
        Create("dike.backup.age", "s", "The age of the last good backup.", node => (long?)node.Backups?.Exposure.TotalSeconds);
        Create("dike.backup.failing", "1", "1 while backups fail or lag.", node => node.Backups is { } own ? own.Warning is null ? 0 : 1 : null);
        CreateByRing("dike.outbox.messages", "{message}", "Messages that are not delivered, or have not run.", ring => ring.Messages);
        CreateByRing("dike.outbox.effects", "{effect}", "Effects that have not ended.", ring => ring.Effects);
        CreateByRing("dike.outbox.dead_letters", "{entry}", "Dead letters.", ring => ring.DeadLetters);
        CreateByRing("dike.outbox.oldest_age", "s", "The age of the oldest pending message or effect.", ring => (long)ring.OldestAge.TotalSeconds);
        CreateByRing("dike.outbox.paused", "{partition}", "Partitions whose effects and consumers are paused.", ring => ring.PausedPartitions);
        CreateByRing("dike.outbox.failing", "1", "1 while a pending message or effect has an error.", ring => ring.LastError is null ? 0 : 1);
        CreateByRing("dike.outbox.usage", "%", "The fullest outbox.", ring => ring.UsagePercent);
        CreateByFeed("dike.events.retained", "{event}", "Events that are kept.", feed => feed.Events);
        CreateByFeed("dike.events.size", "By", "The memory of those events.", feed => feed.Bytes);
        CreateByFeed("dike.events.reach", "s", "How far back no event is missing.", feed => (long)feed.Reach.TotalSeconds);
        CreateByConsumer("dike.consumer.lag", "{event}", "Events that the consumer has not handled.", parts => parts.Sum(one => one.Lag));
        CreateByConsumer("dike.consumer.oldest_age", "s", "Its oldest event's age.", parts => (long)parts.Max(one => one.OldestAge).TotalSeconds);
        CreateByConsumer("dike.consumer.parked", "{event}", "Its events among the dead letters.", parts => parts.Sum(one => one.ParkedEvents));
        CreateFlag("dike.consumer.missed", "1 while it has missed events.", one => one.MissedUntil is not null);
        CreateFlag("dike.consumer.failing", "1 while its last batch in a partition has failed.", one => one.LastError is not null);
        CreateFlag("dike.consumer.paused", "1 while it is paused or held.", one => one.IsHeld || one.State == DikeConsumerState.Paused);
        CreateFlag("dike.consumer.abandoned", "1 while it keeps events, and the node does not register it.", one => one.IsAbandoned);
    }

    public static void Add(NodeMonitor node, TlsContext? tls, Task completion)
    {
        Nodes[node] = (tls, completion);
        _ = completion.ContinueWith(ended => Nodes.TryRemove(new(node, (tls, ended))), TaskScheduler.Default);
    }

    private static long? SecondsLeft(NodeMonitor node) => (long?)Nodes.GetValueOrDefault(node).Tls?.TimeLeft?.TotalSeconds;

    private static void Create(string name, string unit, string description, Func<NodeMonitor, long?> read) =>
        Instrumentation.Meter.CreateObservableGauge(name, () => Measure(read), unit, description);

    private static void CreateByRing(string name, string unit, string description, Func<RingOutbox, long> read) =>
        CreateTagged(name, unit, description, (watch, node) =>
            watch.Rings.Select(ring => new Measurement<long>(read(ring), node, new(Instrumentation.RingTag, ring.Ring))));

    private static void CreateByFeed(string name, string unit, string description, Func<FeedSample, long> read) =>
        CreateTagged(name, unit, description, (watch, node) =>
            watch.Feeds.Rings.Select(feed => new Measurement<long>(read(feed), node, new(Instrumentation.RingTag, feed.Ring))));

    private static void CreateByConsumer(string name, string unit, string description, Func<IEnumerable<DikeConsumerStatus>, long> read) =>
        CreateTagged(name, unit, description, (watch, node) => watch.Feeds.Consumers.GroupBy(
            one => (one.Ring, one.Name),
            (key, parts) => new Measurement<long>(read(parts), node, new(Instrumentation.RingTag, key.Ring), new("dike.consumer", key.Name))));

    private static void CreateFlag(string name, string description, Func<DikeConsumerStatus, bool> isSet) =>
        CreateByConsumer(name, "1", description, parts => parts.Any(isSet) ? 1 : 0);

    private static void CreateTagged(
        string name, string unit, string description, Func<OutboxWatch, KeyValuePair<string, object?>, IEnumerable<Measurement<long>>> read) =>
        Instrumentation.Meter.CreateObservableGauge(
            name,
            () => Nodes.Where(node => !node.Value.Completion.IsCompleted)
                .SelectMany(node => node.Key.Replicas is { } replicas ? read(replicas.Outboxes, new(Instrumentation.NodeTag, node.Key.Name)) : []),
            unit,
            description);

    private static IEnumerable<Measurement<long>> Measure(Func<NodeMonitor, long?> read)
    {
        foreach ((NodeMonitor node, (_, Task completion)) in Nodes)
        {
            if (!completion.IsCompleted && read(node) is { } value)
            {
                yield return new Measurement<long>(value, new KeyValuePair<string, object?>(Instrumentation.NodeTag, node.Name));
            }
        }
    }
}
