using System.Globalization;
using System.IO.Compression;

namespace Dike.Release;

/// <summary>
/// Writes the data directories, or a backup, of a cluster with the features of release 0.6, and with what feature level 9 treats otherwise.
/// Snapshots and log tails each hold a <see cref="MarketStage"/>. Beside the file, it writes the time and the <see cref="MarketReport"/>.
/// </summary>
internal static class MarketData
{
    /// <summary>The tallies of the former build. Their notes make the log's state large enough for a deploy with change sets.</summary>
    public const int Tallies = 24;

    /// <summary>The accounts of the ring that is split. Each gets <see cref="Deposits"/> of 1, some of them during the split.</summary>
    public const int Accounts = 8;

    public const int Deposits = 40;

    /// <summary>The key of the <see cref="Lamp"/> in the dormant ring.</summary>
    public const string Dormant = "dormant";

    public static string KeyOf(int number) => $"key-{number}";

    public static async Task WriteAsync(string directory, string archive, NodeSetup store, bool kill)
    {
        using var cluster = new ProcessCluster(directory) { Setup = store | NodeSetup.Markets | NodeSetup.FormerTallies };
        await using DikeClient client = await cluster.BootstrapAsync(AppContext.BaseDirectory);
        await WriteFormerAsync(client);
        cluster.Setup = store | NodeSetup.Markets | NodeSetup.Tallies | (kill ? NodeSetup.KeepsLogTail : NodeSetup.None);
        await DeployAsync(cluster, client);

        await MarketStage.All[0].WriteAsync(client);
        long before = (await SharedReplicasAsync(client)).Max(group => group.Applied);
        await client.Admin.Cluster.SnapshotAsync();
        await Expect.EventuallyAsync(async () => (await SharedReplicasAsync(client)).All(group => group.Snapshot >= before), "snapshots");
        long snapshots = (await SharedReplicasAsync(client)).Sum(group => group.Snapshot);

        await MarketStage.All[1].WriteAsync(client);
        string[] report = await MarketReport.ReadAsync(client);
        await SplitAsync(client);
        if (kill)
        {
            Expect.Equal(snapshots, (await SharedReplicasAsync(client)).Sum(group => group.Snapshot), "Snapshot slots after the log tail");
        }

        // A few seconds later, the children would replace their first snapshots.
        await cluster.StopAllAsync(kill);
        await WriteReportAsync(archive, report);

        // RocksDB never reads its text logs, which name paths of the computer that wrote them.
        Array.ForEach(Directory.GetFiles(directory, "LOG*", SearchOption.AllDirectories), File.Delete);
        await ZipFile.CreateFromDirectoryAsync(directory, archive, CompressionLevel.SmallestSize, includeBaseDirectory: false);
    }

    public static async Task WriteBackupAsync(string directory, string file)
    {
        using var cluster = new ProcessCluster(directory) { Setup = NodeSetup.Markets };
        await using DikeClient client = await cluster.BootstrapAsync(AppContext.BaseDirectory);
        await MarketNodes.RingsAsync(client);
        foreach (MarketStage stage in MarketStage.All)
        {
            await stage.WriteAsync(client);
        }

        await WriteReportAsync(file, await MarketReport.ReadAsync(client));
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(client, backup);
        await cluster.StopAllAsync(kill: false);
        await File.WriteAllBytesAsync(file, backup.ToArray());
    }

    private static async Task WriteFormerAsync(DikeClient client)
    {
        await MarketNodes.RingsAsync(client);
        await Levels.ReachNewestAsync(client);

        // This ring gets a log of its own, because a split from the shared log would cut that log's tail.
        await client.Admin.CreateRingAsync(nameof(Account), partitions: 1, ProcessCluster.Size);
        await FairStage.FailTimersAsync(client.Lamp(Dormant), []);
        for (int number = 0; number < Tallies; number++)
        {
            await client.FormerTally(KeyOf(number)).AddAsync(number, new string('x', 1_000));
        }
    }

    /// <summary>Migrates the tallies and drops the lamps, node by node. Commands continue, so that the change sets have records.</summary>
    private static async Task DeployAsync(ProcessCluster cluster, DikeClient client)
    {
        Task rollout = RollOutAsync();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await pace.WaitForNextTickAsync() && !rollout.IsCompleted)
        {
            await ClubCaller.AcceptedAsync(() => client.Purse("deploy").DepositAsync(1));
        }

        await rollout;

        async Task RollOutAsync()
        {
            for (int node = 0; node < ProcessCluster.Size; node++)
            {
                await cluster.StopAsync(node, kill: false);
                await cluster.StartAsync(node, AppContext.BaseDirectory);
                await cluster.CaughtUpAsync(node);
            }
        }
    }

    private static async Task SplitAsync(DikeClient client)
    {
        await DepositAsync();
        await client.Admin.Cluster.WaitAsync().WaitAsync(Expect.Timeout);
        Task split = client.Admin.Cluster.SplitRingAsync(nameof(Account), 2);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        for (int round = 1; round < Deposits; round++)
        {
            await Task.WhenAny(split, split.IsCompleted ? split : pace.WaitForNextTickAsync().AsTask());
            await DepositAsync();
        }

        await split;

        Task DepositAsync() => Task.WhenAll(Enumerable.Range(0, Accounts).Select(number => client.Account(KeyOf(number)).DepositAsync(1, "caller")));
    }

    private static Task WriteReportAsync(string file, string[] report) =>
        File.WriteAllLinesAsync(ClubData.ReportOf(file), [DateTimeOffset.UtcNow.ToString("O", CultureInfo.InvariantCulture), .. report]);

    private static async Task<GroupStatus[]> SharedReplicasAsync(DikeClient client)
    {
        GroupStatus[] replicas = [.. (await client.Admin.GetStatusAsync()).SelectMany(node => node.Groups).Where(one => one.Ring == nameof(Purse))];
        Expect.Equal(ProcessCluster.Size, replicas.Length, "Replicas of the shared log");
        return replicas;
    }
}
