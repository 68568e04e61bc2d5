using Dike.Node.Network;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Dike.Node.Hosting;

/// <summary>Whether the host's node runs: a failed disk or a refusal ends it.</summary>
internal sealed class LiveHealthCheck(HostedNode hosted) : IHealthCheck
{
    /// <summary>The name under which it is registered.</summary>
    public const string Name = "dike_live";

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) => Task.FromResult(
        hosted.Node is { Completion.IsCompleted: false } ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy("The Dike node does not run; its log says why."));
}

/// <summary>Whether the host's node belongs to a cluster and takes part in it, with a build that its groups can use. Needs no quorum: an ordered roll-out waits for each node before it starts the next.</summary>
internal sealed class ReadyHealthCheck(HostedNode hosted) : IHealthCheck
{
    /// <summary>The name under which it is registered.</summary>
    public const string Name = "dike_ready";

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Judge(hosted.Node));

    public static HealthCheckResult Judge(DikeNode? node) => node switch
    {
        { StalledReason: { } reason } => HealthCheckResult.Unhealthy($"A replica of the Dike node serves nobody. {reason}"),
        { Isolation: { } reason } => HealthCheckResult.Unhealthy($"Most members refuse the Dike node, because {reason}."),
        { Monitor.Exclusion: { } reason } => HealthCheckResult.Unhealthy($"The Dike node is outside its cluster. {reason}"),
        { Monitor.WaitsFor: { } reason } => HealthCheckResult.Unhealthy($"The Dike node does not belong to a cluster yet: {reason.TrimEnd('.')}."),
        { Ready.IsCompletedSuccessfully: true, Completion.IsCompleted: false } => node.Monitor.Replicas?.Outage is { } outage
            ? new HealthCheckResult(outage.IsTotal ? HealthStatus.Unhealthy : HealthStatus.Degraded, outage.Description)
            : node.Monitor.RingObstacle is { } obstacle ? HealthCheckResult.Degraded(obstacle) : HealthCheckResult.Healthy(),
        _ => HealthCheckResult.Unhealthy("The Dike node does not belong to a cluster yet: it waits for its seeds, or was refused; its log says which."),
    };
}

/// <summary>
/// Whether the node is ready and has caught up since it started, so that the next one may restart. Lag is only degraded, for the same
/// reason as in <see cref="QuorumHealthCheck"/>.
/// </summary>
internal sealed class CaughtUpHealthCheck(HostedNode hosted) : IHealthCheck
{
    public const string Name = "dike_caught_up";

    public static HealthCheckResult Judge(DikeNode? node) =>
        ReadyHealthCheck.Judge(node) is { Status: HealthStatus.Unhealthy } unready ? unready
        : node!.Monitor.Replicas!.Lag is { } lag ? HealthCheckResult.Degraded($"The Dike node has not caught up. {lag}")
        : HealthCheckResult.Healthy();

    /// <summary>How far the node is with taking its build into service. A node that has not joined has no replica that waits.</summary>
    public static DeployState DeployOf(DikeNode? node) => node switch
    {
        { StalledReason: not null } or { Isolation: not null } or { Monitor.RingObstacle: not null } => DeployState.Refused,
        { Monitor.Exclusion: { } reason } when reason.Contains(HandshakeRule.CallsWouldFail, StringComparison.Ordinal) => DeployState.Refused,
        _ => node?.Monitor.Replicas?.Deploy ?? DeployState.None,
    };

    /// <summary>
    /// The deploy's state is data for <c>MapDikeHealthChecks</c>. As a check of its own, it would stall the rollout of an application whose
    /// probe runs all checks.
    /// </summary>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        DikeNode? node = hosted.Node;
        HealthCheckResult result = Judge(node);
        var data = new Dictionary<string, object> { ["deploy"] = DeployOf(node) };
        return Task.FromResult(new HealthCheckResult(result.Status, result.Description, data: data));
    }
}

/// <summary>Whether the host's node has loaded its data. For a startup probe, so it needs neither peers nor a quorum.</summary>
internal sealed class StartedHealthCheck(HostedNode hosted) : IHealthCheck
{
    public const string Name = "dike_started";

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        hosted.Node is { Completion.IsCompleted: false } node && await node.Monitor.HasStartedAsync(cancellationToken).ConfigureAwait(false)
            ? HealthCheckResult.Healthy()
            : HealthCheckResult.Unhealthy("The Dike node is still replaying its log, or does not run.");
}

/// <summary>
/// Whether every group has a leader and a quorum, as this node sees it. A failure is only degraded: an application whose probe runs all checks
/// must not be restarted, or hold up an ordered roll-out, because other nodes are down.
/// </summary>
internal sealed class QuorumHealthCheck(HostedNode hosted) : IHealthCheck
{
    public const string Name = "dike_quorum";

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) => Task.FromResult(
        hosted.Node is not { Completion.IsCompleted: false } node ? HealthCheckResult.Unhealthy("The Dike node does not run.")
        : node.Monitor.QuorumProblem() is { } problem ? HealthCheckResult.Degraded($"{problem} Run 'dike status'.")
        : HealthCheckResult.Healthy());
}
