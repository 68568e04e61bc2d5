using Dike.Testing;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

/// <summary>An app with only the routes that a test maps, for <see cref="Jar"/> and <see cref="Errand"/>.</summary>
internal static class JarApp
{
    public static async Task<PurseApp> StartAsync(
        Action<WebApplication> map, Action<IServiceCollection>? register = null, Action<DikeTestClusterOptions>? configure = null)
    {
        DikeTestClusterOptions options = new DikeTestClusterOptions().AddStateMachine<Jar>().AddStateMachine<Errand>();
        configure?.Invoke(options);
        DikeTestCluster cluster = await DikeTestCluster.StartAsync(options);
        return new(cluster, await TestApp.StartAsync("Production", Register + register, map, listens: true));

        void Register(IServiceCollection services) => services.AddSingleton(cluster.Client).AddDikeProblemDetails();
    }
}
