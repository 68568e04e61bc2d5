using Dike.Client;
using Dike.Transport;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Runtime;

/// <summary>Clients in a node's own process. They connect with their first call.</summary>
internal static class OwnClients
{
    /// <param name="options">The node's.</param>
    /// <param name="address">Where the node is reached.</param>
    /// <param name="clusterId">The cluster that it belongs to.</param>
    /// <param name="maxInFlight">The most calls at once, without a queue. Null for the application's client, which has settings.</param>
    /// <param name="timeout">Replaces the application's timeout.</param>
    public static DikeClient Create(DikeNodeOptions options, string address, Func<Guid> clusterId, int? maxInFlight, TimeSpan? timeout = null)
    {
        DikeClient client = CreateUnopened(options, clusterId, maxInFlight, timeout: timeout);
        client.Open(EndpointsOf(options, address));
        return client;
    }

    /// <summary>A client for a node that does not listen yet. Calls wait until it is opened.</summary>
    public static DikeClient CreateUnopened(
        DikeNodeOptions options, Func<Guid> clusterId, int? maxInFlight, Func<bool>? waitsLong = null, IStartupCalls? startup = null,
        TimeSpan? timeout = null)
    {
        int places = maxInFlight ?? options.Client.MaxInFlight;
        var settings = new ClientSettings([], timeout ?? options.Client.Timeout, places, options.Limits.MaxInternalFrameBytes, options.Cluster.Name)
        {
            ClusterId = clusterId,
            MaxQueuedBytes = maxInFlight is null ? options.Client.MaxQueuedBytes : 0,
            MaxWatches = options.Client.MaxWatches,
            WaitsLong = waitsLong,
            Startup = startup,
            ExcusesDelay = options.ExcusesDelay,
            HasDefaultTimeout = timeout is null && !options.Client.IsTimeoutSet,
            Tls = () => options.Certificates,
            DeclaredRings = [.. RingDeclaration.AllOf(options.StateMachines).Select(ring => ring.Name)],
        };
        ILogger logger = (options.LoggerFactory ?? NullLoggerFactory.Instance).CreateLogger<DikeClient>();
        ClientPlatform platform = options.Platform == NodePlatform.Default ? new OwnPlatform(options) : options.Platform;
        return new DikeClient(new ClientShell(settings, logger, platform), options.Platform.Time);
    }

    public static IEnumerable<string> EndpointsOf(DikeNodeOptions options, string address) =>
        options.Cluster.Seeds.Prepend(address).Distinct(StringComparer.Ordinal);

    /// <summary>Reaches the client's own node through memory, and the others over TCP.</summary>
    private sealed class OwnPlatform(DikeNodeOptions options) : ClientPlatform(options.Platform.Time)
    {
        public override Task<IConnection> ConnectAsync(string address, TransportLimits limits, CancellationToken cancellationToken) =>
            options.InProcessPort?.TryConnect(address, limits) is { } connection
                ? Task.FromResult(connection)
                : base.ConnectAsync(address, limits, cancellationToken);
    }
}
