using Dike.Testing;

namespace Dike.TestCluster.Tests.Workflows;

/// <summary>The base of tests in which Ann's key owes her 30. It ends by comparing the replicas.</summary>
public abstract class OwedWorkCluster : IAsyncDisposable
{
    protected DikeTestCluster Cluster { get; private set; } = null!;

    protected IDikeClient Client => Cluster.Client;

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await using DikeTestCluster cluster = Cluster;
        await cluster.VerifyReplicasAsync();
    }

    protected static async Task AssertOwesAsync(string work, Task deletion)
    {
        CommandRejectedException refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => deletion);
        Assert.Equal("owed-work", refusal.RejectionCode);
        Assert.Matches($"would drop {work}.*dropWork: true", refusal.Message);
    }

    protected async Task StartAsync(int nodes = 1, int? level = null) => Cluster = await DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Nodes = nodes }.Configure(node => node.LogAt(level))
            .AddStateMachine<Pledge>().AddStateMachine<Loan>(ring => ring.Partitions = 1)
            .AddStateMachine<Cashbox>(ring => ring.Partitions = 1).AddStateMachine<Purse>(ring => ring.Partitions = 1));

    protected Task PassAsync(double minutes) => Cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(minutes));

    protected Task<int> CentsAsync() => Client.Cashbox("ann").CentsAsync();

    protected async Task<DikeOutboxEntry[]> DeadLettersAsync() => [.. (await Client.Admin.GetOutboxAsync()).Entries.Where(one => one.IsDeadLetter)];
}
