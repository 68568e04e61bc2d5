using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Dike.Testing;
using Dike.Tests.Stuck;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

/// <summary>A cluster with a refund in each status, and dashboards on loopback: at /dike with buttons, and at /plain without.</summary>
internal sealed class RefundApp(DikeTestCluster cluster, WebApplication app) : IAsyncDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = new Uri(app.Urls.Single()) };

    public DikeTestCluster Cluster => cluster;

    public string Url => app.Urls.Single();

    /// <summary>Its policy lets anybody retry and signal, and cancel all keys but "slow".</summary>
    public static async Task<RefundApp> StartAsync(bool nodesShow = true)
    {
        DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions().AddStateMachine<Refund>(ring => ring.Partitions = 2)
            .AddStateMachine<Inventory>(ring => ring.Partitions = 1).Configure(node => node.Access.ShowData = nodesShow));
        await cluster.Client.Inventory("pen").RestockAsync(1_000);
        foreach (string key in (string[])["done", "slow", "waiting", "failed"])
        {
            await cluster.Client.Refund(key).AnnotateAsync("by phone");
            await cluster.Client.Refund(key).StartSettleAsync(key == "failed" ? "mug" : "pen");
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2));
        }

        await cluster.Client.Refund("done").SignalAsync(new Verdict(true, 250));
        await cluster.Client.Refund("slow").SignalAsync(new Verdict(true, 990));
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3));
        WebApplication app = await TestApp.StartAsync("Development", Register, Map, listens: true);
        return new RefundApp(cluster, app);

        void Register(IServiceCollection services) => services.AddSingleton(cluster.Client).AddAuthorizationBuilder().AddPolicy(
            "repair", policy => policy.RequireAssertion(one => (DikeWorkflowAction)one.Resource! is not ("cancel", "Refund", "slow")));

        static void Map(WebApplication web)
        {
            web.MapDikeDashboard().AllowDikeWorkflowActions("repair");
            web.MapDikeDashboard("/plain");
        }
    }

    public async Task<JsonNode> GetAsync(string path, int status = 200)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        return await SendAsync(request, status);
    }

    /// <summary>Without headers of its own, it sends those of the dashboard's page.</summary>
    public async Task<string?> PostAsync(string route, object body, int status, params string[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, route + "/status/action") { Content = JsonContent.Create(body) };
        foreach (string[] header in (headers is [] ? ["Dike-Dashboard=1", "Sec-Fetch-Site=same-origin"] : headers).Select(one => one.Split('=')))
        {
            request.Headers.Add(header[0], header[1]);
        }

        return (string?)(await SendAsync(request, status))["error"];
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await app.DisposeAsync();
        await cluster.DisposeAsync();
    }

    private async Task<JsonNode> SendAsync(HttpRequestMessage request, int status)
    {
        using HttpResponseMessage response = await _http.SendAsync(request);
        string body = await response.Content.ReadAsStringAsync();
        Assert.True((int)response.StatusCode == status, $"{response.StatusCode} {body}");
        return JsonNode.Parse(body)!;
    }
}
