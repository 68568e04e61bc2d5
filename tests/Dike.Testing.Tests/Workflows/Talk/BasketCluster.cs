namespace Dike.Testing.Tests.Workflows.Talk;

/// <summary>The base of tests that talk to workflows on three nodes. It ends by comparing the replicas.</summary>
public abstract class BasketCluster : IAsyncLifetime
{
    protected DikeTestCluster Cluster { get; private set; } = null!;

    private protected IBasket Basket => Cluster.Client.Basket("a");

    public async ValueTask InitializeAsync() => Cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions()
        .AddStateMachine<Basket>(ring => ring.Partitions = 1).AddStateMachine<Permit>(ring => ring.Partitions = 1)
        .AddStateMachine<Gate>(ring => ring.Partitions = 1).AddStateMachine<Barn>(ring => ring.Partitions = 1)
        .AddStateMachine<Shopper>(ring => ring.Partitions = 1));

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await using DikeTestCluster cluster = Cluster;
        await cluster.VerifyReplicasAsync();
    }

    protected static async Task<string> RejectionAsync(Task call) => (await Assert.ThrowsAsync<CommandRejectedException>(() => call)).RejectionCode;

    /// <summary>Sends an update whose caller waits long, and lets it arrive.</summary>
    private protected async Task<Task<List<int>>> SendAsync(int count, Handling handling = Handling.Now)
    {
        Task<List<int>> call = Cluster.Client.Basket("a", new DikeCallOptions { MaxWait = TimeSpan.FromMinutes(10) })
            .UpdateAsync(new AddItem(count, handling));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        return call;
    }

    protected async Task<List<int>> ItemsAsync() => [.. (await Basket.StateAsync()).Items];
}
