using Dike.Node;
using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class ScalingTests
{
    private const string Ring = "Account";

    private static readonly string[] Keys = [.. Enumerable.Range(0, 30).Select(number => $"key-{number}")];

    [SlowFact]
    public async Task OneNode_GrowsToFive_AndItsRingTakesEveryReplicaCount()
    {
        await using DikeTestCluster cluster = await StartAsync(1, 8);
        foreach (int size in (int[])[1, 3, 3, 5])
        {
            await cluster.AddNodeAsync();
            ClusterStatus status = size == 1 ? await UntilAsync(cluster, now => now.IsBalanced) : await BalancedAsync(cluster);
            Assert.Equal((size, Math.Min(size, 3)), (status.Directory.Members.Length, status.Partitions[0].Members.Length));
        }

        foreach (int replicas in (int[])[5, 1, 5, 3, 1])
        {
            await cluster.Client.Admin.Cluster.SetReplicasAsync(Ring, replicas);
            Assert.All((await BalancedAsync(cluster)).Partitions, partition => Assert.Equal(replicas, partition.Members.Length));
        }

        await cluster.SnapshotAndRestoreAsync();
        Assert.Single((await BalancedAsync(cluster)).Partitions[0].Members);
    }

    [SlowFact]
    public async Task RollingRestart_LeadersAreEvenWithinTenVirtualSeconds()
    {
        await using DikeTestCluster cluster = await StartAsync(3, 24);
        foreach (DikeTestNode node in cluster.Nodes)
        {
            await node.KillAsync();
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2));
            await node.RestartAsync();
        }

        DateTimeOffset start = cluster.Now;

        Assert.Equal([8, 8, 8], (await BalancedAsync(cluster)).Nodes.Select(node => node.Leaders));
        Assert.InRange((cluster.Now - start).TotalSeconds, 0, 10);
    }

    [Fact]
    public async Task TransferLeadership_BackAndForth_NeverWaitsForAnEarlierTransfer()
    {
        await using DikeTestCluster cluster = await StartAsync(3, 1);
        for (int round = 0; round < 10; round++)
        {
            string wanted = cluster.Nodes[round % 2].Name;
            DateTimeOffset start = cluster.Now;

            await cluster.Client.Admin.Cluster.TransferLeadershipAsync(Ring, 0, wanted);

            await UntilAsync(cluster, now => now.Partitions[0].Leader == wanted);
            Assert.InRange((cluster.Now - start).TotalSeconds, 0, 2);
        }
    }

    [Fact]
    public async Task Paused_OnlyManualMovesRun_AndTheyStayAfterwards()
    {
        await using DikeTestCluster cluster = await StartAsync(3, 8);
        IDikeClusterAdmin admin = cluster.Client.Admin.Cluster;
        await admin.PauseRebalancingAsync();
        await cluster.AddNodeAsync();
        await admin.MoveReplicaAsync(Ring, 7, "node-1", "node-4");
        await admin.TransferLeadershipAsync(Ring, 7, "node-4");

        ClusterStatus status = await UntilAsync(cluster, now => now.Partitions[7] is { Leader: "node-4", IsPlaced: true });
        Assert.Equal((1, "rebalancing is paused"), (status.Nodes[3].Replicas, status.WaitsFor));

        await admin.ResumeRebalancingAsync();
        Assert.Equal(["node-4", "node-2", "node-3"], (await BalancedAsync(cluster)).Partitions[7].Members.OrderBy(node => (node != "node-4", node)));
    }

    [Fact]
    public async Task ReplaceAfter_WaitsForASpareNode_ThenRemovesTheDeadOne_WhichStopsWhenItReturns()
    {
        await using DikeTestCluster cluster = await StartAsync(3, 4, node => node.Cluster.ReplaceAfter = TimeSpan.FromSeconds(5));
        await cluster.Nodes[0].KillAsync();
        DateTimeOffset start = cluster.Now;
        Assert.Equal(NodeState.Active, (await UntilAsync(cluster, _ => cluster.Now > start.AddSeconds(8))).Nodes[0].State);

        await cluster.AddNodeAsync();

        Assert.Equal(["node-2", "node-3", "node-4"], (await BalancedAsync(cluster)).Nodes.Select(node => node.Name));
        await cluster.Nodes[0].RestartAsync();
        await UntilAsync(cluster, _ => !cluster.Nodes[0].IsRunning);
    }

    [Fact]
    public async Task DeleteRing_LosesItsData_AndANewRingGetsNewGroups()
    {
        await using DikeTestCluster cluster = await StartAsync(3, 3);
        IDikeAdmin admin = cluster.Client.Admin;
        IAccount account = cluster.Client.Account("a", new DikeCallOptions { Ring = "other" });
        await admin.CreateRingAsync(Ring, 3, 3, "other");
        await account.DepositAsync(5);
        var declared = await Assert.ThrowsAsync<CommandRejectedException>(() => admin.Cluster.DeleteRingAsync(Ring));
        Assert.Equal("ring-declared", declared.RejectionCode);

        await admin.Cluster.DeleteRingAsync("other");
        await BalancedAsync(cluster);

        await Assert.ThrowsAsync<DikeNotFoundException>(() => account.BalanceAsync());
        await admin.CreateRingAsync(Ring, 3, 3, "other");
        await cluster.SnapshotAndRestoreAsync();
        Assert.Equal(0, await account.BalanceAsync());
        Assert.All(await admin.GetStatusAsync(), node => Assert.Equal([0, 1, 2, 3, 7, 8, 9], node.Groups.Select(group => group.Group)));
    }

    [Fact]
    public async Task LostPartition_BlocksTheRemoval_UntilItIsForced()
    {
        await using DikeTestCluster cluster = await StartAsync(5, 4);
        IDikeClusterAdmin admin = cluster.Client.Admin.Cluster;
        await cluster.Client.Admin.CreateRingAsync(Ring, 1, 1, "single");
        DikeTestNode owner = cluster.LeaderOf<Account>("a", "single");
        await admin.TransferLeadershipAsync("single", 0, owner.Name);
        await owner.KillAsync();

        Assert.Equal("no-quorum", (await Assert.ThrowsAsync<CommandRejectedException>(() => admin.RemoveNodeAsync(owner.Name))).RejectionCode);
        await admin.RemoveNodeAsync(owner.Name, force: true);
        await admin.DeleteRingAsync("single", force: true);

        Assert.Equal(4, (await BalancedAsync(cluster)).Nodes.Length);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(Durability.Synced)]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public async Task DrainAndActivate_MoveReplicasAwayAndBack(Durability durability)
    {
        await using DikeTestCluster cluster = await StartAsync(5, 5, durability: durability);
        IDikeClusterAdmin admin = cluster.Client.Admin.Cluster;

        await admin.DrainNodeAsync("node-1");
        Assert.Equal(NodeState.Drained, (await BalancedAsync(cluster)).Nodes[0].State);
        await cluster.Nodes[0].RestartAsync();
        await admin.ActivateNodeAsync("node-1");

        Assert.Equal(3, (await BalancedAsync(cluster)).Nodes[0].Replicas);
        await cluster.Nodes[0].RestartAsync();
        await BalancedAsync(cluster);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(Durability.Synced, false)]
    [InlineData(Durability.Synced, true)]
    [InlineData(Durability.Buffered, false)]
    [InlineData(Durability.Memory, true)]
    public async Task RecoverPartition_FromALaggingReplica_DiscardsTheLogsOfMembersThatReturn(Durability durability, bool returnAtOnce)
    {
        await using DikeTestCluster cluster = await StartAsync(5, 1, durability: durability);
        IDikeClusterAdmin admin = cluster.Client.Admin.Cluster;
        PartitionPlacement partition = (await BalancedAsync(cluster)).Partitions[0];
        DikeTestNode[] members = [.. cluster.Nodes.Where(node => partition.Members.Contains(node.Name))];
        await cluster.SnapshotAndRestoreAsync();
        await members[0].KillAsync();
        await cluster.Client.Account("late").DepositAsync(100);
        await Task.WhenAll(members[1..].Select(node => node.KillAsync()));
        await members[0].RestartAsync();

        PartitionRecovery recovery = await admin.AssessRecoveryAsync(Ring, 0);
        Assert.Equal((members[0].Name, true, 2), (recovery.Node, recovery.MayLoseCommands, recovery.Missing.Length));
        await admin.RecoverPartitionAsync(recovery);
        if (returnAtOnce)
        {
            await members[0].KillAsync();
            await Task.WhenAll(members[1..].Select(node => node.RestartAsync()));
            await members[0].RestartAsync();
        }

        await cluster.Client.Account("late").DepositAsync(1);
        await Task.WhenAll(members.Where(node => !node.IsRunning).Select(node => node.RestartAsync()));

        Assert.Equal(3, (await BalancedAsync(cluster)).Partitions[0].Members.Length);
        await cluster.SnapshotAndRestoreAsync();
        Assert.Equal(1, await cluster.Client.Account("late").BalanceAsync());
    }

    private static async Task<DikeTestCluster> StartAsync(
        int nodes, int partitions, Action<DikeNodeOptions>? configure = null, Durability durability = Durability.Synced)
    {
        DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = nodes }
            .AddStateMachine<Account>(ring => (ring.Partitions, ring.Replicas, ring.Durability) = (partitions, 3, durability))
            .Configure(node => configure?.Invoke(node)));
        foreach ((int index, string key) in Keys.Index())
        {
            await cluster.Client.Account(key).DepositAsync(index);
        }

        return cluster;
    }

    private static Task<ClusterStatus> UntilAsync(DikeTestCluster cluster, Func<ClusterStatus, bool> condition)
    {
        DateTimeOffset end = cluster.Now.AddMinutes(1);
        return cluster.Client.Admin.Cluster.WaitAsync(status => cluster.Now < end ? condition(status) : throw new TimeoutException(status.WaitsFor));
    }

    /// <summary>Also checks that the nodes are even, that no data is lost and that the replicas agree.</summary>
    private static async Task<ClusterStatus> BalancedAsync(DikeTestCluster cluster)
    {
        ClusterStatus status = await UntilAsync(cluster, now => now.IsBalanced);
        ClusterNode[] active = [.. status.Nodes.Where(node => node.State == NodeState.Active)];
        Assert.InRange(active.Max(node => node.Replicas) - active.Min(node => node.Replicas), 0, 1);
        Assert.InRange(active.Max(node => node.Leaders) - active.Min(node => node.Leaders), 0, 1);
        foreach ((int index, string key) in Keys.Index())
        {
            Assert.Equal(index, await cluster.Client.Account(key).BalanceAsync());
        }

        Assert.All(await cluster.Client.Admin.Cluster.CheckAsync(), check => Assert.True(check.Agrees));
        return status;
    }
}
