using Dike.Node.Groups;
using Dike.Node.Replicated;

namespace Dike.Testing.Tests.Splits;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>What changes after a split has copied its snapshot reaches the children too. A running effect keeps the ring open meanwhile.</summary>
public sealed class SplitChangeTests : SplitCluster
{
    private static readonly DikeCallOptions Once = new() { IdempotencyKey = "once" };

    private IEnumerable<RingCore> Stalls => Cluster.Cluster.Replicas.Where(replica => replica.Machine == nameof(Stall));

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Changes_AreInTheFirstSnapshot_WhichAnOrdinaryOneReplaces(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        Task split = await CopyAsync();

        int[] answers = await ChangeAsync();
        await FinishAsync(split);
        Assert.All(Stalls, child => Assert.False(child.Indexes.IsBusy));
        Assert.All(Stalls, child => Assert.Equal(ContentFormat.WithChanges, child.Log.Snapshots.Format));
        await CrashAsync();

        await AssertChangedAsync(answers);
        Assert.DoesNotContain(Stalls, child => child.Log.Snapshots.Format == ContentFormat.WithChanges);
    }

    [SlowTheory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task FounderThatMissesTheSwitch_FetchesSnapshotsWithChanges(bool areOthersOnDisk, bool isOnDisk)
    {
        var options = new DikeTestClusterOptions();
        options.ConfigureNode += (node, settings) =>
        {
            if (node.Name == "node-3" ? isOnDisk : areOthersOnDisk)
            {
                KeepRecordsOnDisk(node, settings);
            }
        };
        await StartAsync(options.AddStateMachine<Stall>(ring => ring.Partitions = 1));
        Task split = await CopyAsync();
        int[] answers = await ChangeAsync();

        await Cluster.Nodes[2].KillAsync();
        await FinishAsync(split);
        await Cluster.Nodes[2].RestartAsync();

        await Cluster.Cluster.UntilAsync("the fetch", () => Stalls.Count(child => child.Log.Snapshots.Format == ContentFormat.WithChanges) == 12);
        await AssertChangedAsync(answers);
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cancel_LeavesNoDraftLayerOrTracker(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        Task split = await CopyAsync();
        int[] answers = await ChangeAsync();

        await Admin.Cluster.CancelSplitAsync(nameof(Stall));
        await RejectionAsync(split);
        Outside.Hold!.SetResult();
        await SettleAsync();

        Assert.All(Cluster.Nodes, node => Assert.False(Workloads.Splitter.HasLeftovers(node.Node)));
        await AssertChangedAsync(answers);
    }

    /// <returns>The split, once every replica has copied its snapshot.</returns>
    private async Task<Task> CopyAsync()
    {
        await AddToAllAsync(1);
        await OnAllAsync(key => Client.Stall(key).AddHourlyAsync(1000));
        await BalanceAsync();
        Outside.Hold = new TaskCompletionSource();
        await Client.Stall("buyer").OrderAsync(1);
        Task split = Admin.Cluster.SplitRingAsync(nameof(Stall), 4);
        await Admin.Cluster.WaitAsync(status => status.Split is { Phase: DikeSplitPhase.Preparing, CopiedReplicas: 3 });
        return split;
    }

    private async Task<int[]> ChangeAsync()
    {
        int[] answers = await AddToAllAsync(10, Once);
        await OnAllAsync(key => Client.Stall(key).StopAddingAsync(1000));
        await OnAllAsync(key => Client.Stall(key).AddLaterAsync(100));
        await OnAllAsync(key => Client.Stall(key).MoveAsync("Oslo"));
        Assert.Equal(DikeSplitPhase.Preparing, (await Admin.Cluster.GetStatusAsync()).Split!.Phase);
        return answers;
    }

    private async Task FinishAsync(Task split)
    {
        Outside.Hold!.SetResult();
        await split;
        await Cluster.Cluster.UntilAsync("the parent's deletion", () => Stalls.All(replica => replica.AppliedRing.Tables.Lineage is not null));
    }

    private async Task AssertChangedAsync(int[] answers)
    {
        Assert.Equal(answers, await AddToAllAsync(10, Once));
        Assert.Equal(Keys, await Client.StallPartitions().ByTown("Oslo").KeysAsync().Order().ToArrayAsync());
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(10));
        await AssertStocksAsync(111);
        await Cluster.VerifyReplicasAsync();
    }
}
