using Dike.Benchmarks.Deploys;
using Dike.Node;
using Dike.Tests;

namespace Dike.EndToEnd.Tests;

/// <summary>The base of tests that deploy edited wallets to real processes. All waits share one deadline.</summary>
public abstract class WalletDeploy : IAsyncDisposable
{
    private readonly CancellationTokenSource _deadline;

    protected WalletDeploy(TimeSpan? deadline = null)
    {
        _deadline = new CancellationTokenSource(deadline ?? TimeSpan.FromMinutes(4));
        Cluster = new WalletCluster(Token);
    }

    private protected WalletCluster Cluster { get; }

    protected CancellationToken Token => _deadline.Token;

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        Array.ForEach(Cluster.Nodes, node => TestContext.Current.TestOutputHelper?.WriteLine(node.Log));
        _deadline.Dispose();
        GC.SuppressFinalize(this);
    }

    protected Task StartAsync(int nodes, int partitions) => Cluster.StartAsync(
        [.. Enumerable.Range(0, nodes).Select(_ => FreeAddress())], partitions, new DikeClientOptions { Timeout = TimeSpan.FromSeconds(30) });

    protected Task<long> PayAsync(int amount, string key = "key") => Cluster.Client.Wallet(key).PayAsync(amount, Token);

    protected async Task<long> SpentAsync() => (await Cluster.Client.Wallet("key").ReadAsync(Token)).Spent;

    protected async Task AssertCappedAsync() =>
        Assert.Equal("too-much", (await Assert.ThrowsAsync<CommandRejectedException>(() => PayAsync(1000))).RejectionCode);

    protected static string FreeAddress()
    {
        using DikeListener listener = DikeListener.Bind(Loopback.OfItsOwn());
        return listener.Address;
    }
}
