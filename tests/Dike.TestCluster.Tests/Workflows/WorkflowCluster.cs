using Dike.Testing;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

/// <summary>The base of tests that run the workflows on three nodes. It ends by comparing the replicas.</summary>
public abstract class WorkflowCluster : IAsyncLifetime
{
    protected Services Outside { get; } = new();

    protected DikeTestCluster Cluster { get; private set; } = null!;

    protected IPurchase Purchase => Cluster.Client.Purchase("child");

    protected IExercise Exercise => Cluster.Client.Exercise("drill");

    public async ValueTask InitializeAsync() => Cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Services = Outside }
        .AddStateMachine<Shelf>(ring => ring.Partitions = 1).AddStateMachine<Purchase>(ring => ring.Partitions = 1)
        .AddStateMachine<Diary>(ring => ring.Partitions = 1).AddStateMachine<Exercise>(ring => ring.Partitions = 1));

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await using DikeTestCluster cluster = Cluster;
        await cluster.VerifyReplicasAsync();
    }

    protected static async Task<string> RejectionAsync(Task call) => (await Assert.ThrowsAsync<CommandRejectedException>(() => call)).RejectionCode;

    protected Task<int> LeftAsync() => Cluster.Client.Shelf("pens").LeftAsync();

    protected async Task<IReadOnlyList<DikeOutboxEntry>> OutboxAsync() => (await Cluster.Client.Admin.GetOutboxAsync()).Entries;

    /// <summary>Makes a call, and lets the workflows run as far as they get without a long wait.</summary>
    protected async Task ThenRunAsync(Task call)
    {
        await call;
        await (Outside.IsStuck ? Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3)) : Cluster.RunUntilIdleAsync());
    }

    protected async Task<WorkflowStatus> DrillAsync(Drill drill)
    {
        await ThenRunAsync(Exercise.StartRunAsync(drill));
        return await Exercise.StatusAsync();
    }

    protected async Task BuyApprovedAsync()
    {
        await Purchase.SignalAsync(new Approval("ann"));
        await ThenRunAsync(Purchase.StartBuyAsync(2));
    }
}
