namespace Dike.Node.Tests.Running;

/// <summary>A write beside the journal that fails for anything but space ends the node, too.</summary>
public sealed class FailedWriteTests
{
    [Fact]
    public async Task Snapshot_CannotBeWritten_EndsTheNode()
    {
        await using TestCluster cluster = await StartAsync();
        string place = Path.Combine(cluster.DirectoryOf(2), "snapshots");
        System.IO.Directory.Move(place, place + "-moved");

        await DamagedCluster.AddAsync(cluster, after: 0);

        await AssertEndsAsync(cluster, "snapshots");
    }

    [SlowFact]
    public async Task Document_CannotBeWritten_EndsTheNode()
    {
        await using TestCluster cluster = await StartAsync();
        await cluster.RequireEqualReplicasAsync("the start");
        await cluster.StopNodeAsync(1);
        System.IO.Directory.CreateDirectory(Path.Combine(cluster.DirectoryOf(2), "peer-boots.dike.new"));

        await cluster.StartNodeAsync(1);

        await AssertEndsAsync(cluster, "peer-boots.dike.new");
    }

    private static async Task<TestCluster> StartAsync()
    {
        TestCluster cluster = await TestCluster.StartAsync(3, static (_, options) => options.SnapshotEverySlots = DamagedCluster.Adds);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        return cluster;
    }

    private static async Task AssertEndsAsync(TestCluster cluster, string file)
    {
        DikeStorageException end = await Assert.ThrowsAsync<DikeStorageException>(() => cluster.Nodes[2]!.Completion.WaitAsync(TestCluster.Bound));
        Assert.Contains(file, end.Message, StringComparison.Ordinal);
    }
}
