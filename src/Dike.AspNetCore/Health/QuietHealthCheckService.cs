using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Dike.AspNetCore.Health;

/// <summary>
/// Runs the checks of a node's probes. The framework's service logs a warning or an error for each result that is not healthy, but these checks
/// fail in every ordinary start. A log filter cannot tell them from the app's own checks.
/// </summary>
internal sealed class QuietHealthCheckService(IServiceProvider services, HealthCheckServiceOptions options) : HealthCheckService
{
    private readonly ILogger _logger = services.GetRequiredService<ILogger<QuietHealthCheckService>>();

    /// <summary>The last reason of each failing check, so that polling logs it once.</summary>
    private readonly ConcurrentDictionary<string, string?> _reasons = new(StringComparer.Ordinal);

    public override async Task<HealthReport> CheckHealthAsync(
        Func<HealthCheckRegistration, bool>? predicate, CancellationToken cancellationToken = default)
    {
        Dictionary<string, HealthReportEntry> entries = [];
        foreach (HealthCheckRegistration check in options.Registrations.Where(one => predicate?.Invoke(one) != false))
        {
            HealthCheckResult result = await RunAsync(check, cancellationToken).ConfigureAwait(false);
            Log(check.Name, result);
            entries[check.Name] = new HealthReportEntry(result.Status, result.Description, TimeSpan.Zero, result.Exception, result.Data);
        }

        return new HealthReport(entries, TimeSpan.Zero);
    }

    private async Task<HealthCheckResult> RunAsync(HealthCheckRegistration check, CancellationToken cancellationToken)
    {
        using IServiceScope scope = services.CreateScope();
        try
        {
            return await check.Factory(scope.ServiceProvider).CheckHealthAsync(new() { Registration = check }, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            return new HealthCheckResult(check.FailureStatus, error.Message, error);
        }
    }

    private void Log(string check, HealthCheckResult result)
    {
        if (result.Status == HealthStatus.Healthy)
        {
            _reasons.TryRemove(check, out _);
        }
        else if (!_reasons.TryGetValue(check, out string? logged) || logged != result.Description)
        {
            _reasons[check] = result.Description;
            LogLevel level = result.Exception is null ? LogLevel.Information : LogLevel.Error;
            WebLog.ProbeFails(_logger, level, check, result.Status, result.Description, result.Exception);
        }
    }
}
