using Dike.Node.Groups;
using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Testing;
using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

public sealed class NodeSpaceTests
{
    private const int Keys = 1000;
    private const int Kept = Keys / 10;
    private const int Bytes = 32 << 10;

    [SampledTheory(IsSlow = true)]
    [InlineData(3, "delete")]
    [InlineData(1, "shrink")]
    [InlineData(1, "restart")]
    [InlineData(1, "delete")]
    public async Task QuietNode_GivesSpaceBack(int size, string how)
    {
        await using var cluster = new NoteCluster(size);
        await cluster.BootstrapAsync(Small);

        // This burst is also twice what a node takes from one connection.
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => cluster.Client.Note($"{key}").PutAsync(ValueOf(key))));
        await cluster.Client.Admin.Cluster.SnapshotAsync();
        await UntilAsync(() => Sizes().Min() >= Keys * Bytes);
        long full = Sizes().Max();

        await Task.WhenAll(Enumerable.Range(0, Keys).Where(key => key % 10 != 0).Select(key => cluster.Client.Note($"{key}"))
            .Select(note => how == "shrink" ? note.PutAsync([1]) : note.DeleteAsync()));
        if (how == "restart")
        {
            await cluster.RestartAllAsync(Small);
        }

        await UntilAsync(() => Sizes().Max() < 2 * Kept * Bytes);
        TestContext.Current.TestOutputHelper?.WriteLine($"{full} bytes before, {Sizes().Max()} after");

        await Task.WhenAll(cluster.Nodes.Select(node => node.AbortAsync()));
        await cluster.RestartAllAsync(Small);
        byte[] rest = how == "shrink" ? [1] : [];
        byte[][] values = await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => cluster.Client.Note($"{key}").ReadAsync()));
        Assert.All(values, (value, key) => Assert.True(value.SequenceEqual(key % 10 == 0 ? ValueOf(key) : rest)));
        await cluster.AssertIntactAsync();

        IEnumerable<long> Sizes() => Enumerable.Range(0, size).Select(node => LengthOf(Directory.GetFiles(cluster.Records(node))));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Snapshots_AfterDeletes_End_EvenIfAReaderKeepsTheRecords(bool hasReader)
    {
        var options = new DikeTestClusterOptions
        {
            ConfigureNode = (node, settings) => settings.RecordStore = new RecordStoreSetup(_ => node.Disk.OpenRecords()),
        };
        await using var cluster = await DikeTestCluster.StartAsync(options.AddStateMachine<Note>(ring => ring.Partitions = 1));
        await Task.WhenAll(Enumerable.Range(0, 10).Select(key => cluster.Client.Note($"{key}").PutAsync(ValueOf(key))));
        await cluster.SnapshotAndRestoreAsync();
        RingCore[] replicas = [.. cluster.Cluster.Replicas.Where(replica => replica.AppliedRing.Tables.DiskBytes > 10 * Bytes)];
        foreach (RingCore replica in replicas.Where(_ => hasReader))
        {
            Assert.NotNull(
                replica.AppliedRing.Tables.Disk!.Lease.Group.Open(replica.Log.Replica.Snapshot!.Slot, replica.Log.Replica.Snapshot!.ContentHash));
        }

        await Task.WhenAll(Enumerable.Range(1, 9).Select(key => cluster.Client.Note($"{key}").DeleteAsync()));
        for (int second = 0; second < 20; second++)
        {
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        }

        Assert.Equal([true, true, true], replicas.Select(replica => replica.Log.IsQuiet));
        Assert.All(replicas, replica => Assert.Equal(hasReader ? 10 : 1, replica.AppliedRing.Tables.Disk!.Top.Chain.Last().Layer.Totals.States));
        await cluster.VerifyReplicasAsync();
    }

    [SlowFact]
    public async Task Store_ThatWasStoppedBeforeItsCompaction_GivesSpaceBack()
    {
        using var folder = new StoreFolder();
        RocksRecordStore store = folder.Reopen();
        Save(store, 0, 500);
        store.Write([], Enumerable.Range(10, 490).Select(number => new PackedRecord(Key(number), default)), deletesEmpty: true);
        store.Flush();

        store = folder.Reopen();

        await UntilAsync(() => LengthOf(folder.Files("*.sst")) < 50_000);
        AssertHolds(store, 0, 10);
    }

    private static long LengthOf(string[] files) => files.Sum(path => new FileInfo(path) is { Exists: true } file ? file.Length : 0);

    private static byte[] ValueOf(int key)
    {
        byte[] value = new byte[Bytes];
        new Random(key).NextBytes(value);
        return value;
    }
}
