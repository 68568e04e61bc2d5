using Dike.Node.Identity;
using Dike.Node.Recovery;
using Dike.Node.Shards;
using Dike.Node.Tests.Security;
using Dike.Storage;
using Dike.Tests;

namespace Dike.Node.Tests.Running;

/// <summary>Membership changes on real sockets and files. Nodes beyond the founders join.</summary>
public sealed class MembershipTests
{
    private const string Ring = "Tally";

    [SlowFact]
    public async Task DrainedNode_FreesItsSnapshots_RestartsEmpty_AndTakesReplicasAgain()
    {
        await using TestCluster cluster = await StartAsync(founders: 3, nodes: 4);
        IDikeClusterAdmin admin = cluster.Nodes[1]!.Client.Admin.Cluster;
        Assert.InRange(await admin.SnapshotAsync(Ring), 12, 15);
        Assert.NotEmpty(Snapshots());

        await admin.DrainNodeAsync("node-0");
        await BalancedAsync(cluster, admin);
        await Eventually.TrueAsync(() => Snapshots().Length == 0, "the deletion of the snapshots");
        await cluster.AbortNodeAsync(0);
        await cluster.StartAllAsync();
        Assert.Empty((await cluster.Client.Admin.GetStatusAsync())[0].Groups);

        await admin.ActivateNodeAsync("node-0");
        await BalancedAsync(cluster, admin);
        await cluster.AbortNodeAsync(0);
        await cluster.StartAllAsync();
        Assert.Equal(3, (await BalancedAsync(cluster, admin)).Nodes[0].Replicas);

        string[] Snapshots() => System.IO.Directory.GetFiles(Path.Combine(cluster.DirectoryOf(0), "snapshots"));
    }

    [Fact]
    public async Task RemovedFounder_StopsAndSaysWhy_AndAnIdleClientFindsTheNewNode()
    {
        await using TestCluster cluster = Make(founders: 1, nodes: 2);
        DikeNode founder = await cluster.StartNodeAsync(0);
        await using DikeClient idle = await DikeClient.ConnectAsync([cluster.Addresses[0]], new() { Timeout = TestCluster.Bound });
        await idle.Admin.CreateRingAsync(Ring, 2, 1);
        await idle.Tally("k").AddAsync(7);
        await cluster.StartAllAsync();

        await cluster.Nodes[1]!.Client.Admin.Cluster.RemoveNodeAsync("node-0");

        var stopped = await Assert.ThrowsAsync<DikeConfigurationException>(() => founder.Completion.WaitAsync(TestCluster.Bound));
        Assert.Contains("was removed", stopped.Message, StringComparison.Ordinal);
        Assert.Equal(7, await idle.Tally("k").ReadAsync());
        await cluster.StopNodeAsync(0);
        Assert.Equal(stopped.Message, (await Assert.ThrowsAsync<DikeConfigurationException>(() => cluster.StartNodeAsync(0))).Message);
    }

    [SlowFact]
    public async Task Reseed_ReplacesADivergedReplica()
    {
        await using TestCluster cluster = await StartAsync(founders: 3, nodes: 3);
        await cluster.StopNodeAsync(2);
        using (var directory = DataDirectory.Open(cluster.DirectoryOf(2)))
        {
            new ApplyMarks(directory, new NodeIdentity("node-2", 1, 1), new ShardQueue(1)).SaveRefutation(new GroupId(1), "It differs.");
        }

        await cluster.StartAllAsync();
        await Eventually.GetAsync(() => cluster.Client.Admin.GetStatusAsync(), all => all[2].Groups[1].Role == GroupRole.Halted, "the halt");
        await cluster.Client.Admin.Cluster.WaitAsync(status => status.Nodes.All(node => node.IsUp)).WaitAsync(TestCluster.Bound);

        await cluster.Client.Admin.Cluster.ReseedAsync(Ring, 0, "node-2");

        await BalancedAsync(cluster);
        Assert.False(File.Exists(Path.Combine(cluster.DirectoryOf(2), "diverged-1.dike")));
        Assert.Single(cluster.Logs[2].Lines, line => line.EventId == 2602);
    }

    [SlowFact]
    public async Task FencedNode_IsReplacedByAnEmptyDirectory()
    {
        await using TestCluster cluster = await StartAsync(founders: 3, nodes: 3);
        string identity = Path.Combine(cluster.DirectoryOf(2), "identity.dike");
        byte[] older = await File.ReadAllBytesAsync(identity);
        await cluster.StopNodeAsync(2);
        await cluster.StartAllAsync();
        await BalancedAsync(cluster);
        await cluster.StopNodeAsync(2);
        await File.WriteAllBytesAsync(identity, older);
        await cluster.StartAllAsync();
        await Eventually.TrueAsync(
            () => cluster.Logs[2].Lines.Any(line => line.Text.Contains("with an empty data directory", StringComparison.Ordinal)), "the advice");

        await cluster.StopNodeAsync(2);
        System.IO.Directory.Delete(cluster.DirectoryOf(2), recursive: true);
        await cluster.StartAllAsync();

        Assert.Equal(4, (await BalancedAsync(cluster)).Nodes[2].Id);
    }

    [SlowFact]
    public async Task Joiner_LosesItsMapAndChangesItsAddress_AndIsFoundAgain()
    {
        await using TestCluster cluster = await StartAsync(founders: 3, nodes: 4);
        await cluster.StopNodeAsync(3);
        File.Delete(Path.Combine(cluster.DirectoryOf(3), "cluster-map.dike"));
        cluster.Addresses[3] = Loopback.OfItsOwn();

        await cluster.StartAllAsync();

        await cluster.Client.Admin.Cluster.WaitAsync(status => status.Nodes[3].Address == cluster.Nodes[3]!.Address).WaitAsync(TestCluster.Bound);
        Assert.Equal(4, (await BalancedAsync(cluster)).Nodes[3].Id);
    }

    [SlowFact]
    public async Task Recover_FromANodeThatJoinedLater_KeepsTheData_AndTheClusterGrowsAgain()
    {
        await using TestCluster cluster = await StartAsync(founders: 1, nodes: 3);
        await cluster.Client.Admin.Cluster.SetReplicasAsync(Ring, 3);
        await BalancedAsync(cluster);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.AbortNodeAsync));
        Array.ForEach([0, 1], node => System.IO.Directory.Delete(cluster.DirectoryOf(node), recursive: true));

        Assert.Empty((await MajorityRecovery.ApplyAsync(cluster.DirectoryOf(2), beginsLostAnew: false)).Lost);
        await cluster.StartNodeAsync(2);
        foreach (int node in (int[])[0, 1])
        {
            DikeNodeOptions options = cluster.OptionsOf(node);
            options.Cluster.Seeds[0] = cluster.Addresses[2];
            cluster.Nodes[node] = await DikeNode.StartAsync(options);
        }

        await cluster.ReadyAsync();
        Assert.All((await BalancedAsync(cluster)).Nodes, node => Assert.Equal(4, node.Replicas));
    }

    [SlowFact]
    public async Task Join_OverTls_GetsItsShare()
    {
        using var authority = new TestAuthority();
        await using TestCluster cluster = await authority.StartAsync(4, options => options.Cluster.Seeds.RemoveAt(3));
        await cluster.Client.Tally("k").AddAsync(1);

        ClusterStatus status = await cluster.Client.Admin.Cluster.WaitAsync(now => now.IsBalanced).WaitAsync(TestCluster.Bound);

        Assert.Equal([3, 3, 3, 3], status.Nodes.Select(node => node.Replicas));
    }

    internal static TestCluster Make(int founders, int nodes) => TestCluster.Make(nodes, (_, options) =>
    {
        options.GrowsWithoutSeeds = true;
        while (options.Cluster.Seeds.Count > founders)
        {
            options.Cluster.Seeds.RemoveAt(founders);
        }
    });

    internal static async Task<TestCluster> StartAsync(int founders, int nodes)
    {
        TestCluster cluster = Make(founders, nodes);
        await Task.WhenAll(Enumerable.Range(0, founders).Select(cluster.StartNodeAsync));
        await cluster.Client.Admin.CreateRingAsync(Ring, 4, founders);
        await Task.WhenAll(Enumerable.Range(0, 16).Select(key => cluster.Client.Tally($"k{key}").AddAsync(key)));
        await cluster.StartAllAsync();
        await BalancedAsync(cluster);
        return cluster;
    }

    internal static async Task<ClusterStatus> BalancedAsync(TestCluster cluster, IDikeClusterAdmin? admin = null)
    {
        admin ??= cluster.Client.Admin.Cluster;
        ClusterStatus status = await admin.WaitAsync().WaitAsync(TestCluster.Bound);
        long[] sums = await Task.WhenAll(Enumerable.Range(0, 16).Select(key => cluster.Client.Tally($"k{key}").ReadAsync()));
        Assert.Equal(Enumerable.Range(0, 16).Select(key => (long)key), sums);
        Assert.All(await admin.CheckAsync(), check => Assert.True(check.Agrees));
        return status;
    }
}
