using Dike;
using Dike.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds clients of Dike clusters to a host's services.</summary>
public static class DikeClientServiceCollectionExtensions
{
    /// <summary>
    /// Adds an <see cref="IDikeClient"/> that connects with its first call. Its settings are <c>Dike:Cluster:Secret</c>, then the section
    /// <c>Dike:Client</c>, then the connection string <c>Dike</c>, then <paramref name="configure"/>.
    /// </summary>
    public static IServiceCollection AddDikeClient(this IServiceCollection services, Action<DikeClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        return new ClientRegistration(Name: null).AddTo(services, configure);
    }

    /// <summary>
    /// Adds an <see cref="IDikeClient"/> under the service key <paramref name="name"/>. Its settings are the section <c>Dike:Clients:NAME</c>,
    /// then the connection string of that name, then <paramref name="configure"/>.
    /// </summary>
    public static IServiceCollection AddDikeClient(this IServiceCollection services, string name, Action<DikeClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return new ClientRegistration(name).AddTo(services, configure);
    }
}
