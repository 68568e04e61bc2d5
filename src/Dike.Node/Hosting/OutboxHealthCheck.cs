using Dike.Node.Shards;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Dike.Node.Hosting;

/// <summary>
/// Whether a partition that this node leads is on its way to refusing commands. Never unhealthy, because a restart would not help.
/// The text leaves out errors, which can quote a key, because a health endpoint is often public.
/// </summary>
internal sealed class OutboxHealthCheck(HostedNode hosted) : IHealthCheck
{
    public const string Name = "dike_outbox";

    public static HealthCheckResult Judge(IEnumerable<(string Ring, int UsagePercent)> outboxes, IEnumerable<DikeConsumerStatus> consumers)
    {
        // In a rolling deploy, a new consumer is briefly abandoned wherever the old build leads.
        foreach (DikeConsumerStatus consumer in consumers.Where(one => one.OldestAge >= OutboxWatch.WarningAge))
        {
            string name = $"The consumer '{consumer.Name}' of ring '{consumer.Ring}'";
            if (consumer.IsAbandoned)
            {
                return HealthCheckResult.Degraded(
                    $"{name} is not registered, and its events pile up. Register it again, or run 'dike consumers remove {consumer.Name}'.");
            }

            if (consumer.IsHeldAtGap)
            {
                return HealthCheckResult.Degraded($"{name} is held because it has missed events, and new ones pile up. Run 'dike status'.");
            }

            if (consumer.LastError is not null)
            {
                return HealthCheckResult.Degraded($"{name} keeps failing, and its events pile up. Run 'dike consumers list'.");
            }
        }

        if (outboxes.FirstOrDefault(outbox => outbox.UsagePercent >= OutboxWatch.WarningPercent).Ring is { } ring)
        {
            return HealthCheckResult.Degraded($"An outbox of ring '{ring}' is nearly full, and refuses commands when it is. Run 'dike status'.");
        }

        return HealthCheckResult.Healthy();
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (hosted.Node?.Monitor.Replicas?.Outboxes is not { } watch)
        {
            return Task.FromResult(HealthCheckResult.Healthy());
        }

        return Task.FromResult(Judge(watch.Rings.Select(ring => (ring.Ring, ring.UsagePercent)), watch.Feeds.Consumers));
    }
}
