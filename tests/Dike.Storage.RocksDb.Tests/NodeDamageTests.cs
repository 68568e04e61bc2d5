using Dike.Node.Packed;
using Dike.Node.Stored;
using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

public sealed class NodeDamageTests
{
    [SampledTheory(IsSlow = true)]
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

    [SlowFact]
    public async Task ColdRecordIsDamaged_NodeStops_AndFetchesAtItsNextStart()
    {
        await using var cluster = new NoteCluster(3);
        await FillAndStopAsync(cluster, 1);
        FlipByte(Directory.GetFiles(cluster.Records(1), "*.sst").MaxBy(file => new FileInfo(file).Length)!, 0.5);

        await cluster.StartAsync(1, Small);

        var error = await Assert.ThrowsAsync<DikeStorageException>(() => cluster.Nodes[1].Completion.WaitAsync(NoteCluster.Bound));
        Assert.Matches("because its RocksDB store in .* is damaged", error.Message);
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

    [SlowFact]
    public async Task Compaction_FindsDamageOnTheOnlyNode_CommandsAreRefused_AndQueriesAndBackupsWork()
    {
        await using var cluster = new NoteCluster(1);
        await FillAndStopAsync(cluster, 0);
        DamageUnusedRecords(cluster.Data(0));
        await cluster.RestartAsync(0, Small);

        byte[] last = await WriteUntilRefusedAsync(cluster);

        await cluster.AssertReadsAsync();
        NodeStatus status = (await cluster.Client.Admin.GetStatusAsync())[0];
        Assert.Equal(NodeStatus.DamagedStore, status.Shortage);
        Assert.DoesNotContain(status.Groups, group => group.Role == GroupRole.Halted);
        Assert.DoesNotMatch("space", string.Concat(status.Findings));
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(cluster.Client, backup);

        await cluster.RestartAsync(0, Small);
        Assert.Equal(last, await cluster.Client.Note("busy").ReadAsync());

        await cluster.StopAsync(0);
        Directory.Delete(cluster.Data(0), recursive: true);
        await cluster.RestartAsync(0, Small);
        backup.Position = 0;
        await DikeBackup.RestoreAsync(cluster.Client, backup);
        await cluster.AssertIntactAsync();
        Assert.Equal(last, await cluster.Client.Note("busy").ReadAsync());
    }

    /// <summary>Adds a file that overlaps all groups, with damage after their last key, where only a compaction reads.</summary>
    private static void DamageUnusedRecords(string data)
    {
        using var directory = DataDirectory.Open(data);
        using var store = RocksRecordStore.Open(directory, Small);
        store.Database.Compact([0], [0xFF]);
        store.Write([], [new(new byte[] { 0 }, default)], deletesEmpty: true);
        store.Write(GroupKeys.End, Enumerable.Range(0, 100).Select(number => new PackedRecord(Key(number), Value(number))), deletesEmpty: false);
        store.Flush();
        FlipByte(Directory.GetFiles(Path.Combine(data, RecordStoreSetup.FolderName), "*.sst").Max(StringComparer.Ordinal)!, 0.5);
    }

    /// <returns>The last value that was acknowledged.</returns>
    private static async Task<byte[]> WriteUntilRefusedAsync(NoteCluster cluster)
    {
        byte[] last = [];
        var refusal = await Assert.ThrowsAsync<DikeOverloadedException>(async () =>
        {
            for (int round = 0; round < 1000; round++)
            {
                await cluster.Client.Note("busy").PutAsync(Value(round));
                last = Value(round);

                // Each snapshot adds a file, until a compaction begins.
                await Record.ExceptionAsync(() => cluster.Client.Admin.Cluster.SnapshotAsync());
            }
        });
        Assert.Equal(Outcome.NotApplied, refusal.Outcome);
        Assert.Matches("RocksDB store is damaged", refusal.Message);
        return last;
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
