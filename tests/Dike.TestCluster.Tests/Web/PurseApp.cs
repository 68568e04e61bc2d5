using System.Text;
using System.Text.Json.Nodes;
using Dike.Testing;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

/// <summary>Virtual nodes behind Kestrel, whose decoding of paths and limits on bodies matter to MapDike.</summary>
internal sealed class PurseApp(DikeTestCluster cluster, WebApplication app) : IAsyncDisposable
{
    public DikeTestCluster Cluster => cluster;

    public WebApplication App => app;

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(app.Urls.Single()) };

    public static async Task<PurseApp> StartAsync(Action<WebApplication>? map = null, Action<IServiceCollection>? register = null)
    {
        DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions().AddStateMachine<Purse>()
            .AddStateMachine<HttpApi.Loan>());
        return new(cluster, await TestApp.StartAsync("Production", Register + register, MapAll + map, listens: true));

        void Register(IServiceCollection services) => services.AddSingleton(cluster.Client).AddDikeProblemDetails();
    }

    /// <summary>The status and the body. JSON has single quotes both ways. A request with a body is a POST.</summary>
    public async Task<string> SendAsync(string url, string? body = null, params (string Name, string Value)[] headers)
    {
        using HttpResponseMessage response = await OpenAsync(url, body, headers);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}".Replace('"', '\'').Trim();
    }

    public async Task<JsonNode> GetAsync(string url) => JsonNode.Parse(await Http.GetStringAsync(url))!;

    public async Task<HttpResponseMessage> OpenAsync(string url, string? body = null, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, url);
        request.Content = body is null or "" ? null : new StringContent(body.Replace('\'', '"'), Encoding.UTF8, "application/json");
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        return await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        Http.Dispose();
        await app.DisposeAsync();
        await cluster.DisposeAsync();
    }

    private static void MapAll(WebApplication app)
    {
        app.MapDike<Purse>("/purses", api => api.Expose("Open", "Deposit", nameof(Purse.Echo), "Balance", "City", "Spell")
            .ExposeEvents().ExposePages().ExposeIndex("ByCity", "Balance")).AllowAnonymous();
        app.MapDike<HttpApi.Loan>("/loans", api => api.Expose(nameof(HttpApi.Loan.StartApply), "Signal", "Cancel", "Result")).AllowAnonymous();
    }
}
