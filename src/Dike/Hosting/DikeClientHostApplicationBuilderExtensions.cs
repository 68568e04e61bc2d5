using Dike;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds clients of Dike clusters to a host that is being built.</summary>
public static class DikeClientHostApplicationBuilderExtensions
{
    /// <summary>
    /// Adds an <see cref="IDikeClient"/> that connects with its first call. Its settings are <c>Dike:Cluster:Secret</c>, then the section
    /// <c>Dike:Client</c>, then the connection string <c>Dike</c>, then <paramref name="configure"/>.
    /// </summary>
    public static TBuilder AddDikeClient<TBuilder>(this TBuilder builder, Action<DikeClientOptions>? configure = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddDikeClient(configure);
        return builder;
    }

    /// <summary>
    /// Adds an <see cref="IDikeClient"/> under the service key <paramref name="name"/>. Its settings are the section <c>Dike:Clients:NAME</c>,
    /// then the connection string of that name, then <paramref name="configure"/>.
    /// </summary>
    public static TBuilder AddDikeClient<TBuilder>(this TBuilder builder, string name, Action<DikeClientOptions>? configure = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddDikeClient(name, configure);
        return builder;
    }
}
