using Dike.Node;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Rings;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

[StateMachine]
public sealed partial class Cellar
{
    private int _bottles;

    [Command]
    public int Store(int bottles) => _bottles += bottles;

    [Query]
    public int Count() => _bottles;
}

[StateMachine]
public sealed partial class Attic
{
    private readonly List<string> _boxes = [];

    [Command]
    public void Put(string box) => _boxes.Add(box);

    [Query]
    public string List() => string.Join(",", _boxes);
}

public sealed class SharedLogTests
{
    [Fact]
    public async Task NewCluster_ItsRingsShareOneLog_WhichNoClientSees()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await FillAsync(cluster);

        Assert.Equal(["Attic 1x3", "Cellar 1x3"], await cluster.RingsAsync());
        ClusterStatus status = await cluster.Client.Admin.Cluster.GetStatusAsync();
        Assert.NotNull(Assert.Single(status.Partitions.Select(partition => partition.SharedLog).Distinct()));
        Assert.All(await cluster.Client.Admin.GetStatusAsync(), node => Assert.Equal(3, node.Groups.Length));
        await AssertFilledAsync(cluster);
    }

    [Fact]
    public async Task Ring_ThatDoesNotShare_HasALogOfItsOwn()
    {
        await using DikeTestCluster cluster = await StartAsync(node => node.StateMachines.OptionsOf(nameof(Attic)).SharesLog = false);
        await FillAsync(cluster);

        ClusterStatus status = await cluster.Client.Admin.Cluster.GetStatusAsync();
        Assert.Equal([nameof(Attic)], status.Partitions.Where(partition => partition.SharedLog is null).Select(partition => partition.Ring));
        await AssertFilledAsync(cluster);
    }

    [Fact]
    public async Task Snapshot_HasAllRings_AndALaggingReplicaFetchesIt()
    {
        await using DikeTestCluster cluster = await StartAsync();
        DikeTestNode away = cluster.Nodes.First(node => node != cluster.LeaderOf<Cellar>("a"));
        await away.KillAsync();
        await FillAsync(cluster);
        await cluster.Client.Admin.Cluster.SnapshotAsync(nameof(Cellar));
        await away.RestartAsync();
        await cluster.RunUntilIdleAsync();
        await cluster.SnapshotAndRestoreAsync();

        await AssertFilledAsync(cluster);
    }

    [Fact]
    public async Task Leader_Dies_AllRingsFollowTheNext()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await FillAsync(cluster);
        await cluster.LeaderOf<Cellar>("a").KillAsync();

        Assert.Equal(4, await cluster.Client.Cellar("a").StoreAsync(1));
        Assert.Equal("lamp,rug", await cluster.Client.Attic("a").ListAsync());
        Assert.Equal(cluster.LeaderOf<Cellar>("a"), cluster.LeaderOf<Attic>("a"));
    }

    [Fact]
    public async Task DeletedRing_LeavesTheLog_AndTheOtherKeepsItsKeys()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await FillAsync(cluster);
        await cluster.Client.Admin.Cluster.DeleteRingAsync(nameof(Attic), force: true);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2));

        Assert.Equal(["Cellar 1x3"], await cluster.RingsAsync());
        Assert.All(cluster.Cluster.Nodes, node => Assert.Equal([nameof(Cellar)], HostedOn(node)));
        Assert.Equal(3, await cluster.Client.Cellar("a").CountAsync());
    }

    [Fact]
    public async Task LastRing_TakesItsLogAway_AndALaterRingGetsANewOne()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await FillAsync(cluster);
        await cluster.Client.Admin.Cluster.DeleteRingAsync(nameof(Attic), force: true);
        await cluster.Client.Admin.Cluster.SeparateRingAsync(nameof(Cellar));
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2));
        Assert.All(cluster.Cluster.Nodes, node => Assert.Empty(node.Shard!.Groups.SharedLogs));

        await cluster.Client.Admin.CreateRingAsync(nameof(Attic), 1, 3);
        await cluster.Client.Attic("a").PutAsync("new");
        await RollAsync(cluster);

        Assert.All(cluster.Cluster.Nodes, node => Assert.Equal([nameof(Attic)], HostedOn(node)));
        Assert.Equal(("new", 3), (await cluster.Client.Attic("a").ListAsync(), await cluster.Client.Cellar("a").CountAsync()));
    }

    [Fact]
    public async Task DroppedMachine_KeepsItsKeys_UntilItReturns()
    {
        bool hasAttic = true;
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(RingClusters.Options(node =>
        {
            node.StateMachines.AddRing<Cellar>();
            _ = hasAttic ? node.StateMachines.AddRing<Attic>() : null;
        }));
        await FillAsync(cluster);

        hasAttic = false;
        await RollAsync(cluster);
        Assert.Equal(3, await cluster.Client.Cellar("a").StoreAsync(0));
        await cluster.Client.Admin.Cluster.SnapshotAsync(nameof(Cellar));
        Assert.Contains("is not registered here", (await cluster.Client.Admin.GetStatusAsync())[0].Groups.Single(IsAttic).Problem);

        hasAttic = true;
        await RollAsync(cluster);
        await AssertFilledAsync(cluster);

        static bool IsAttic(GroupStatus group) => group.Ring == nameof(Attic);
    }

    private static IEnumerable<string> HostedOn(VirtualNode node) =>
        node.Shard!.Groups.SharedLogs.Single().Core.AppliedRing.Rings.Hosted.Select(ring => ring.Description.Ring);

    private static Task<DikeTestCluster> StartAsync(Action<DikeNodeOptions>? configure = null) =>
        DikeTestCluster.StartAsync(RingClusters.Options(node =>
        {
            node.StateMachines.AddRing<Cellar>().AddRing<Attic>();
            configure?.Invoke(node);
        }));

    private static async Task RollAsync(DikeTestCluster cluster)
    {
        foreach (VirtualNode node in cluster.Cluster.Nodes)
        {
            node.Reboot();
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        }
    }

    private static async Task FillAsync(DikeTestCluster cluster)
    {
        await cluster.Client.Cellar("a").StoreAsync(1);
        await cluster.Client.Attic("a").PutAsync("lamp");
        await Task.WhenAll(cluster.Client.Cellar("a").StoreAsync(2), cluster.Client.Attic("a").PutAsync("rug"));
    }

    private static async Task AssertFilledAsync(DikeTestCluster cluster)
    {
        Assert.Equal((3, "lamp,rug"), (await cluster.Client.Cellar("a").CountAsync(), await cluster.Client.Attic("a").ListAsync()));
        await cluster.VerifyReplicasAsync();
    }
}
