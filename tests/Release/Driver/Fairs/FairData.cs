using System.Globalization;
using System.IO.Compression;

namespace Dike.Release;

/// <summary>
/// Writes the data directories, or a backup, of a cluster with the features of release 0.5, and with what feature level 8 treats otherwise.
/// Snapshots and log tails each hold a <see cref="FairStage"/>. Beside the file, it writes the time and the <see cref="FairReport"/>.
/// </summary>
internal static class FairData
{
    public const int StallPartitions = 2;

    /// <summary>A ring of <see cref="Lamp"/> in killed archives, whose failed timers have exceeded the 4 MiB that release 0.5 keeps.</summary>
    public const string FloodRing = "floodlights";

    public static async Task WriteAsync(string directory, string archive, NodeSetup store, bool kill)
    {
        using var cluster = new ProcessCluster(directory) { Setup = store | NodeSetup.Fairs | (kill ? NodeSetup.KeepsLogTail : NodeSetup.None) };
        await using DikeClient client = await cluster.BootstrapAsync(AppContext.BaseDirectory);
        await WriteFirstStageAsync(client);
        await client.Admin.Cluster.SnapshotAsync();
        await Expect.EventuallyAsync(async () => (await ReplicasAsync(client)).All(group => group.Snapshot > 0), "snapshots");
        long snapshots = (await ReplicasAsync(client)).Sum(group => group.Snapshot);

        await WriteSecondStageAsync(client);
        if (kill)
        {
            await client.Admin.CreateRingAsync(nameof(Lamp), partitions: 1, ProcessCluster.Size, FloodRing);
            await FairStage.FailTimersAsync(client.Lamp(FloodRing, new() { Ring = FloodRing }), Enumerable.Range(400_000, 14));
            Expect.Equal(snapshots, (await ReplicasAsync(client)).Sum(group => group.Snapshot), "Snapshot slots after the log tail");
        }

        await WriteReportAsync(client, archive);
        await cluster.StopAllAsync(kill);

        // RocksDB never reads its text logs, which name paths of the computer that wrote them.
        Array.ForEach(Directory.GetFiles(directory, "LOG*", SearchOption.AllDirectories), File.Delete);
        await ZipFile.CreateFromDirectoryAsync(directory, archive, CompressionLevel.SmallestSize, includeBaseDirectory: false);
    }

    public static async Task WriteBackupAsync(string directory, string file)
    {
        using var cluster = new ProcessCluster(directory) { Setup = NodeSetup.Fairs };
        await using DikeClient client = await cluster.BootstrapAsync(AppContext.BaseDirectory);
        await WriteFirstStageAsync(client);
        await WriteSecondStageAsync(client);
        await WriteReportAsync(client, file);
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(client, backup);
        await cluster.StopAllAsync(kill: false);
        await File.WriteAllBytesAsync(file, backup.ToArray());
    }

    private static async Task WriteFirstStageAsync(DikeClient client)
    {
        await FairNodes.RingsAsync(client);
        await Levels.ReachNewestAsync(client);
        await FairStage.All[0].WriteAsync(client);
        await client.Admin.Cluster.WaitAsync().WaitAsync(Expect.Timeout);
        await client.Admin.Cluster.SplitRingAsync(nameof(Stall), StallPartitions);
        await client.Admin.Cluster.WaitAsync().WaitAsync(Expect.Timeout);
    }

    private static async Task WriteSecondStageAsync(DikeClient client)
    {
        await FairStage.All[1].WriteAsync(client);
        await FairStage.ServeAsync(client.Booth(FairStage.All[0].Later), Levels.Newest);
    }

    private static async Task WriteReportAsync(DikeClient client, string file)
    {
        string[] report = await FairReport.ReadAsync(client);
        await File.WriteAllLinesAsync(ClubData.ReportOf(file), [DateTimeOffset.UtcNow.ToString("O", CultureInfo.InvariantCulture), .. report]);
    }

    private static async Task<IEnumerable<GroupStatus>> ReplicasAsync(DikeClient client) =>
        (await client.Admin.GetStatusAsync()).SelectMany(node => node.Groups).Where(group => group.Group > 0);
}
