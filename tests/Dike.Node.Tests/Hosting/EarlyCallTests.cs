using Dike.Node.Tests.Running;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Tests.Hosting;

/// <summary>Calls that a host makes before its node runs.</summary>
public sealed class EarlyCallTests : IDisposable
{
    private const int CalledTooEarly = 2127;

    private readonly TemporaryDirectory _directory = new();
    private readonly RecordingLoggers _logs = new();

    public void Dispose()
    {
        _directory.Dispose();
        _logs.Dispose();
    }

    [Fact]
    public async Task BetweenBuildAndRun_WarnsAtOnce_AndIsAnsweredAfterTheStart()
    {
        using IHost host = Build(isStrict: false);

        Task<long>[] calls = [AddAsync(host), AddAsync(host)];

        Assert.Contains("between Build and Run", _logs.Single(CalledTooEarly).Text, StringComparison.Ordinal);
        await host.StartAsync();
        await Task.WhenAll(calls);
        await host.StopAsync();
    }

    [Fact]
    public async Task BetweenBuildAndRun_UnderStrict_Fails_WhileAServiceMayCallInItsConstructor()
    {
        using IHost host = Build(isStrict: true);

        var error = await Assert.ThrowsAsync<DikeUnavailableException>(() => AddAsync(host));

        Assert.Matches("Dike:Strict.*Nothing was sent.*between Build and Run", error.Message);
        await host.StartAsync();
        Assert.Equal(2, await AddAsync(host));
        await host.StopAsync();
    }

    private static Task<long> AddAsync(IHost host) => host.Services.GetRequiredService<IDikeClient>().Tally("k").AddAsync(1);

    private IHost Build(bool isStrict)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<ILoggerFactory>(_logs);
        builder.Services.AddHostedService<EagerService>();
        builder.AddDike(dike => dike.AddRing<Tally>());
        builder.Services.Configure<DikeNodeOptions>(options =>
        {
            options.Strict = isStrict;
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
