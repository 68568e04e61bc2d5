using System.Net;
using System.Security.Claims;
using Dike.Node;
using Dike.Tests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Dike.TestCluster.Tests.Web;

/// <summary>Three web hosts with cookie sign-in. Each has a real node on loopback, and a content root of its own.</summary>
internal sealed class CookieHosts : IAsyncDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("dike-cookies-");
    private readonly string[] _addresses = [.. Enumerable.Range(0, 3).Select(_ => FreeAddress())];
    private readonly WebApplication?[] _apps = new WebApplication?[3];

    public enum Build
    {
        Plain,
        DeclaresRing,
        PersistsKeys,
    }

    public WarningLog Log { get; } = new();

    public IServiceProvider this[int host] => _apps[host]!.Services;

    public static async Task UntilAsync(Func<Task<bool>> isDone)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!await isDone())
        {
            await poll.WaitForNextTickAsync(deadline.Token);
        }
    }

    /// <summary>Stops each of the hosts that runs, and starts them together.</summary>
    public Task StartAsync(Build build, params int[] hosts) => Task.WhenAll(hosts.Select(host => Task.Run(async () =>
    {
        await StopAsync(host);
        _apps[host] = Create(host, build);
        await _apps[host]!.StartAsync();
    })));

    /// <summary>Returns when all nodes are up, and that many rings have their leaders.</summary>
    public Task SettleAsync(int rings) => this[0].GetRequiredService<IDikeClient>().Admin.Cluster
        .WaitAsync(status => status.Nodes.Count(node => node.IsUp) == 3 && status.Partitions.Count(one => one.Leader is { Length: > 0 }) == rings)
        .WaitAsync(TimeSpan.FromMinutes(1));

    public async Task StopAsync(int host)
    {
        if (_apps[host] is { } app)
        {
            _apps[host] = null;
            await app.StopAsync();
            await app.DisposeAsync();
        }
    }

    /// <returns>The cookie, or null if the host has no keys.</returns>
    public async Task<string?> TrySignInAsync(int host)
    {
        using HttpResponseMessage response = await _apps[host]!.GetTestClient().GetAsync("/login");
        return response.StatusCode == HttpStatusCode.ServiceUnavailable ? null : response.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
    }

    public async Task<string> SignInAsync(int host)
    {
        string? cookie = null;
        await UntilAsync(async () => (cookie = await TrySignInAsync(host)) is not null);
        return cookie!;
    }

    public async Task<bool> AcceptsAsync(int host, string cookie) => await StatusAsync(host, cookie) == HttpStatusCode.OK;

    public async Task<HttpStatusCode> StatusAsync(int host, string cookie)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/me") { Headers = { { "Cookie", cookie } } };
        using HttpResponseMessage response = await _apps[host]!.GetTestClient().SendAsync(request);
        return response.StatusCode;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, _apps.Length).Select(StopAsync));
        _root.Delete(recursive: true);
    }

    private static string FreeAddress()
    {
        using DikeListener listener = DikeListener.Bind(Loopback.OfItsOwn());
        return listener.Address;
    }

    private WebApplication Create(int host, Build build)
    {
        DirectoryInfo folder = _root.CreateSubdirectory($"host{host}");
        WebApplicationBuilder builder =
            WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Production", ContentRootPath = folder.FullName });
        builder.WebHost.UseTestServer();
        builder.Logging.AddProvider(Log);
        builder.Configuration["Dike:Node:Name"] = folder.Name;
        builder.Configuration["Dike:Node:Listen"] = _addresses[host];
        builder.Configuration["Dike:Node:DataDirectory"] = Path.Combine(folder.FullName, "data");
        builder.Configuration["Dike:Cluster:Seeds"] = string.Join(',', _addresses);
        builder.Configuration["Dike:Client:Timeout"] = "60s";
        builder.Services.AddDikeNode(dike => dike.AddRing<Account>());
        IDataProtectionBuilder keys = builder.Services.AddRouting().AddDataProtection();
        _ = build == Build.PersistsKeys ? keys.PersistKeysToDike() : keys.PersistKeysToFileSystem(folder.CreateSubdirectory("keys"));
        if (build == Build.DeclaresRing)
        {
            builder.Services.AddDikeNode(dike => dike.AddDataProtectionKeys());
        }

        builder.Services.AddDikeProblemDetails().AddAuthorization().AddAuthentication().AddCookie();
        WebApplication app = builder.Build();
        app.UseAuthentication().UseAuthorization();
        app.MapGet("/login", () => Results.SignIn(new(new ClaimsIdentity([new Claim(ClaimTypes.Name, "ann")], "test"))));
        app.MapGet("/me", () => "ann").RequireAuthorization();
        return app;
    }
}
