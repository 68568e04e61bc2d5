using Dike.Node.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Dike.Node.Tests.Hosting;

public sealed class OutboxHealthCheckTests
{
    [Theory]
    [InlineData(true, null, 59, 0, null)]
    [InlineData(true, null, 60, 0, "dike consumers remove mail")]
    [InlineData(false, "no key ann", 60, 0, "keeps failing")]
    [InlineData(false, null, 600, 79, null)]
    [InlineData(false, null, 0, 80, "ring 'Order' is nearly full")]
    public void Health_DegradesBeforeCommandsAreRefused(bool isAbandoned, string? error, int seconds, int usage, string? expected)
    {
        var consumer = new DikeConsumerStatus("Order", "mail", default)
        {
            IsAbandoned = isAbandoned,
            LastError = error,
            OldestAge = TimeSpan.FromSeconds(seconds),
        };

        HealthCheckResult result = OutboxHealthCheck.Judge([("Order", usage)], [consumer]);

        Assert.Equal(expected is null ? HealthStatus.Healthy : HealthStatus.Degraded, result.Status);
        Assert.Contains(expected ?? "", result.Description ?? "", StringComparison.Ordinal);
        Assert.DoesNotContain("ann", result.Description ?? "", StringComparison.Ordinal);
    }
}
