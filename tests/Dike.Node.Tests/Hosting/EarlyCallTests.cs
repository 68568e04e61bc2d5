using Dike.Node.Tests.Running;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dike.Node.Tests.Hosting;

/// <summary>Calls that a host makes before its node runs.</summary>
public sealed class EarlyCallTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task BetweenBuildAndRun_Fails_WhileAServiceMayCallInItsConstructor()
    {
        using IHost host = Build();

        var error = await Assert.ThrowsAsync<DikeUnavailableException>(() => AddAsync(host));

        Assert.Matches("too early.*Nothing was sent.*between Build and Run", error.Message);
        await host.StartAsync();
        Assert.Equal(2, await AddAsync(host));
        await host.StopAsync();
    }

    private static Task<long> AddAsync(IHost host) => host.Services.GetRequiredService<IDikeClient>().Tally("k").AddAsync(1);

    private IHost Build()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHostedService<EagerService>();
        builder.AddDike(dike => dike.AddRing<Tally>());
        builder.Services.Configure<DikeNodeOptions>(options =>
        {
            options.Node.Name = "a";
            options.Node.Listen = "127.0.0.1:0";
            options.Node.DataDirectory = _directory.Path;
            options.Client.Timeout = TestCluster.Bound;
        });
        return builder.Build();
    }

    private sealed class EagerService(IDikeClient dike) : IHostedService
    {
        private readonly Task _call = dike.Tally("k").AddAsync(1);

        public Task StartAsync(CancellationToken cancellationToken) => _call;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
