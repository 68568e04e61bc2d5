using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

public sealed class NodeFullDiskTests
{
    [Fact]
    public Task FullDisk_RefusesCommands_AnswersQueries_AndLosesNothing() => SmallDisk.RunAsync(async disk =>
    {
        await using var cluster = new NoteCluster(1, disk.Location);
        await cluster.BootstrapAsync(Small);
        await cluster.WriteAsync();
        await cluster.Client.Admin.Cluster.SnapshotAsync();
        await cluster.WriteAsync();
        using (disk.Fill(60 << 20))
        {
            await cluster.LogsAsync("compaction needs");
            var refusal = await Assert.ThrowsAsync<DikeOverloadedException>(() => cluster.Client.Note("1").PutAsync([1]));
            Assert.Equal(Outcome.NotApplied, refusal.Outcome);
            await cluster.AssertReadsAsync();
        }

        await cluster.LogsAsync("takes commands again");
        await cluster.WriteAsync();
        using (disk.Fill(0))
        {
            // The snapshots of a clean stop now fail in RocksDB itself.
            await cluster.AssertReadsAsync();
            await cluster.StopAsync(0);
        }

        await cluster.RestartAsync(0, Small);
        await cluster.AssertIntactAsync();
    });
}
