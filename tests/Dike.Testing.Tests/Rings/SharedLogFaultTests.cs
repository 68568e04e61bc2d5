using Dike.Node.Groups;
using Dike.Testing.Workloads;

namespace Dike.Testing.Tests.Rings;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

[StateMachine]
public sealed partial class Pantry
{
    private readonly List<int> _jars = [];
    private DateTimeOffset _checkedAt;

    [Command]
    public void Store(int bottles) => _jars.Add(bottles);

    [Command]
    public void Spill()
    {
        _jars.Clear();
        throw new InvalidOperationException("The shelf has broken.");
    }

    [Command]
    public void CheckTomorrow(CommandContext context) => context.After(this, TimeSpan.FromDays(1)).Check();

    [Command]
    public void Check(CommandContext context) => _checkedAt = context.Time;

    [Query]
    public DateTimeOffset CheckedAt() => _checkedAt;

    [Query]
    public int[] Jars() => [.. _jars];
}

public sealed class SharedLogFaultTests
{
    /// <summary>It replays a transaction whose second ring the new build migrates.</summary>
    [SlowFact]
    public Task AcceptedReplay_KeepsATransactionInItsPlace() => new DeployWorkload(18) { SharesLog = true }.RunAsync();

    [Fact]
    public Task DeployWorkload_Passes() => new DeployWorkload(1) { SharesLog = true }.RunAsync();

    [Fact]
    public async Task Undo_RunsNoCommandOfAnotherRing_WithTheSameKey()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeClient dike = cluster.Client;
        await dike.Pantry("a").StoreAsync(1);
        await dike.Pantry("a").StoreAsync(2);

        // The transaction takes the cellar's batch into the pantry's past.
        await Task.WhenAll(Enumerable.Range(0, 8).SelectMany(_ => new[] { dike.TransactAsync(StoreInBoth), dike.Cellar("a").StoreAsync(7) }));
        await Assert.ThrowsAsync<CommandFailedException>(() => dike.Pantry("a").SpillAsync());

        int[] jars = await dike.Pantry("a").JarsAsync();
        Assert.Equal([1, 2], jars);
        await cluster.VerifyReplicasAsync();

        static void StoreInBoth(IDikeTransaction transaction)
        {
            transaction.Cellar("b").Store(1);
            transaction.Pantry("b").Store(1);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Skip_OfAnAppliedSlot_IsRefused(bool hasSnapshot)
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeClient dike = cluster.Client;
        await dike.Cellar("a").StoreAsync(1);
        await dike.Pantry("a").StoreAsync(1);
        await (hasSnapshot ? cluster.SnapshotAndRestoreAsync() : Task.CompletedTask);
        await dike.Pantry("a").StoreAsync(2);
        RingCore leader = cluster.Cluster.Replicas.First(replica => replica is { Machine: nameof(Pantry), IsLeader: true });
        (int group, long slot) = (leader.Description.Group.Value, leader.AppliedRing.Applied.Value);
        await dike.Cellar("a").StoreAsync(2);

        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Admin.SkipAsync(group, slot));

        Assert.Equal("cannot-skip", refusal.RejectionCode);
        int[] jars = await dike.Pantry("a").JarsAsync();
        Assert.Equal([1, 2], jars);
        Assert.Equal(7, await dike.Cellar("a").StoreAsync(4));
        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task Purge_RightAfterADeletion_LeavesNothingOfThatRing()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Cellar("a").StoreAsync(1);
        await cluster.Client.Pantry("a-secret-key").StoreAsync(1);
        await cluster.SnapshotAndRestoreAsync();

        await cluster.Client.Admin.Cluster.DeleteRingAsync(nameof(Pantry), force: true);
        await cluster.Client.Admin.PurgeAsync(TimeSpan.FromMinutes(1));

        Assert.Empty(cluster.Cluster.Nodes.SelectMany(node => DiskSearch.Find(node, "a-secret-key")));
    }

    [Fact]
    public async Task VerifyReplicas_NamesTheKeyOfAHostedRing()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Cellar("a").StoreAsync(1);
        await cluster.Client.Pantry("k").StoreAsync(1);
        await cluster.VerifyReplicasAsync();

        ((Pantry)cluster.Cluster.Replicas.First(replica => replica.Machine == nameof(Pantry)).AppliedRing.States.Find("k")!).Store(2);

        var error = await Assert.ThrowsAsync<DikeTestException>(cluster.VerifyReplicasAsync);
        Assert.Matches("Pantry.* key 'k', first at _jars", error.Message);
    }

    [Fact]
    public async Task AdvanceTime_RunsTheTimerOfAHostedRing_AtItsTime()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Pantry("a").CheckTomorrowAsync();
        DateTimeOffset due = cluster.Now.AddDays(1);

        await cluster.AdvanceTimeAsync(TimeSpan.FromDays(3));

        Assert.Equal(due, await cluster.Client.Pantry("a").CheckedAtAsync(), TimeSpan.FromSeconds(5));
    }

    private static Task<DikeTestCluster> StartAsync() => DikeTestCluster.StartAsync(RingClusters.Options(node =>
    {
        node.StateMachines.AddRing<Cellar>().AddRing<Pantry>();
        node.Rehearse = false;
    }));
}
