using Dike.Testing;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

/// <summary>The base of tests that run a <see cref="Workflows.Job"/> on one node.</summary>
public abstract class JobCluster : IAsyncLifetime
{
    protected Services Outside { get; } = new();

    protected DikeTestCluster Cluster { get; private set; } = null!;

    protected IJob Job => Cluster.Client.Job("job");

    protected IJob Child => Cluster.Client.Job("child");

    public async ValueTask InitializeAsync() => Cluster = await StartAsync(seed: 1);

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Cluster.DisposeAsync();
    }

    protected Task<DikeTestCluster> StartAsync(int seed, int? level = null) => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Nodes = 1, Seed = seed, Services = Outside }.Configure(node => node.LogAt(level))
            .AddStateMachine<Job>(ring => ring.Partitions = 1).AddStateMachine<Purse>(ring => ring.Partitions = 1));

    protected async Task ThenWaitAsync(Task call, double seconds = 3)
    {
        await call;
        await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(seconds));
    }

    /// <summary>Ends an outage, and gives stray retries the time to show.</summary>
    protected async Task<WorkflowStatus> RecoverAsync()
    {
        Outside.Down.Clear();
        Outside.Broken.Clear();
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(3));
        await Cluster.RunUntilIdleAsync();
        return await Job.StatusAsync();
    }

    protected async Task<IReadOnlyList<DikeOutboxEntry>> OutboxAsync() => (await Cluster.Client.Admin.GetOutboxAsync()).Entries;
}
