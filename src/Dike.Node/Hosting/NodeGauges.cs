using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Dike.Client;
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
        Create("dike.idempotency.usage", "%", "The fullest idempotency table that the node leads.", node => node.Replicas?.Idempotency.Percent);
        Create("dike.moves.active", "{move}", "Groups of the cluster that are changing their members.", node => node.Moves);
        Create("dike.certificate.time_left", "s", "Time until the node's certificate or one of its CAs expires.", SecondsLeft);
    }

    public static void Add(NodeMonitor node, TlsContext? tls, Task completion)
    {
        Nodes[node] = (tls, completion);
        _ = completion.ContinueWith(ended => Nodes.TryRemove(new(node, (tls, ended))), TaskScheduler.Default);
    }

    private static long? SecondsLeft(NodeMonitor node) => (long?)Nodes.GetValueOrDefault(node).Tls?.TimeLeft?.TotalSeconds;

    private static void Create(string name, string unit, string description, Func<NodeMonitor, long?> read) =>
        Instrumentation.Meter.CreateObservableGauge(name, () => Measure(read), unit, description);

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
