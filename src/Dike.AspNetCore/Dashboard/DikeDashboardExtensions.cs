using System.Diagnostics.CodeAnalysis;
using Dike;
using Dike.AspNetCore.Dashboard;
using Dike.Inspection;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Adds Dike's dashboard to a web app.</summary>
public static class DikeDashboardExtensions
{
    /// <summary>
    /// Serves a read-only live page of the cluster. Outside the Development environment it answers 403 unless you call
    /// <c>RequireAuthorization</c> on the result or on an enclosing route group. There it also hides keys, state and exception texts,
    /// unless the setting <c>Dike:Access:ShowData</c> is true.
    /// </summary>
    /// <param name="endpoints">The app or a route group.</param>
    /// <param name="pattern">The page's route. The page reads its data from <c>status</c> below it.</param>
    /// <param name="clientName">The key of a keyed <see cref="IDikeClient"/>, or null for the default client.</param>
    /// <returns>A builder for all its endpoints.</returns>
    /// <exception cref="InvalidOperationException">The client is not registered.</exception>
    public static IEndpointConventionBuilder MapDikeDashboard(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern = "/dike", string? clientName = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        IServiceProvider services = endpoints.ServiceProvider;
        IDikeClient client = services.GetKeyedService<IDikeClient>(clientName) ?? throw new InvalidOperationException(clientName is null
            ? "MapDikeDashboard needs an IDikeClient. Call AddDike or AddDikeClient first."
            : $"MapDikeDashboard needs the IDikeClient named '{clientName}'. Call AddDikeClient with that name first.");

        TimeProvider time = services.GetService<TimeProvider>() ?? TimeProvider.System;
        IHostEnvironment environment = services.GetRequiredService<IHostEnvironment>();
        bool showsData = services.GetService<IConfiguration>()?[Inspector.Setting] is { Length: > 0 } setting
            ? bool.TryParse(setting, out bool isOn) && isOn
            : environment.IsDevelopment();
        var sampler = new StatusSampler(client, time, showsData);
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(sampler.Dispose);
        var dashboard = new DashboardEndpoints(
            sampler, new KeyBrowser(client, showsData), environment, services.GetRequiredService<ILogger<DashboardEndpoints>>());

        RouteGroupBuilder group = endpoints.MapGroup(pattern);
        group.MapGet("/", dashboard.PageAsync);
        group.MapGet("/status", dashboard.StatusAsync);
        group.MapGet("/status/keys", dashboard.KeysAsync);
        group.MapGet("/status/state", dashboard.StateAsync);
        group.MapGet("/status/key", dashboard.KeyAsync);
        group.MapGet("/status/stuck", dashboard.StuckAsync);
        return group;
    }
}
