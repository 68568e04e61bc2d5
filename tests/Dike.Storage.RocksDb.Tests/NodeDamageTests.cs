using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

public sealed class NodeDamageTests
{
    [SampledTheory]
    [InlineData("CURRENT")]
    [InlineData("*.sst")]
    [InlineData("*")]
    public async Task Start_FilesAreDeleted_FetchesTheRecordsFromPeers(string pattern)
    {
        await using var cluster = new NoteCluster(3);
        await FillAndStopAsync(cluster, 1);
        Array.ForEach(Directory.GetFiles(cluster.Records(1), pattern), File.Delete);

        await AssertFetchesAsync(cluster);
    }

    [Fact]
    public async Task ColdRecordIsDamaged_NodeStops_AndFetchesAtItsNextStart()
    {
        await using var cluster = new NoteCluster(3);
        await FillAndStopAsync(cluster, 1);
        FlipByte(Directory.GetFiles(cluster.Records(1), "*.sst").MaxBy(file => new FileInfo(file).Length)!, 0.5);

        await cluster.StartAsync(1, Small);

        var error = await Assert.ThrowsAsync<DikeStorageException>(() => cluster.Nodes[1].Completion.WaitAsync(NoteCluster.Bound));
        Assert.Matches("RocksDB store .* is damaged", error.Message);
        await AssertFetchesAsync(cluster);
    }

    [Fact]
    public async Task Start_OnlyNodeLacksItsFolder_IsRefusedUntilItIsBack()
    {
        await using var cluster = new NoteCluster(1);
        await FillAndStopAsync(cluster, 0);
        Directory.Move(cluster.Records(0), cluster.Data(1));

        Assert.Matches("lacks the records", (await Assert.ThrowsAsync<DikeStorageException>(() => cluster.RestartAsync(0, Small))).Message);

        Directory.Delete(cluster.Records(0), recursive: true);
        Directory.Move(cluster.Data(1), cluster.Records(0));
        await cluster.RestartAsync(0, Small);
        await cluster.AssertIntactAsync();
    }

    private static async Task FillAndStopAsync(NoteCluster cluster, int node)
    {
        await cluster.BootstrapAsync(Small);
        await cluster.WriteAsync();
        await cluster.WriteAsync();
        await cluster.AssertIntactAsync();
        await cluster.Client.Admin.Cluster.SnapshotAsync();
        await cluster.StopAsync(node);
    }

    private static async Task AssertFetchesAsync(NoteCluster cluster)
    {
        await cluster.RestartAsync(1, Small);
        await cluster.WriteAsync();
        await cluster.AssertIntactAsync();
        Assert.Single(Directory.GetDirectories(cluster.Data(1), "damaged-*"));
        Assert.NotEmpty(Directory.GetFiles(cluster.Records(1), "*.sst"));
    }
}
