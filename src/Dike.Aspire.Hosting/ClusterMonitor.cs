using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Aspire.Hosting;

/// <summary>A cluster has no process, so the state and health that <c>WaitFor</c> needs come from its nodes.</summary>
internal sealed class ClusterMonitor(DikeClusterResource cluster, ResourceNotificationService notifications) : IHealthCheck
{
    private IEnumerable<CustomResourceSnapshot?> Nodes =>
        cluster.Nodes.Select(node => notifications.TryGetCurrentState(node.Name, out ResourceEvent? current) ? current.Snapshot : null);

    /// <summary>A majority is enough, so that a client can restart while a node is stopped.</summary>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        int ready = Nodes.Count(node => node?.HealthStatus == HealthStatus.Healthy);
        return Task.FromResult(ready > cluster.Nodes.Count / 2
            ? HealthCheckResult.Healthy()
            : HealthCheckResult.Unhealthy($"{ready} of {cluster.Nodes.Count} nodes are ready. See the nodes' health checks and logs."));
    }

    public async Task PublishStateAsync(CancellationToken cancellationToken)
    {
        await foreach (ResourceEvent change in notifications.WatchAsync(cancellationToken).ConfigureAwait(false))
        {
            if (cluster.Nodes.Contains(change.Resource))
            {
                string?[] states = [.. Nodes.Select(node => node?.State?.Text)];
                string state = states.Contains(KnownResourceStates.Running) ? KnownResourceStates.Running
                    : states.All(KnownResourceStates.TerminalStates.Contains) ? KnownResourceStates.Exited
                    : KnownResourceStates.Waiting;
                await notifications.PublishUpdateAsync(cluster, snapshot => snapshot with { State = state }).ConfigureAwait(false);
            }
        }
    }
}
