using Dike.Node.Hosting;
using Dike.Node.Tests.Running;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Dike.Node.Tests.Hosting;

/// <summary>The rollout of a build that calls its new machine while its host starts.</summary>
public sealed class StartupDeployTests
{
    [SlowFact]
    public async Task CallsInABackgroundService_OutlastTheirTimeout_ButNotThoseOfARequest()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        using IHost first = Build(cluster, 0), second = Build(cluster, 1), third = Build(cluster, 2);
        IHost[] hosts = [first, second, third];
        List<Task> starts = [];
        foreach (IHost host in hosts)
        {
            await cluster.StopNodeAsync(starts.Count);
            await host.StartAsync();
            Task? request = host == first ? AsRequest(() => host.Services.GetRequiredService<IDikeClient>().Faucet("k").PourAsync(1)) : null;
            starts.Add(host.Services.GetServices<IHostedService>().OfType<Seeder>().Single().ExecuteTask!);
            await Eventually.TrueAsync(() => CaughtUpHealthCheck.Judge(NodeOf(host)).Status == HealthStatus.Healthy, "dike_caught_up");
            if (host == first)
            {
                await Assert.ThrowsAsync<DikeUnavailableException>(() => request!.WaitAsync(TestCluster.Bound));
                Assert.False(starts[0].IsCompleted);
            }
        }

        await Task.WhenAll(starts).WaitAsync(TestCluster.Bound);
    }

    [Fact]
    public async Task WaitingCall_EndsWhenTheHostStops()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await cluster.StopNodeAsync(0);
        using IHost host = Build(cluster, 0, holdsStart: true);
        Task start = host.StartAsync();
        await Eventually.TrueAsync(() => NodeOf(host)?.Monitor.Rings?.IsPostponed("Faucet") == true, "the postponed ring");

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start.WaitAsync(TestCluster.Bound));
    }

    [SlowFact]
    public async Task CallInStartAsync_FailsTheStart_AndSaysWhereToCall()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await cluster.StopNodeAsync(0);
        using IHost host = Build(cluster, 0, holdsStart: true);

        var error = await Assert.ThrowsAsync<DikeUnavailableException>(() => host.StartAsync().WaitAsync(TestCluster.Bound));

        Assert.Matches("too early.*stalls the rollout.*BackgroundService", error.Message);
    }

    /// <summary>A web server passes no execution context on to a request.</summary>
    private static Task AsRequest(Func<Task> handler)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(handler);
        }
    }

    private static DikeNode? NodeOf(IHost host) => host.Services.GetRequiredService<HostedNode>().Node;

    private static IHost Build(TestCluster cluster, int index, bool holdsStart = false)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Dike:Node:Name"] = TestCluster.NameOf(index),
            ["Dike:Node:Listen"] = cluster.Addresses[index],
            ["Dike:Node:DataDirectory"] = cluster.DirectoryOf(index),
            ["Dike:Client:Timeout"] = "10s",
            ["Dike:Cluster:Seeds:0"] = cluster.Addresses[0],
            ["Dike:Cluster:Seeds:1"] = cluster.Addresses[1],
            ["Dike:Cluster:Seeds:2"] = cluster.Addresses[2],
        });
        builder.AddDike(dike => dike.AddStateMachine<Tally>().AddStateMachine<Faucet>(machine => machine.Partitions = 1));
        builder.Services.AddHostedService(services => new Seeder(services.GetRequiredService<IDikeClient>(), holdsStart));
        return builder.Build();
    }

    /// <summary>It passes no token, like much code in applications.</summary>
    private sealed class Seeder(IDikeClient dike, bool holdsStart) : BackgroundService
    {
        public override Task StartAsync(CancellationToken cancellationToken) =>
            holdsStart ? ExecuteAsync(cancellationToken) : base.StartAsync(cancellationToken);

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
            dike.Faucet("k").PourAsync(1, CancellationToken.None),
            dike.TransactAsync(transaction => transaction.Faucet("k").Pour(1), new() { IdempotencyKey = "seed" }, CancellationToken.None));
    }
}
