using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dike.TestCluster.Tests.Effects;

/// <summary>One real node in a host, on loopback.</summary>
public sealed class HostedEffectTests : IDisposable
{
    private static readonly DikeCallOptions Once = new() { IdempotencyKey = "once" };

    private readonly string _folder = Directory.CreateTempSubdirectory("dike-effects-").FullName;
    private readonly ConcurrentQueue<string> _served = [];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task StartingHost_GetsTheEffectsThatItAwaits_AndTheBacklogWaits()
    {
        var tried = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await RunAsync(Fail, async client =>
        {
            _ = client.Purchase("repeated", Once).CheckoutAsync();
            await tried.Task;
            await Task.WhenAll(Enumerable.Range(0, 100).Select(key => client.Purchase($"{key}").PayAsync(Way.Card)));
        });

        await RunAsync(Serve, StartAsync, () => _served.Count == 103);

        Task<string> Fail(EffectContext effect)
        {
            tried.TrySetResult();
            throw new IOException("down");
        }

        async Task StartAsync(IDikeClient client)
        {
            Assert.Equal("ok", await client.Purchase("new").CheckoutAsync());
            Assert.Equal("ok", await client.Purchase("repeated", Once).CheckoutAsync());
            await client.Purchase("polled").PayAsync(Way.Card);
            await UntilAsync(() => _served.Contains("polled"));
            Assert.Equal(["new", "repeated", "polled"], _served);
        }
    }

    [SlowFact]
    public async Task StoppingHost_LetsARunningEffectEnd()
    {
        await RunAsync(ServeUntilTheNodeStopsAsync, client => client.Purchase("order").PayAsync(Way.Card), () => !_served.IsEmpty);

        await RunAsync(Serve, async client => Assert.Equal("late", await client.Purchase("order").ResultsAsync()));

        Assert.Single(_served);

        async Task<string> ServeUntilTheNodeStopsAsync(EffectContext effect)
        {
            IDikeClient client = effect.Services.GetRequiredService<IDikeClient>();
            IHostApplicationLifetime lifetime = effect.Services.GetRequiredService<IHostApplicationLifetime>();
            await Serve(effect);
            await UntilAsync(() => lifetime.ApplicationStopping.IsCancellationRequested);

            // An effect may call the cluster while the node waits for it.
            for (int call = 0; call < 20; call++)
            {
                await client.Purchase("other").DropAsync();
            }

            return "late";
        }
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!condition())
        {
            await poll.WaitForNextTickAsync(patience.Token);
        }
    }

    private Task<string> Serve(EffectContext effect)
    {
        _served.Enqueue(effect.Key);
        return Task.FromResult("ok");
    }

    private async Task RunAsync(Func<EffectContext, Task<string>> service, Func<IDikeClient, Task> atStart, Func<bool>? until = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddScoped(_ => new Gateway(service));
        builder.Services.AddHostedService(services => new Starter(() => atStart(services.GetRequiredService<IDikeClient>())));
        builder.Services.AddDikeNode(dike => dike.Configure(options =>
        {
            options.StateMachines.Add<Purchase>(ring => ring.Partitions = 1);
            options.Node.Name = "one";
            options.Node.Listen = "127.0.0.1:0";
            options.Node.DataDirectory = _folder;
            options.Client.Timeout = TimeSpan.FromMinutes(1);
            options.MaxStopDelay = TimeSpan.FromMinutes(1);
        }));
        using IHost host = builder.Build();
        await host.StartAsync();
        await UntilAsync(until ?? (() => true));
        await host.StopAsync();
    }

    private sealed class Starter(Func<Task> start) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => start();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
