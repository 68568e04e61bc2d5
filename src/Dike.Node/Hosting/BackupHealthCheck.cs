using Dike.Node.Backups;
using Dike.Wire;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Dike.Node.Hosting;

/// <summary>Whether scheduled backups work. Never unhealthy: a store that fails for all nodes must not take them out of service.</summary>
internal sealed class BackupHealthCheck(HostedNode hosted) : IHealthCheck
{
    public const string Name = "dike_backup";

    /// <summary>Leaves out the error, which can quote a key, because a health endpoint is often public.</summary>
    public static HealthCheckResult Judge(BackupCondition? backups) => backups?.Warning is { } warning
        ? HealthCheckResult.Degraded(warning.Split(NodeNotices.BeforeError)[0])
        : HealthCheckResult.Healthy(backups?.Summary ?? "The node runs no scheduled backups.");

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Judge(hosted.Node?.Monitor.Backups));
}
