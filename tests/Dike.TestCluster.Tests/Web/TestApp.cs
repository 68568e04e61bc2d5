using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dike.TestCluster.Tests.Web;

internal static class TestApp
{
    /// <summary>Starts a web app in memory, or on a loopback port.</summary>
    public static async Task<WebApplication> StartAsync(
        string environment, Action<IServiceCollection> register, Action<WebApplication> map, bool listens = false)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = environment });
        _ = listens ? builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0") : builder.WebHost.UseTestServer();
        register(builder.Services.AddRouting().AddHostedService<StopOnDispose>());
        WebApplication app = builder.Build();
        map(app);
        await app.StartAsync();
        return app;
    }

    /// <summary>Disposing a host does not stop it, and a dashboard that is not stopped keeps listening to the metrics of later tests.</summary>
    private sealed class StopOnDispose(IHostApplicationLifetime lifetime) : BackgroundService
    {
        public override void Dispose()
        {
            lifetime.StopApplication();
            base.Dispose();
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
