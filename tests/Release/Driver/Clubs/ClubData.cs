using System.IO.Compression;
using Dike.Uniqueness;

namespace Dike.Release;

/// <summary>
/// Writes the data directories, or a backup, of a cluster with the features of release 0.4. Snapshots and log tails each hold all of them.
/// Beside the file, it writes the values that the commands have drawn.
/// </summary>
internal static class ClubData
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>The text file with the <see cref="ClubReport"/> of an archive or a backup.</summary>
    public static string ReportOf(string file) => Path.ChangeExtension(file, ".txt");

    public static async Task WriteAsync(string directory, string archive, NodeSetup store, bool kill)
    {
        using var cluster = new ProcessCluster(directory) { Setup = store | NodeSetup.Clubs | (kill ? NodeSetup.KeepsLogTail : NodeSetup.None) };
        await using DikeClient client = await cluster.BootstrapAsync(AppContext.BaseDirectory);
        await ClubNodes.RingsAsync(client);
        RoutingTable table = await client.Admin.CreateRingAsync(nameof(Account), partitions: 3, replicas: 1, StoredKeys.RemoteRing);
        await client.Account(new StoredKeys(table, "filler").RemotePayee, new() { Ring = StoredKeys.RemoteRing }).DepositAsync(1, "caller");
        await Task.WhenAll(table.Rings.Select(ring => Expect.EqualReplicasAsync(client, ring)));

        // Without this node's vote the transactions stay prepared in their other two groups.
        await cluster.StopAsync(StoredKeys.RemoteNode, kill);
        await using DikeClient impatient = await cluster.ConnectAsync(TimeSpan.FromSeconds(2));
        await WriteStageAsync(client, ClubStage.All[0]);
        Task first = await PrepareAsync(client, ClubStage.All[0], table);
        await impatient.Admin.Cluster.SnapshotAsync();
        await Expect.EventuallyAsync(async () => (await ReplicasAsync(impatient)).All(group => group.Snapshot > 0), "snapshots");
        long snapshots = (await ReplicasAsync(impatient)).Sum(group => group.Snapshot);

        await WriteStageAsync(client, ClubStage.All[1]);
        Task second = await PrepareAsync(client, ClubStage.All[1], table);
        await File.WriteAllLinesAsync(ReportOf(archive), await ClubReport.ReadStoredAsync(client));
        if (kill)
        {
            Expect.Equal(snapshots, (await ReplicasAsync(impatient)).Sum(group => group.Snapshot), "Snapshot slots after the log tail");
        }

        Expect.Equal(false, first.IsCompleted || second.IsCompleted, "A transaction has ended");
        await cluster.StopAllAsync(kill);

        // RocksDB never reads its text logs, which name paths of the computer that wrote them.
        Array.ForEach(Directory.GetFiles(directory, "LOG*", SearchOption.AllDirectories), File.Delete);
        await ZipFile.CreateFromDirectoryAsync(directory, archive, CompressionLevel.SmallestSize, includeBaseDirectory: false);
    }

    public static async Task WriteBackupAsync(string directory, string file)
    {
        using var cluster = new ProcessCluster(directory) { Setup = NodeSetup.Clubs | NodeSetup.RocksDb };
        await using DikeClient client = await cluster.BootstrapAsync(AppContext.BaseDirectory);
        await ClubNodes.RingsAsync(client);
        foreach (ClubStage stage in ClubStage.All)
        {
            await WriteStageAsync(client, stage);
        }

        await File.WriteAllLinesAsync(ReportOf(file), await ClubReport.ReadStoredAsync(client));
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(client, backup);
        await cluster.StopAllAsync(kill: false);
        await File.WriteAllBytesAsync(file, backup.ToArray());
    }

    /// <summary>Has the release open its own file at a later time, and completes the report with how everything ends.</summary>
    public static async Task RecordEndAsync(string directory, string file)
    {
        await using var clubs = new StoredClubs(directory, file);
        await clubs.OpenAsync();
        string[] report = await clubs.ReadAsync();
        string[] stored = await File.ReadAllLinesAsync(ReportOf(file));
        Expect.Equal("", string.Join('\n', stored.Except(report)), "Values that the release has lost");
        await File.WriteAllLinesAsync(ReportOf(file), report);
    }

    private static async Task WriteStageAsync(DikeClient client, ClubStage stage)
    {
        await DrawAsync(client, stage);
        await LeavePendingWorkAsync(client, stage);
        await WriteMembersAsync(client, stage);
        await Task.WhenAll(Enum.GetValues<Plot>().Select(plot => new StoredTrip(client, stage, plot).StartAsync()));

        await Expect.EventuallyAsync(
            async () => (await client.Admin.GetConsumersAsync(nameof(Raffle))).Consumers is [{ Lag: 0 }], "the consumer");
        await DeadLettersAsync(client, nameof(Raffle), stage, count: 2);
        await DeadLettersAsync(client, nameof(Trip), stage, count: 2);
    }

    /// <summary>Draws in commands of all kinds. Those that run side by side share batches, and so their seeds.</summary>
    private static async Task DrawAsync(DikeClient client, ClubStage stage)
    {
        IRaffle raffle = client.Raffle(stage.Key);
        await raffle.DrawAsync("command");
        await raffle.DrawLaterAsync("timer", TimeSpan.Zero);
        await raffle.RequestAsync(nameof(Raffle), timeout: null);
        await raffle.FetchAsync("quick");
        await client.TransactAsync(parts =>
        {
            parts.Raffle(stage.Key).Draw("first part on one key");
            parts.Raffle(stage.Key).Draw("second part on one key");
        });
        await client.TransactAsync(parts => Array.ForEach(stage.Neighbours, key => parts.Raffle(key).Draw("part in two partitions")));
        await Task.WhenAll(stage.Neighbours.Select(async key =>
        {
            await client.Raffle(key).DrawAsync("command");
            await client.Raffle(key).DrawLaterAsync("timer", TimeSpan.FromMilliseconds(100));
            await raffle.DrawAtAsync(key, "message");
        }));

        await DrawingsAsync(client, stage.Key, count: 9);
        await Task.WhenAll(stage.Neighbours.Select(key => DrawingsAsync(client, key, count: 4)));
    }

    private static async Task LeavePendingWorkAsync(DikeClient client, ClubStage stage)
    {
        IRaffle raffle = client.Raffle(stage.Key);
        await raffle.RequestAsync(Trip.MissingRing, timeout: null);
        await raffle.RequestAsync(Trip.MissingRing, Day);
        await raffle.FetchAsync(Office.Held);
        await raffle.AwardSoonAsync();
        await raffle.AnnounceAsync(Office.Broken);
        await raffle.AnnounceAsync("consumed");
        await raffle.SubscribeAsync();
        await raffle.UnsubscribeAsync("cancelled period");
        foreach (string cancelledWith in (string[])["another scale", "another offset", "the same bytes"])
        {
            await raffle.RemindLaterAsync(cancelledWith);
        }

        await raffle.CancelRemindersAsync();
        await raffle.DrawLaterAsync(ClubStage.LastTimer, 40 * Day);
        await client.Pass(stage.Key).StampAsync("a");
        await client.Pass(stage.Key).StampAsync("b");
    }

    private static async Task WriteMembersAsync(DikeClient client, ClubStage stage)
    {
        foreach ((int number, string member) in stage.Members.Index())
        {
            await client.TransactAsync(parts =>
            {
                parts.Unique("email", ClubStage.AddressOf(member), ignoreCase: true).Claim(member);
                parts.Member(member).Join("Oslo", -number);
            });

            // A timer would reject the erasure.
            if (member != stage.Erased)
            {
                await client.Member(member).InviteLaterAsync(stage.Key);
            }
        }

        await client.TransactAsync(parts =>
        {
            parts.Unique("email", ClubStage.AddressOf(stage.Mover), ignoreCase: true).Release(stage.Mover);
            parts.Unique("phone", stage.Key).Claim(stage.Mover);
            parts.Member(stage.Mover).Join("Rome", 7);
        });

        // The pending message outlives the erasure.
        await client.Member(stage.Erased).InviteAsync(stage.Key, Trip.MissingRing);
        await client.TransactAsync(parts =>
        {
            parts.Unique("email", ClubStage.AddressOf(stage.Erased), ignoreCase: true).Release(stage.Erased);
            parts.Member(stage.Erased).Erase();
        });
    }

    /// <summary>Returns the call of a transaction that has drawn, once that is prepared.</summary>
    private static async Task<Task> PrepareAsync(DikeClient client, ClubStage stage, RoutingTable table)
    {
        Task transaction = client.TransactAsync(parts =>
        {
            parts.Member(stage.Locked).Join("Rome", 8);
            parts.Raffle(stage.Locked).Draw("prepared part");
            parts.Account(new StoredKeys(table, stage.Key).RemotePayee, StoredKeys.RemoteRing).Deposit(10, "transfer");
        });

        // A query waits while a prepared transaction holds its key.
        IRaffle locked = client.Raffle(stage.Locked, new DikeCallOptions { Timeout = TimeSpan.FromSeconds(2) });
        await Expect.EventuallyAsync(async () => await Expect.ErrorOfAsync<DikeException>(locked.TicksAsync()) is not null, "the lock");
        return transaction;
    }

    private static Task DrawingsAsync(DikeClient client, string key, int count) =>
        Expect.EventuallyAsync(async () => (await client.Raffle(key).DrawingsAsync()).Length == count, $"{count} drawings of {key}");

    private static Task DeadLettersAsync(DikeClient client, string ring, ClubStage stage, int count) => Expect.EventuallyAsync(
        async () =>
        {
            OutboxReport outbox = await client.Admin.GetOutboxAsync(new OutboxFilter(OutboxParts.DeadLetters) { Ring = ring });
            return outbox.Entries.Count(entry => entry.Key.StartsWith(stage.Key, StringComparison.Ordinal)) == count;
        },
        $"{count} dead letters in {ring}");

    private static async Task<IEnumerable<GroupStatus>> ReplicasAsync(DikeClient client) =>
        (await client.Admin.GetStatusAsync()).SelectMany(node => node.Groups).Where(group => group.Group > 0 && group.Ring != StoredKeys.RemoteRing);
}
