using System.Diagnostics.CodeAnalysis;
using Dike;
using Dike.AspNetCore.Health;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Serves the health checks of an app's node as HTTP probes.</summary>
public static class DikeHealthCheckExtensions
{
    private const string CaughtUp = "dike_caught_up";

    private static readonly (string Path, string Check)[] Probes =
    [
        ("started", "dike_started"), ("live", "dike_live"), ("ready", "dike_ready"), ("caught-up", CaughtUp), ("quorum", "dike_quorum"),
        ("backup", "dike_backup"), ("outbox", "dike_outbox"),
    ];

    /// <summary>
    /// Maps <c>started</c>, <c>live</c>, <c>ready</c>, <c>caught-up</c>, <c>deployed</c>, <c>quorum</c>, <c>backup</c> and <c>outbox</c>
    /// below a prefix. Each answers 200 only while it is healthy, and otherwise 503. The body is one word.
    /// </summary>
    /// <param name="endpoints">The app or a route group.</param>
    /// <param name="prefix">The route before each probe's name. The Helm chart expects the default.</param>
    /// <returns>A builder for all probes.</returns>
    /// <exception cref="InvalidOperationException">The app has no node.</exception>
    public static IEndpointConventionBuilder MapDikeHealthChecks(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string prefix = "/health")
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(prefix);

        // A probe without a check would always pass.
        HealthCheckServiceOptions? checks = endpoints.ServiceProvider.GetService<IOptions<HealthCheckServiceOptions>>()?.Value;
        if (checks?.Registrations.Any(check => check.Name == CaughtUp) != true)
        {
            throw new InvalidOperationException("MapDikeHealthChecks needs a node. Call AddDike first. An app with only a client has no checks.");
        }

        RouteGroupBuilder group = endpoints.MapGroup(prefix);
        var service = new QuietHealthCheckService(endpoints.ServiceProvider, checks);
        foreach ((string path, string name) in Probes)
        {
            MapProbe(path, new HealthCheckOptions
            {
                Predicate = check => check.Name == name,
                ResultStatusCodes = { [HealthStatus.Degraded] = StatusCodes.Status503ServiceUnavailable },
            });
        }

        MapProbe("deployed", new HealthCheckOptions { Predicate = check => check.Name == CaughtUp, ResponseWriter = WriteDeployAsync });
        return group;

        void MapProbe(string path, HealthCheckOptions options)
        {
            var middleware = new HealthCheckMiddleware(static _ => Task.CompletedTask, Options.Create(options), service);
            group.Map(path, new RequestDelegate(middleware.InvokeAsync)).WithDisplayName("Health checks");
        }
    }

    /// <summary>The hook of the Helm chart reads these words.</summary>
    private static Task WriteDeployAsync(HttpContext context, HealthReport report)
    {
        string word = (report.Status, report.Entries[CaughtUp].Data.GetValueOrDefault("deploy")) switch
        {
            (_, DeployState.Refused) => "Refused",
            (HealthStatus.Healthy, null or DeployState.None) => "Deployed",
            _ => "Waiting",
        };
        context.Response.StatusCode = word == "Deployed" ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/plain";
        return context.Response.WriteAsync(word, context.RequestAborted);
    }
}
