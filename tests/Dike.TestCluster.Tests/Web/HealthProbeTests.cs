using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Dike.TestCluster.Tests.Web;

public sealed class HealthProbeTests
{
    private static readonly string[] Paths = ["started", "live", "ready", "caught-up", "quorum", "backup", "outbox"];

    [Fact]
    public async Task EachProbe_RunsItsOwnCheckOfTheNode_AndFailsWhileDegraded()
    {
        string degraded = "";
        await using WebApplication app = await StartAsync(name => name == degraded ? HealthCheckResult.Degraded() : HealthCheckResult.Healthy());

        foreach (string path in Paths)
        {
            degraded = $"dike_{path.Replace('-', '_')}";
            string[] answers = await Task.WhenAll(Paths.Select(one => GetAsync(app, one)));
            Assert.Equal(Paths.Select(one => one == path ? "503 Degraded" : "200 Healthy"), answers);
        }
    }

    [Theory]
    [InlineData(HealthStatus.Healthy, DeployState.None, "200 Deployed")]
    [InlineData(HealthStatus.Healthy, null, "200 Deployed")]
    [InlineData(HealthStatus.Healthy, DeployState.Standby, "503 Waiting")]
    [InlineData(HealthStatus.Healthy, DeployState.Switching, "503 Waiting")]
    [InlineData(HealthStatus.Degraded, DeployState.None, "503 Waiting")]
    [InlineData(HealthStatus.Unhealthy, DeployState.None, "503 Waiting")]
    [InlineData(HealthStatus.Healthy, DeployState.Refused, "503 Refused")]
    [InlineData(HealthStatus.Unhealthy, DeployState.Refused, "503 Refused")]
    public async Task Deployed_SaysWhetherTheBuildServes(HealthStatus status, DeployState? deploy, string expected)
    {
        Dictionary<string, object>? data = deploy is { } state ? new() { ["deploy"] = state } : null;
        await using WebApplication app = await StartAsync(_ => new HealthCheckResult(status, data: data));

        Assert.Equal(expected, await GetAsync(app, "deployed"));
    }

    [Fact]
    public async Task FailingProbes_LogNoWarning_UnlikeTheAppsOwnChecks_AndACheckThatThrows()
    {
        using var log = new WarningLog();
        await using WebApplication app = await StartAsync(
            name => name == "dike_outbox" ? throw new InvalidOperationException("broken") : HealthCheckResult.Unhealthy("starting"),
            services => services.AddSingleton<ILoggerProvider>(log).AddHealthChecks().AddCheck("own", () => HealthCheckResult.Degraded()));

        Assert.Equal(("503 Unhealthy", "503 Waiting"), (await GetAsync(app, "caught-up"), await GetAsync(app, "deployed")));
        Assert.Empty(log.Lines);

        HealthCheckService standard = app.Services.GetRequiredService<HealthCheckService>();
        await standard.CheckHealthAsync(check => check.Name == "own", TestContext.Current.CancellationToken);
        Assert.Equal(("503 Unhealthy", "503 Unhealthy"), (await GetAsync(app, "outbox"), await GetAsync(app, "outbox")));
        Assert.Equal(["103", "3015"], log.Lines.Select(line => line.Split(' ')[0]));
    }

    [Fact]
    public async Task AppWithoutANode_IsRefused()
    {
        InvalidOperationException error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => TestApp.StartAsync("Production", services => services.AddHealthChecks(), app => app.MapDikeHealthChecks()));

        Assert.Contains("AddDike", error.Message, StringComparison.Ordinal);
    }

    /// <summary>The checks have the names that a node registers, and scripted results.</summary>
    private static Task<WebApplication> StartAsync(Func<string, HealthCheckResult> judge, Action<IServiceCollection>? register = null)
    {
        using ServiceProvider ofNode = new ServiceCollection().AddDikeNode(_ => { }).BuildServiceProvider();
        string[] names = [.. ofNode.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations.Select(check => check.Name)];
        return TestApp.StartAsync(
            "Production",
            services =>
            {
                Array.ForEach(names, name => services.AddHealthChecks().AddCheck(name, () => judge(name)));
                register?.Invoke(services);
            },
            app => app.MapDikeHealthChecks());
    }

    private static async Task<string> GetAsync(WebApplication app, string probe)
    {
        using HttpClient http = app.GetTestClient();
        using HttpResponseMessage response = await http.GetAsync(new Uri($"/health/{probe}", UriKind.Relative));
        return $"{response.StatusCode:D} {await response.Content.ReadAsStringAsync()}";
    }
}
