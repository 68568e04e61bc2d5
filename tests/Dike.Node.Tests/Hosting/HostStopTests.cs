using Dike.Node.Hosting;
using Dike.Node.Tests.Running;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dike.Node.Tests.Hosting;

/// <summary>A host has begun to stop, and something keeps it from reaching its node.</summary>
public sealed class HostStopTests
{
    [SlowFact]
    public async Task HostIsHeld_WaitsEnd_NodeStops_AndCallsContinueOnItsPeers()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        using IHost host = await MoveIntoHostAsync(cluster, "100ms");
        IDikeClient client = host.Services.GetRequiredService<IDikeClient>();
        Task deferred = client.Tally("k", new() { MaxWait = TimeSpan.FromHours(1) }).AddSlowlyAsync(1, TimeSpan.FromHours(1));
        await Eventually.GetAsync(() => client.Tally("k").ReadAsync(), sum => sum == 1, "the deferred command");
        Task waitingReader = client.Tally("k").WatchReadAsync().CountAsync().AsTask();
        await using IAsyncEnumerator<long> busyReader = client.Tally("k").WatchReadAsync().GetAsyncEnumerator();
        await busyReader.MoveNextAsync();

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        await NodeOf(host).Completion.WaitAsync(TestCluster.Bound);

        Assert.Equal(Outcome.Unknown, (await CancelledAsync(deferred)).Outcome);
        await CancelledAsync(waitingReader);
        await CancelledAsync(busyReader.MoveNextAsync().AsTask());
        Assert.Equal(3, await client.Tally("k").AddAsync(2));
        await host.StopAsync();
    }

    [SlowFact]
    public async Task StoppingCallbackBlocks_NodeStopsMeanwhile()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        using IHost host = await MoveIntoHostAsync(cluster, "0");
        var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
        bool hasStopped = false;
        lifetime.ApplicationStopping.Register(() => hasStopped = SpinWait.SpinUntil(() => NodeOf(host).Completion.IsCompleted, TestCluster.Bound));

        lifetime.StopApplication();

        Assert.True(hasStopped);
    }

    [Fact]
    public async Task WithinTheDelay_EverythingWorks_AndAFreeHostDoesNotWaitForIt()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        using IHost host = await MoveIntoHostAsync(cluster, "01:00:00");
        ITally tally = host.Services.GetRequiredService<IDikeClient>().Tally("k", new() { MaxWait = TimeSpan.FromMinutes(1) });
        Task<long> watched = tally.WatchReadAsync().FirstAsync(sum => sum > 0).AsTask();

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Assert.Equal(1, await tally.AddSlowlyAsync(1, TimeSpan.FromMilliseconds(100)));
        Assert.Equal(1, await watched.WaitAsync(TestCluster.Bound));
        await host.StopAsync().WaitAsync(TestCluster.Bound);
    }

    private static DikeNode NodeOf(IHost host) => host.Services.GetRequiredService<HostedNode>().Node!;

    private static Task<DikeCanceledException> CancelledAsync(Task call) =>
        Assert.ThrowsAsync<DikeCanceledException>(() => call.WaitAsync(TestCluster.Bound));

    /// <summary>Restarts the first node within a host.</summary>
    private static async Task<IHost> MoveIntoHostAsync(TestCluster cluster, string delay)
    {
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, cluster.Nodes.Length);
        await cluster.StopNodeAsync(0);
        DikeNodeOptions former = cluster.OptionsOf(0);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection([new("Dike:MaxStopDelay", delay)]);
        builder.AddDike(dike => dike.AddStateMachine<Tally>().Configure(options =>
        {
            options.Node = former.Node;
            options.Cluster = former.Cluster;
            options.Client.Timeout = TestCluster.Bound;
        }));
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
