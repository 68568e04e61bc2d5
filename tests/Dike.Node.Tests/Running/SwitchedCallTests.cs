using Dike.Wire;

namespace Dike.Node.Tests.Running;

/// <summary>Calls that begin before a deploy changes their signatures, and end or are repeated after it.</summary>
public sealed class SwitchedCallTests
{
    private static readonly OldGoods Tea = new("tea", 2);
    private static readonly NewGoods NewTea = new("tea", 2);
    private static readonly DikeCallOptions Keyed = new() { IdempotencyKey = "order-1" };

    private readonly bool[] _isNew = new bool[3];

    [SlowFact]
    public async Task Retries_ThroughADeployAndItsRollback_GetTheirFirstResults()
    {
        await using TestCluster cluster = await StartAsync(nodes: 3, replicas: 3);
        await using DikeClient client = await cluster.ConnectAsync();
        var byId = new DikeCallOptions { CommandId = new CommandId(TimeProvider.System.GetUtcNow().UtcTicks, 7, 1) };
        await RepeatAsync();

        foreach ((bool isNew, int node) in new[] { (true, 0), (true, 1), (true, 2), (false, 2), (false, 0), (false, 1) })
        {
            await DeployAsync(cluster, isNew, node);
            await RepeatAsync();
        }

        Assert.Equal(6, await client.OldStore("k").PlusAsync(0));
        await cluster.RequireEqualReplicasAsync("the rollback", "Store", KeyRing.PartitionOf("k", 3));

        async Task RepeatAsync()
        {
            Assert.Equivalent(new OldReceipt(2, [Tea]), await client.OldStore("k", Keyed).PutAsync(Tea));
            Assert.Equivalent(new NewReceipt(2, [NewTea]), await client.NewStore("k", Keyed).PutAsync(NewTea));
            Assert.Equivalent(new OldReceipt(4, [Tea]), await client.OldStore("k", byId).PutAsync(Tea));
            Assert.Equivalent(new NewReceipt(4, [NewTea]), await client.NewStore("k", byId).PutAsync(NewTea));

            // The coordinator's own machine never changes, and a group of the other holds the claim.
            var (old, _) = await client.TransactAsync(tx => (tx.OldStore("k").Put(Tea), tx.Tally("t").Add(1)), Keyed);
            var (next, sum) = await client.TransactAsync(tx => (tx.NewStore("k").Put(NewTea), tx.Tally("t").Add(1)), Keyed);
            Assert.Equivalent(new OldReceipt(6, [Tea]), old.Value);
            Assert.Equivalent(new NewReceipt(6, [NewTea]), next.Value);
            Assert.Equal(1, sum.Value);
        }
    }

    [SlowFact]
    public async Task Key_AcrossASwitch_IsCalledReusedOnlyIfThatIsCertain()
    {
        await using TestCluster cluster = await StartAsync(nodes: 1, replicas: 1);
        await cluster.Client.OldStore("k", Keyed).PutAsync(Tea);

        await DeployAsync(cluster, isNew: true, 0);

        Assert.Equal(2, (await cluster.Client.NewStore("k", Keyed).PutAsync(NewTea with { Bonus = 5 })).Total);
        var reused = await Assert.ThrowsAsync<CommandRejectedException>(() => cluster.Client.NewStore("k", Keyed).ClearAsync());
        Assert.Equal(CallExtras.ReusedCode, reused.RejectionCode);
        await cluster.Client.NewStore("b", Keyed).PutAsync(NewTea with { Bonus = 5 });

        await DeployAsync(cluster, isNew: false, 0);

        var unclear = await Assert.ThrowsAsync<ContractMismatchException>(() => cluster.Client.OldStore("b", Keyed).PutAsync(Tea));
        Assert.Equal(Outcome.Unknown, unclear.Outcome);
        Assert.Equal(7, await cluster.Client.OldStore("b").PlusAsync(0));
    }

    [SampledTheory(IsSlow = true)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Keys_KeepTheirLayoutsThroughABackup(bool isTakenByNew, bool isRestoredByNew)
    {
        using var backup = new MemoryStream();
        await using (TestCluster source = await StartAsync(nodes: 1, replicas: 1))
        {
            await RepeatAsync(source.Client);
            await DeployAsync(source, isTakenByNew, 0);
            await DikeBackup.CreateAsync(source.Client, backup);
        }

        (backup.Position, _isNew[0]) = (0, isRestoredByNew);
        await using TestCluster target = await StartAsync(nodes: 1, replicas: 1, isStoreFirst: true);
        await DikeBackup.RestoreAsync(target.Client, backup);

        await RepeatAsync(target.Client);

        static async Task RepeatAsync(IDikeClient client)
        {
            Assert.Equivalent(new OldReceipt(2, [Tea]), await client.OldStore("k", Keyed).PutAsync(Tea));
            var (receipt, _) = await client.TransactAsync(tx => (tx.OldStore("k").Put(Tea), tx.Tally("t").Add(1)), Keyed);
            Assert.Equivalent(new OldReceipt(4, [Tea]), receipt.Value);
        }
    }

    [SlowFact]
    public async Task TimerAndDeferredReply_EndOnTheNewBuild()
    {
        await using TestCluster cluster = await StartAsync(nodes: 1, replicas: 1);
        await using DikeClient client = await cluster.ConnectAsync();
        Task<OldReceipt> deferred = client.OldStore("k", Keyed).WaitAsync(Tea);
        await Eventually.GetAsync(() => client.OldStore("k").PlusAsync(0), total => total == 2, "the ticket");
        await client.OldStore("k").PutLaterAsync(Tea, delayMs: 1_500);

        await DeployAsync(cluster, isNew: true, 0);

        await Eventually.GetAsync(() => client.OldStore("k").PlusAsync(0), total => total == 4, "the timer");
        await client.NewStore("k").HandAsync(NewTea with { Bonus = 5 });
        Assert.Equivalent(new OldReceipt(4, [Tea]), await deferred);
        Assert.Equivalent(new NewReceipt(4, [NewTea with { Bonus = 5 }]), await client.NewStore("k", Keyed).WaitAsync(NewTea));
    }

    [Fact]
    public async Task Timer_OfADroppedCommand_StopsTheFirstNodeByName()
    {
        await using TestCluster cluster = await StartAsync(nodes: 3, replicas: 3);
        await cluster.Client.OldStore("k").ExpireAsync();
        await cluster.RequireEqualReplicasAsync("the timer", "Store", KeyRing.PartitionOf("k", 3));

        var refused = await Assert.ThrowsAsync<DikeConfigurationException>(() => DeployAsync(cluster, isNew: true, 0));

        Assert.Contains("timer of Store.Expire for key 'k'", refused.Message, StringComparison.Ordinal);
        Assert.Equal(2, (await cluster.Client.OldStore("k").PutAsync(Tea)).Total);
    }

    [SlowFact]
    public async Task NewCommand_IsServedWhileAMemberLacksIt()
    {
        await using TestCluster cluster = await StartAsync(nodes: 3, replicas: 3);
        await cluster.Client.OldStore("k").PutAsync(Tea);
        await DeployAsync(cluster, isNew: true, 1);
        await DeployAsync(cluster, isNew: true, 2);
        await Eventually.GetAsync(() => cluster.Client.NewStore("k").ReadAsync(), receipt => receipt.Goods[0].Bonus == 9, "the switch");

        Assert.Equal(-2, await cluster.Nodes[0]!.Client.NewStore("k").NegateAsync());
        Assert.Equal(0, (await cluster.Nodes[0]!.Client.OldStore("k").PutAsync(Tea)).Total);
    }

    [SlowTheory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Transaction_OverGroupsOfBothBuilds_ConvertsOrIsRefused(int newPartition)
    {
        await using TestCluster cluster = await StartAsync(nodes: 3, replicas: 1);
        string[] keys = [.. Enumerable.Range(0, 50).Select(number => $"k{number}").DistinctBy(key => KeyRing.PartitionOf(key, 3))];
        await DeployAsync(cluster, isNew: true, await cluster.LeaderOfAsync("Store", newPartition));
        await using DikeClient client = await cluster.ConnectAsync();

        var old = await client.TransactAsync(tx => keys.Select(key => tx.OldStore(key).Put(Tea)).ToArray());
        var refused = await Assert.ThrowsAsync<ContractMismatchException>(
            () => client.TransactAsync(tx => keys.Select(key => tx.NewStore(key).Put(NewTea with { Bonus = 1 })).ToArray()));
        var next = await client.TransactAsync(tx => keys.Select(key => tx.NewStore(key).Put(NewTea)).ToArray());

        Assert.All(old, one => Assert.Equivalent(new OldReceipt(2, [Tea]), one.Value));
        Assert.Equal(newPartition == 0 ? Outcome.Refused : Outcome.NotApplied, refused.Outcome);
        Assert.All(next, one => Assert.Equivalent(new NewReceipt(4, [NewTea]), one.Value));
    }

    private async Task DeployAsync(TestCluster cluster, bool isNew, int node)
    {
        await cluster.StopNodeAsync(node);
        _isNew[node] = isNew;
        DikeNode started = await cluster.StartNodeAsync(node);
        await Eventually.TrueAsync(() => started.Monitor.Replicas is { Lag: null }, $"that node {node} catches up");
    }

    private async Task<TestCluster> StartAsync(int nodes, int replicas, bool isStoreFirst = false)
    {
        TestCluster cluster = await TestCluster.StartAsync(
            nodes, (node, options) => _ = _isNew[node] ? options.StateMachines.Add<NewStore>() : options.StateMachines.Add<OldStore>());
        await Eventually.GetAsync(
            () => cluster.Client.Admin.GetStatusAsync(), all => all.All(node => node.FeatureLevel?.Active == FeatureLevels.Newest), "the level");

        // The ring that is created first coordinates.
        foreach (string ring in isStoreFirst ? ["Store", "Tally"] : (string[])["Tally", "Store"])
        {
            await cluster.Client.Admin.CreateRingAsync(ring, ring == "Store" ? 3 : 1, replicas);
        }

        return cluster;
    }
}
