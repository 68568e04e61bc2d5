using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

public sealed class NodeTests
{
    [SampledTheory]
    [InlineData(3)]
    [InlineData(1)]
    public async Task Restart_AfterACrashAndAfterAStop_KeepsEveryWrite(int size)
    {
        await using var cluster = new NoteCluster(size);
        await cluster.BootstrapAsync(Small);
        await cluster.WriteAsync();
        await cluster.Client.Admin.Cluster.SnapshotAsync();
        await cluster.WriteAsync();

        await Task.WhenAll(cluster.Nodes.Select(node => node.AbortAsync()));
        await cluster.RestartAllAsync(Small);
        await cluster.WriteAsync();
        await cluster.RestartAllAsync(Small);

        await cluster.AssertIntactAsync();
        Assert.NotEmpty(Directory.GetFiles(cluster.Records(0), "*.sst"));
    }

    [SampledTheory(IsSlow = true)]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Move_ToTheDiskAndBack_KeepsEveryWrite_AndRemovalAloneIsRefused(int size)
    {
        await using var cluster = new NoteCluster(size);
        await cluster.BootstrapAsync(null);
        await cluster.WriteAsync();
        int moved = Tier.Pick(quick: 1, full: size);
        for (int node = 0; node < moved; node++)
        {
            await cluster.RestartAsync(node, Small);
            await cluster.WriteAsync();
            await cluster.AssertIntactAsync();
        }

        for (int node = 0; node < moved; node++)
        {
            Assert.Matches("MoveToMemory", (await Assert.ThrowsAsync<DikeConfigurationException>(() => cluster.RestartAsync(node, null))).Message);
            await cluster.RestartAsync(node, Small with { MoveToMemory = true });
            await cluster.LogsAsync($"n{node} has moved its records to memory");
            await cluster.Nodes[node].AbortAsync();
            await cluster.RestartAsync(node, null);
            Directory.Delete(cluster.Records(node), recursive: true);
            await cluster.WriteAsync();
            await cluster.AssertIntactAsync();
            Assert.Empty(Directory.GetDirectories(cluster.Data(node), "damaged-*"));
        }
    }
}
