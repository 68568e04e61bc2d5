using Dike.Node.Network;
using Dike.Node.Tests.Running;
using Dike.Node.Tests.Security;
using Dike.Wire;

namespace Dike.Node.Tests.Network;

/// <summary>Which connections need the host's thread pool, and what a node does without it.</summary>
public sealed class StarvedPoolTests : IAsyncDisposable
{
    private const int LargeBytes = 3 << 20;
    private const int ManyClients = ReaderThreads.MaxLasting + ReaderThreads.MaxSpare + 2;

    private readonly List<IAsyncDisposable> _clients = [];
    private TestAuthority? _ca;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));
        _ca?.Dispose();
    }

    [Fact]
    public Task StarvedNode_Plaintext_ReplicatesRelinksAndTakesOrders()
    {
        Tier.FullOnly();
        return StarvedHost.IsThisProcess ? StarvedHost.ServeAsync() : RunAsync(isTls: false);
    }

    [SlowFact]
    public Task StarvedNode_Tls_ReplicatesRelinksAndTakesOrders() =>
        StarvedHost.IsThisProcess ? StarvedHost.ServeAsync() : RunAsync(isTls: true);

    [SampledTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Client_WithoutALastingThread_IsServedByThePool(bool isTls)
    {
        await using TestCluster cluster = await StartAsync(1, isTls);
        DikeClientOptions options = ClientOptions();
        for (int index = 0; index < (isTls ? ReaderThreads.MaxLasting : ManyClients); index++)
        {
            await OpenAsync(cluster, options);
        }

        await using DikeClient dike = await DikeClient.ConnectAsync(cluster.Addresses, options);

        Assert.Equal(1, await dike.Tally("k").AddPaddedAsync(1, new byte[LargeBytes]));
        Assert.Equal(2, await dike.Tally("k").AddAsync(1));
    }

    private async Task RunAsync(bool isTls)
    {
        await using TestCluster cluster = await StartAsync(3, isTls);
        await cluster.Client.Tally("k").AddAsync(1);
        await Eventually.GetAsync(
            () => cluster.Client.Admin.GetStatusAsync(),
            nodes => nodes.All(node => node is { FeatureLevel.Active: > FeatureLevels.Floor, Groups: [_, { Applied: > 0 }] }),
            "the ring on every node");
        await cluster.StopNodeAsync(0);
        await using StarvedHost host = StarvedHost.Start(cluster.OptionsOf(0));
        await host.RequireStarvedAsync();
        DikeClientOptions options = ClientOptions();
        await using DikeClient dike = await DikeClient.ConnectAsync([cluster.Addresses[0]], options);

        // From here on, every quorum includes the starved node.
        await cluster.AbortNodeAsync(1);
        Assert.Equal(2, await dike.Tally("k").AddPaddedAsync(1, new byte[LargeBytes]));
        for (int index = 0; index < (isTls ? Tier.Pick(1, ManyClients) : ManyClients); index++)
        {
            RawCaller caller = await OpenAsync(cluster, options);
            var query = new Call(1, 1, "Tally", 1, true, Consistency.Linearizable, default, 0, 1, 100, "k", default);
            Assert.IsType<CallResult>(await caller.AskAsync(query));
        }

        // Only the starved node can give the restarted one the large command, which is more than a socket buffer holds.
        await cluster.AbortNodeAsync(2);
        await cluster.StartNodeAsync(1);
        Assert.Equal(3, await dike.Tally("k").AddPaddedAsync(1, new byte[LargeBytes]));

        await cluster.StartNodeAsync(2);
        await using DikeClient tool = await DikeClient.ConnectAsync([cluster.Addresses[0]], options);
        await tool.Admin.Cluster.PauseRebalancingAsync();
        Assert.InRange(await tool.Admin.Cluster.SnapshotAsync("Tally").WaitAsync(TestCluster.Bound), 2, 3);
        NodeStatus starved = (await tool.Admin.GetStatusAsync())[0];
        Assert.Null(starved.Error);
        Assert.True(starved.Groups[1].Snapshot > 0);
        await host.RequireStarvedAsync();
    }

    private async Task<TestCluster> StartAsync(int nodes, bool isTls)
    {
        _ca = isTls ? new TestAuthority() : null;
        TestCluster cluster = await TestCluster.StartAsync(nodes, (_, options) => _ca?.Issue(options.Tls, options.Node.Name, DikeRole.Node));
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, nodes);
        return cluster;
    }

    private DikeClientOptions ClientOptions() => _ca?.WithCertificate("ops", DikeRole.Admin) ?? new() { Timeout = TestCluster.Bound };

    private async Task<RawCaller> OpenAsync(TestCluster cluster, DikeClientOptions options)
    {
        RawCaller caller = await RawCaller.ConnectAsync(cluster, options.Tls);
        _clients.Add(caller);
        Assert.IsType<Welcome>(await caller.AskAsync(RawCaller.ClientHello()));
        return caller;
    }
}
