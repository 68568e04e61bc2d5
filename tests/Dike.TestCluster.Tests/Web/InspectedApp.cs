using System.Text.Json.Nodes;
using Dike.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Dike.TestCluster.Tests.Web;

/// <summary>A cluster in virtual time, and a dashboard that is its client.</summary>
internal sealed class InspectedApp(DikeTestCluster cluster, WebApplication app, FakeTimeProvider time) : IAsyncDisposable
{
    public DikeTestCluster Cluster => cluster;

    public IDikeClient Client => cluster.Client;

    public static async Task<InspectedApp> StartAsync<T>(string environment = "Development", string? setting = null, bool nodesShow = true)
        where T : class, IStateMachine<T>
    {
        DikeTestClusterOptions options = new DikeTestClusterOptions().AddStateMachine<T>().Configure(node => node.Access.ShowData = nodesShow);
        return await StartAsync(await DikeTestCluster.StartAsync(options), environment, setting);
    }

    public static async Task<InspectedApp> StartAsync(DikeTestCluster cluster, string environment = "Development", string? setting = null)
    {
        var time = new FakeTimeProvider();
        WebApplication app = await TestApp.StartAsync(
            environment,
            services => services.AddSingleton(cluster.Client).AddSingleton<TimeProvider>(time).AddAuthorization(),
            web =>
            {
                web.Configuration["Dike:Access:ShowData"] = setting;
                web.MapDikeDashboard().RequireAuthorization(policy => policy.RequireAssertion(_ => true));
            });
        return new InspectedApp(cluster, app, time);
    }

    public async Task<JsonNode> GetAsync(string path = "", int status = 200)
    {
        time.Advance(TimeSpan.FromSeconds(1));
        using HttpResponseMessage response = await app.GetTestClient().GetAsync("/dike/status" + path);
        string body = await response.Content.ReadAsStringAsync();
        Assert.True((int)response.StatusCode == status, body);
        return JsonNode.Parse(body)!;
    }

    public async Task<JsonNode> RingAsync() => Assert.Single((await GetAsync())["application"]!["rings"]!.AsArray())!;

    public async ValueTask DisposeAsync()
    {
        await app.DisposeAsync();
        await cluster.DisposeAsync();
    }
}
