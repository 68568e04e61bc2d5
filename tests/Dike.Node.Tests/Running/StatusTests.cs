using System.Diagnostics.Metrics;
using Dike.Node.Diagnostics;
using Dike.Wire;

namespace Dike.Node.Tests.Running;

/// <summary>What nodes say of themselves and their replicas, in a whole cluster and in a broken one.</summary>
public sealed class StatusTests
{
    [SlowFact]
    public async Task GetStatus_WholeClusterThenAMajorityIsDown_TellsOfEachReplicaAndWhoDidNotAnswer()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, static (_, options) =>
        {
            options.SnapshotEverySlots = 4;
            options.StateMachines.Add<OldPurse>(machine => machine.Durability = Durability.Buffered);
        });
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await cluster.Client.Admin.CreateRingAsync("Purse", 2, 3);
        await DamagedCluster.AddAsync(cluster, after: 0);

        IReadOnlyList<NodeStatus> nodes = await Eventually.GetAsync(
            () => cluster.Client.Admin.GetStatusAsync(),
            all => all.All(node => node.Groups is [_, { Snapshot: > 0, Applied: >= DamagedCluster.Adds } tally, _, _] && tally.Leader == all[0].Groups[1].Leader && tally.Leader is not null),
            "all replicas with a snapshot and one leader");

        Assert.Equal(Enumerable.Range(0, 3).Select(index => (TestCluster.NameOf(index), cluster.Addresses[index], (ulong?)1)), nodes.Select(node => (node.Name, node.Address, node.Boot)));
        foreach (NodeStatus node in nodes)
        {
            Assert.Null(node.Error ?? node.Shortage);
            Assert.Equal(["0 dike.directory 0 Synced", "1 Tally 0 Synced", "2 Purse 0 Buffered", "3 Purse 1 Buffered"], node.Groups.Select(one => $"{one.Group} {one.Ring} {one.Partition} {one.Durability}"));
            GroupStatus tally = node.Groups[1];
            Assert.Equal(tally.Leader == node.Name ? GroupRole.Leader : GroupRole.Follower, tally.Role);
            Assert.InRange(tally.Applied, tally.Snapshot, tally.Decided);
            Assert.Null(tally.Problem);
        }

        await cluster.AbortNodeAsync(1);
        await cluster.AbortNodeAsync(2);
        await using DikeClient client = await DikeClient.ConnectAsync(cluster.Addresses, new DikeClientOptions { Timeout = TimeSpan.FromSeconds(2) }, TestContext.Current.CancellationToken);
        nodes = await client.Admin.GetStatusAsync(TestContext.Current.CancellationToken);

        Assert.Equal([4, 0, 0], nodes.Select(node => node.Groups.Length));
        Assert.Null(nodes[0].Error);
        Assert.All(nodes.Skip(1), node => Assert.Contains($"from {node.Name}: {node.Address}", node.Error, StringComparison.Ordinal));
    }

    [Fact]
    public async Task GetStatus_MoreGroupsThanAPageHolds_HasEachOnce()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await cluster.Client.Admin.CreateRingAsync("Tally", StatusPage.MaxGroups + 10, 1);

        NodeStatus node = Assert.Single(await cluster.Client.Admin.GetStatusAsync(TestContext.Current.CancellationToken));

        Assert.Equal(Enumerable.Range(0, StatusPage.MaxGroups + 11), node.Groups.Select(one => one.Group));
    }

    [Fact]
    public async Task GetStatus_GroupThatCannotBeOpened_IsHaltedWithAReason()
    {
        bool knowsPurses = true;
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) =>
        {
            if (knowsPurses)
            {
                options.StateMachines.Add<OldPurse>();
            }
        });
        await cluster.Client.Admin.CreateRingAsync("Purse", 2, 1);
        await cluster.StopNodeAsync(0);
        knowsPurses = false;
        await cluster.StartAllAsync();

        NodeStatus node = (await Eventually.GetAsync(() => cluster.Client.Admin.GetStatusAsync(), all => all[0].Groups.Length == 3, "the ring's groups"))[0];

        Assert.Equal((2UL, "Purse", 1, GroupRole.Halted), (node.Boot, node.Groups[2].Ring, node.Groups[2].Partition, node.Groups[2].Role));
        Assert.Contains("could not be opened", node.Groups[2].Problem, StringComparison.Ordinal);
    }

    /// <summary>The first turn restores all states, which can take long. It is held here where it counts the directory's group.</summary>
    [Fact]
    public async Task GetStatus_NodeIsInItsFirstTurn_WaitsForItsAnswer()
    {
        using var mayGoOn = new ManualResetEventSlim();
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await cluster.StopNodeAsync(0);
        var isOurs = new AsyncLocal<bool> { Value = true };
        using var listener = new MeterListener();
        listener.SetMeasurementEventCallback<long>((_, _, _, _) => _ = !isOurs.Value || mayGoOn.Wait(TestCluster.Bound));
        listener.EnableMeasurementEvents(NodeMetrics.Groups);
        await cluster.StartAllAsync();

        Task<IReadOnlyList<NodeStatus>> asking = cluster.Client.Admin.GetStatusAsync(TestContext.Current.CancellationToken);
        RoutingTable meanwhile = await cluster.Client.Admin.GetRoutingTableAsync(TestContext.Current.CancellationToken);
        mayGoOn.Set();
        IReadOnlyList<NodeStatus> nodes = await asking;

        Assert.Equal((0, new NodeRoute(TestCluster.NameOf(0), cluster.Addresses[0])), (meanwhile.Version, Assert.Single(meanwhile.Nodes)));
        Assert.Equal((TestCluster.NameOf(0), 2UL, null), nodes.Select(node => (node.Name, node.Boot, node.Error)).Single());
    }
}
