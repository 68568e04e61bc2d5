using System.Collections.Immutable;
using Dike.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Effects;

/// <summary>The base of tests that run purchases on a test cluster. It records every attempt.</summary>
public abstract class PurchaseCluster : IAsyncDisposable
{
    protected DikeTestCluster Cluster { get; private set; } = null!;

    protected IPurchase Order => Cluster.Client.Purchase("order");

    private protected ImmutableList<(EffectContext Effect, DateTimeOffset At, Gateway Service)> Calls { get; private set; } = [];

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Cluster?.DisposeAsync() ?? default;
    }

    protected static Task<string> Ok(EffectContext effect) => Task.FromResult("ok");

    protected static Task<string> Down(EffectContext effect) => throw new IOException("down");

    protected static Task<string> Hang(EffectContext effect) => new TaskCompletionSource<string>().Task.WaitAsync(effect.CancellationToken);

    protected async Task StartAsync(Func<EffectContext, Task<string>> service, int nodes = 3) =>
        Cluster = await DikeTestCluster.StartAsync<Purchase>(nodes, services: Gateway.Services(effect =>
        {
            Calls = Calls.Add((effect, Cluster.Now, effect.Services.GetRequiredService<Gateway>()));
            return service(effect);
        }));

    protected async Task<string> ResultsWhenIdleAsync()
    {
        await Cluster.RunUntilIdleAsync();
        return await Order.ResultsAsync();
    }
}
