using System.Collections.Concurrent;
using Dike.Node;
using Dike.Transport;

namespace Dike.Benchmarks.Cluster;

/// <summary>Leads a node's connections to other nodes through a <see cref="DelayRelay"/>. Clients connect without one.</summary>
internal sealed class DelayedPlatform(DikeNodeOptions options, TimeSpan delay) : NodePlatform(TimeProvider.System)
{
    private readonly ConcurrentDictionary<string, Lazy<DelayRelay>> _relays = [];

    public override Task<IConnection> ConnectAsync(string address, TransportLimits limits, CancellationToken cancellationToken)
    {
        if (options.InProcessPort?.TryConnect(address, limits) is { } own)
        {
            return Task.FromResult(own);
        }

        DelayRelay relay = _relays.GetOrAdd(address, target => new(() => new DelayRelay(target, delay))).Value;
        return base.ConnectAsync($"127.0.0.1:{relay.Port}", limits, cancellationToken);
    }
}
