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
    /// <c>RequireAuthorization</c> with a policy, on the result or on an enclosing route group. There it also hides keys, state and exception
    /// texts, unless the setting <c>Dike:Access:ShowData</c> is true.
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
        ILogger logger = services.GetRequiredService<ILogger<DashboardEndpoints>>();
        var dashboard = new DashboardEndpoints(sampler, new KeyBrowser(client, showsData, new WorkflowActions(client, logger)), environment, logger);

        RouteGroupBuilder group = endpoints.MapGroup(pattern);
        group.MapGet("/", dashboard.PageAsync);
        group.MapGet("/status", dashboard.StatusAsync);
        group.MapGet("/status/keys", dashboard.KeysAsync);
        group.MapGet("/status/state", dashboard.StateAsync);
        group.MapGet("/status/key", dashboard.KeyAsync);
        group.MapGet("/status/stuck", dashboard.StuckAsync);
        group.MapGet("/status/workflows", dashboard.WorkflowsAsync);
        group.MapPost("/status/action", dashboard.ActAsync);
        return group;
    }

    /// <summary>
    /// Turns on the dashboard's buttons that retry, cancel and signal a workflow. An operator must pass this policy as well as the page's.
    /// The dashboard refuses such requests from other sites, and needs no antiforgery service for that.
    /// </summary>
    /// <typeparam name="TBuilder">The builder's type.</typeparam>
    /// <param name="dashboard">The result of <see cref="MapDikeDashboard"/>.</param>
    /// <param name="policyName">An authorization policy of the app. Its resource is a <see cref="DikeWorkflowAction"/>.</param>
    /// <returns>The same builder.</returns>
    public static TBuilder AllowDikeWorkflowActions<TBuilder>(this TBuilder dashboard, string policyName)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(policyName);
        return dashboard.WithMetadata(new ActionPolicy(policyName));
    }
}
