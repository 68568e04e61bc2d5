using Dike.Node.Hosting;
using Dike.Node.Identity;
using Dike.Node.Network;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static Dike.Node.Tests.Running.MembershipTests;

namespace Dike.Node.Tests.Running;

/// <summary>Copies of data directories start at other addresses, within reach of their originals.</summary>
public sealed class CopyTests
{
    [SampledTheory(IsSlow = true)]
    [InlineData("own")]
    [InlineData("none")]
    [InlineData("original")]
    public async Task Copies_OfRunningNodes_AreRefused_AlsoWhileTheOriginalRestarts(string seeds)
    {
        await using TestCluster cluster = await StartAsync(founders: 3, nodes: 4);
        await using TestCluster copy = seeds == "original" ? WithSeedsOf(cluster) : Make(seeds == "own" ? 3 : 0, nodes: 4);
        Copy(cluster, copy);

        for (int node = 0; node < 4; node++)
        {
            await AssertRefusedAsync(() => copy.StartNodeAsync(node));
        }

        await cluster.StopNodeAsync(1);
        await AssertRefusedAsync(() => copy.StartNodeAsync(1));
        await AssertUnharmedAsync(cluster);
    }

    [SlowFact]
    public async Task CopyWithoutSeeds_WhileItsOriginalIsDown_WritesNothing_AndStopsWhenThatReturns()
    {
        await using TestCluster cluster = await StartAsync(founders: 3, nodes: 3);
        await using TestCluster copy = Make(founders: 0, nodes: 3);
        await cluster.StopNodeAsync(1);
        Copy(cluster, copy);

        DikeNode node = await copy.StartNodeAsync(1);

        await Assert.ThrowsAsync<DikeUnavailableException>(() => node.Client.Tally("k1", TestCluster.InVain).AddAsync(5));
        Assert.Contains("list running members in Dike:Cluster:Seeds", ReadyHealthCheck.Judge(node).Description, StringComparison.Ordinal);
        await AssertUnharmedAsync(cluster);
        await AssertRefusedAsync(() => node.Completion.WaitAsync(TestCluster.Bound));
    }

    [Fact]
    public async Task TornCopy_WhileItsOriginalIsDown_StopsWhenThatReturns()
    {
        Tier.FullOnly();
        await using TestCluster cluster = await StartAsync(founders: 3, nodes: 3);
        await using TestCluster copy = Make(founders: 3, nodes: 3);
        await cluster.StopNodeAsync(1);
        Copy(cluster, copy);
        Array.ForEach(System.IO.Directory.GetFiles(Path.Combine(copy.DirectoryOf(1), "journal"), "*.segment"), File.Delete);

        DikeNode node = await copy.StartNodeAsync(1);

        Assert.Contains(copy.Logs[1].Lines, line => line.Text.Contains("damaged", StringComparison.Ordinal));
        await AssertUnharmedAsync(cluster);
        await AssertRefusedAsync(() => node.Completion.WaitAsync(TestCluster.Bound));
    }

    [SampledTheory(IsSlow = true)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task AllAddressesChange_TheClusterContinues_AndNeverMeetsTheFormerHosts(int moved)
    {
        await using TestCluster cluster = await StartAsync(founders: 3, nodes: 4);
        await using TestCluster copy = Make(founders: 3, nodes: 4);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(cluster.AbortNodeAsync));
        Copy(cluster, copy);
        string[] expected = [.. copy.Addresses.Select((address, node) => node < moved ? address : "")];

        await Task.WhenAll(Enumerable.Range(0, moved).Select(copy.StartNodeAsync));
        await Eventually.TrueAsync(() => Enumerable.Range(0, moved).All(node => IsCaughtUp(copy.Nodes[node])), "the moved nodes");
        await copy.Client.Admin.Cluster.WaitAsync(status => status.Nodes.Select(node => node.Address).SequenceEqual(expected))
            .WaitAsync(TestCluster.Bound);
        Assert.Equal(6, await copy.Client.Tally("k1").AddAsync(5));

        await cluster.StartAllAsync();
        await copy.StopNodeAsync(0);
        await copy.StartNodeAsync(0);
        Assert.Equal(11, await copy.Client.Tally("k1").AddAsync(5));
        await AssertUnharmedAsync(cluster);
    }

    [SlowFact]
    public async Task FormerHost_OfAMovedNode_BootsAgain_AndFencesOnlyItself()
    {
        await using TestCluster cluster = await StartAsync(founders: 3, nodes: 4);
        await using TestCluster moved = WithSeedsOf(cluster);
        await cluster.StopNodeAsync(3);
        Copy(cluster, moved);
        await moved.StartNodeAsync(3);
        await Eventually.TrueAsync(() => IsCaughtUp(moved.Nodes[3]), "the moved node");

        DikeNode former = await cluster.StartNodeAsync(3);

        await AssertRefusedAsync(() => former.Completion.WaitAsync(TestCluster.Bound));
        await moved.StopNodeAsync(3);
        await moved.StartNodeAsync(3);
        Assert.Equal(moved.Addresses[3], (await BalancedAsync(cluster)).Nodes[3].Address);
    }

    [Fact]
    public void NextStart_OfAPeerThatStillSends_WaitsUntilThatEndsOrFallsSilent()
    {
        var peers = new RunningPeers(NodePlatform.Default);
        PeerStart original = new("a", 7, 1, 11, []), next = new("a", 7, 2, 12, [11]);
        RunningPeers.Sender sender = peers.Add(original);

        sender.HeardMs = long.MaxValue;
        Assert.Null(peers.Refuse(original));
        Assert.Contains("dike backup restore", peers.Refuse(next), StringComparison.Ordinal);
        sender.HeardMs = NodePlatform.Default.MonotonicMs - 60_000;
        Assert.Null(peers.Refuse(next));
        sender.HeardMs = long.MaxValue;
        peers.Remove(sender);
        Assert.Null(peers.Refuse(next));
    }

    private static bool IsCaughtUp(DikeNode? node) => CaughtUpHealthCheck.Judge(node).Status == HealthStatus.Healthy;

    private static TestCluster WithSeedsOf(TestCluster original) => TestCluster.Make(original.Nodes.Length, (_, options) =>
    {
        options.Cluster.Seeds.Clear();
        Array.ForEach(original.Addresses[..3], options.Cluster.Seeds.Add);
    });

    private static async Task AssertRefusedAsync(Func<Task> run) =>
        Assert.Contains("dike backup restore", (await Assert.ThrowsAsync<DikeConfigurationException>(run)).Message, StringComparison.Ordinal);

    private static async Task AssertUnharmedAsync(TestCluster cluster)
    {
        await cluster.StartAllAsync();
        Assert.Equal(cluster.Addresses, (await BalancedAsync(cluster)).Nodes.Select(node => node.Address));
        Assert.DoesNotContain(cluster.Logs.SelectMany(log => log.Lines), line => line.Text.Contains("old copy", StringComparison.Ordinal));
    }

    private static void Copy(TestCluster from, TestCluster to) =>
        Dike.Tests.DiskImage.Copy(Path.GetDirectoryName(from.DirectoryOf(0))!, Path.GetDirectoryName(to.DirectoryOf(0))!);
}
