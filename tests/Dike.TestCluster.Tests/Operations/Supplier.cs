using Dike.Node;
using Dike.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Operations;

/// <summary>The outside world of a <see cref="Depot"/>, and clusters that call it.</summary>
internal sealed class Supplier
{
    public bool IsDown { get; set; }

    public List<Guid> Sales { get; } = [];

    public static Task SettleAsync(DikeTestCluster cluster) => cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3));

    public Task<int> SellAsync(Guid id, int count)
    {
        Sales.Add(IsDown ? throw new IOException("the supplier is down") : id);
        return Task.FromResult(count);
    }

    public Task<DikeTestCluster> StartAsync(Action<DikeNodeOptions>? configure = null) => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Services = new ServiceCollection().AddSingleton(this).BuildServiceProvider() }
            .AddStateMachine<Depot>().Configure(node => configure?.Invoke(node)));

    /// <summary>Key "a" has a failing effect for 1, a message of 2 to key "b" of the missing ring "far", and a dead letter of 4 at "shut".</summary>
    public async Task<DikeTestCluster> StartStuckAsync(Action<DikeNodeOptions>? configure = null)
    {
        IsDown = true;
        DikeTestCluster cluster = await StartAsync(configure);
        await cluster.Client.Depot("shut").ShutAsync(true);
        await cluster.Client.Depot("a").OrderAsync(1);
        await cluster.Client.Depot("a").MoveAsync("far", "b", 2);
        await cluster.Client.Depot("a").MoveAsync("Depot", "shut", 4);
        await SettleAsync(cluster);
        return cluster;
    }
}
