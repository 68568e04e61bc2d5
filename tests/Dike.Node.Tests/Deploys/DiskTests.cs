using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

/// <summary>What records on disk cost, counted in the bytes that the stores read and write.</summary>
public sealed class DiskTests
{
    private const int Keys = 1000;
    private const int KeyBytes = 100;

    /// <summary>A quarter of the state.</summary>
    private const int LittleBytes = Keys * KeyBytes / 4;

    [Fact]
    public Task SnapshotAndRestart_CostWhatChanged() => RunAsync(1, async run =>
    {
        VirtualNode node = (await FillAsync(run))[0];
        long before = Traffic(node);
        await run.PayAsync(1);
        await node.SnapshotAsync();
        Assert.InRange(Traffic(node) - before + ReplicaOn(node).Log.Replica.Snapshot!.Bytes, 1, LittleBytes);

        await run.PayAsync(1);
        await run.StartAsync<Wallet>(node);
        Assert.Equal(1005, await run.SpentAsync());
        Assert.InRange(Traffic(node), 1, LittleBytes);
        await VerifyAsync(run);
    });

    [SlowFact]
    public Task Deploy_WithTheSameLayout_CopiesOnlyWhatChanged() => RunAsync(3, async run =>
    {
        foreach (VirtualNode node in await FillAsync(run))
        {
            await node.StopAsync();
            await ChangeAsync(run, 5);
            await run.RollAsync<FeeWallet>(node);
        }

        Assert.Equal(2, await run.PayAsync(0, "new"));
        Assert.All(run.Nodes, node => Assert.InRange(node.Disk.Records!.WrittenBytes, 1, LittleBytes));

        // One pass tries the import, and at most two are the scrub's.
        Assert.All(run.Nodes, node => Assert.InRange(node.Disk.Records!.ReadBytes, Keys * KeyBytes, 5 * Keys * KeyBytes));
        await VerifyAsync(run);
    });

    [SlowFact]
    public Task Migration_ConvertsColdKeys_AndARefusedOneChangesNothing() => RunAsync(3, async run =>
    {
        VirtualNode[] nodes = await FillAsync(run);
        await Assert.ThrowsAsync<DikeConfigurationException>(() => run.RollAsync<RenamedWallet>(nodes[0]));
        await run.RollAsync<WideWallet>(nodes[0]);
        await ChangeAsync(run, 3);
        await run.RollAsync<WideWallet>(nodes[1..]);

        // One copy of the migrated keys and its merges, however many snapshots the first node has followed.
        Assert.InRange(nodes[0].Disk.Records!.WrittenBytes, Keys * KeyBytes, 3 * Keys * KeyBytes);

        Assert.Equal(1001L + int.MaxValue, await run.PayAsync(int.MaxValue - 1));
        await VerifyAsync(run);
    });

    [Fact]
    public Task ReplayTrial_OnAFullDisk_WaitsForSpace() => RunAsync(3, async run =>
    {
        VirtualNode node = run.Nodes[0];
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(number => run.PayAsync(number, Key(number))));
        await Task.WhenAll(run.Nodes.Select(one => one.SnapshotAsync()));
        await run.PayAsync(1);
        await run.WaitAsync(0.1);
        Array.ForEach(run.Nodes, one => one.Kill());

        // The snapshot was taken in memory, so each load writes its records to the disk, in batches.
        UseDisk(run, movesToMemory: false);
        run.Configure += (_, options) => options.RecordStore = options.RecordStore! with { BatchBytes = 200 };
        await run.StartAsync<WideWallet>(node);
        await run.Cluster.UntilAsync("the replica", () => node.ReplicaOf(1) is not null);
        node.Disk.Records!.IsFull = () => true;
        await run.StartAsync<WideWallet>(run.Nodes[1..]);
        await run.WaitAsync(30);
        Assert.Contains(run.Log, line => line.Contains("waits for space to load its snapshot", StringComparison.Ordinal));
        Assert.Null(ReplicaOn(node).Log.Deploy.Takeover.Trial.Verdict);

        node.Disk.Records.IsFull = () => false;

        await run.Cluster.UntilAsync("the trial", () => ReplicaOn(node).Log.Deploy.Takeover.Trial.Verdict is not null);
    });

    [SlowFact]
    public Task Replica_ThatLagsBeyondTheHistory_FetchesEverything() => RunAsync(3, async run =>
    {
        VirtualNode away = (await FillAsync(run))[0];
        await away.StopAsync();
        for (int round = 0; round < 4; round++)
        {
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(number => run.PayAsync(-1, Key(number))));
            await ChangeAsync(run, 1);
        }

        await run.RollAsync<Wallet>(away);
        Assert.Equal(2, ReplicaOn(away).AppliedRing.Tables.Disk!.Top.Chain.Count());
        await VerifyAsync(run);
    });

    [Fact]
    public Task Copy_ThatOutlastsSeveralSnapshots_IsFinished() => RunAsync(3, async run =>
    {
        VirtualNode away = run.Nodes[0];
        await away.StopAsync();
        VirtualNode[] donors = await FillAsync(run);
        run.Configure += (_, options) => options.RecordStore = options.RecordStore! with { BatchBytes = 200 };
        await run.RollAsync<Wallet>(donors);
        await run.StartAsync<Wallet>(away);
        int snapshots = 0;
        for (; away.ReplicaOf(1)?.AppliedRing.States.Count is not >= Keys && snapshots < 200; snapshots++)
        {
            await run.PayAsync(1);
            await Task.WhenAll(donors.Select(node => node.SnapshotAsync()));
        }

        Assert.InRange(snapshots, 4, 199);
        await VerifyAsync(run);
    });

    [Fact]
    public Task QuietCluster_MovesBackToMemory_AndOnlyThenStartsWithoutTheStore() => RunAsync(3, async run =>
    {
        foreach (VirtualNode node in await FillAsync(run))
        {
            run.Configure = null;
            var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => run.RollAsync<Wallet>(node));
            Assert.Contains("MoveToMemory", refusal.Message, StringComparison.Ordinal);

            UseDisk(run, movesToMemory: true);
            await run.RollAsync<Wallet>(node);
            await run.Cluster.UntilAsync("the move", () => run.Log.Exists(line => line.Contains($"{node.Name} has moved", StringComparison.Ordinal)));
            run.Configure = null;
            await run.RollAsync<Wallet>(node);
            await VerifyAsync(run);
        }
    });

    [SlowFact]
    public Task NodeInMemory_CatchesUpFromNodesOnDisk_AndRestartsFromThatSnapshot() => RunAsync(3, async run =>
    {
        VirtualNode away = run.Nodes[0];
        await away.StopAsync();
        await FillAsync(run);
        run.Configure = (_, options) => options.SavesAtRest = false;
        await run.RollAsync<Wallet>(away, away);

        Assert.Equal(ContentFormat.HeadWithRecords, ReplicaOn(away).Log.Snapshots.Format);
        await VerifyAsync(run);
    });

    private static string Key(int number) => $"{number}".PadLeft(KeyBytes, 'k');

    private static long Traffic(VirtualNode node) => node.Disk.Records!.ReadBytes + node.Disk.Records.WrittenBytes;

    private static VirtualNode[] Running(DeployScript run) => [.. run.Nodes.Where(node => node.Process is not null)];

    private static void UseDisk(DeployScript run, bool movesToMemory) =>
        run.Configure = (node, options) => options.RecordStore = new RecordStoreSetup(_ => node.Disk.OpenRecords(), movesToMemory);

    /// <summary>Fills the nodes that run, moves them to the disk, and lets the scrub finish.</summary>
    private static async Task<VirtualNode[]> FillAsync(DeployScript run)
    {
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(number => run.PayAsync(number, Key(number))));
        UseDisk(run, movesToMemory: false);
        await run.RollAsync<Wallet>(Running(run));
        await run.Cluster.UntilAsync("the move", () => Running(run).All(node => ReplicaOn(node).Log.Snapshots.Format == ContentFormat.Head));
        await ChangeAsync(run, 1);
        await run.WaitAsync(4);
        return Running(run);
    }

    private static async Task ChangeAsync(DeployScript run, int snapshots)
    {
        for (int number = 0; number < snapshots; number++)
        {
            await run.PayAsync(1, $"changed-{number}");
            await Task.WhenAll(Running(run).Select(node => node.SnapshotAsync()));
        }
    }

    private static async Task VerifyAsync(DeployScript run)
    {
        long[] spent = await Task.WhenAll(Enumerable.Range(0, Keys).Select(one => run.Client.Wallet(Key(one)).SpentAsync(CancellationToken.None)));
        Assert.Equal(Enumerable.Range(1, Keys).Select(number => (long)number), spent);
        await run.Cluster.VerifyReplicasAsync();
    }
}
