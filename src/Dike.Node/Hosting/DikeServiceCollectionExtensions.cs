using Dike;
using Dike.Node;
using Dike.Node.Hosting;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds a Dike node to a host's services.</summary>
public static class DikeServiceCollectionExtensions
{
    /// <summary>
    /// Adds a node that starts and stops with the host, an <see cref="IDikeClient"/>, and the health checks with the tag <c>dike</c>.
    /// Settings come from the section <c>Dike</c> if the services have a configuration. A further call configures the same node.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Registers state machines and changes options.</param>
    /// <returns>The services.</returns>
    public static IServiceCollection AddDikeNode(this IServiceCollection services, Action<DikeBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        var builder = new DikeBuilder();
        configure(builder);
        services.Configure<DikeNodeOptions>(builder.Apply);
        if (services.Any(service => service.ServiceType == typeof(HostedNode)))
        {
            return services;
        }

        // For the code after the host's StartAsync.
        StartupCalls.MarkCaller();

        // In front of what is registered already: code overrides the section, and other hosted services find the node running.
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<DikeNodeOptions>, HostOptionsSetup>());
        services.Insert(0, HostedNode.Registration);
        services.PostConfigure<DikeNodeOptions>(HostOptionsSetup.DropReboundSeeds);
        services.AddSingleton<HostedNode>();
        services.AddSingleton<IDikeClient, HostedClient>();
        services.AddHealthChecks()
            .AddCheck<LiveHealthCheck>(LiveHealthCheck.Name, tags: ["dike", "live"])
            .AddCheck<StartedHealthCheck>(StartedHealthCheck.Name, tags: ["dike", "started"])
            .AddCheck<QuorumHealthCheck>(QuorumHealthCheck.Name, tags: ["dike", "quorum"])
            .AddCheck<CaughtUpHealthCheck>(CaughtUpHealthCheck.Name, tags: ["dike", "caught_up"])
            .AddCheck<BackupHealthCheck>(BackupHealthCheck.Name, tags: ["dike", "backup"])
            .AddCheck<OutboxHealthCheck>(OutboxHealthCheck.Name, tags: ["dike", "outbox"])
            .AddCheck<ReadyHealthCheck>(ReadyHealthCheck.Name, tags: ["dike", "ready"]);
        return services;
    }
}
