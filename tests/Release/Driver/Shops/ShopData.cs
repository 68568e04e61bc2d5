using System.IO.Compression;

namespace Dike.Release;

/// <summary>
/// Writes the data directories, or a backup, of a cluster that has migrated one machine and raised the version of another.
/// Snapshots and log tails each hold timers, messages, effects, dead letters and events. Directories also hold prepared transactions.
/// </summary>
internal static class ShopData
{
    /// <summary>Keys that only the former build of <see cref="Till"/> has written.</summary>
    public const int IdleTills = 50;

    public static readonly DikeCallOptions Sale = new() { IdempotencyKey = "sale" };

    public static string IdleTill(int number) => $"idle-{number}";

    public static async Task WriteAsync(string directory, string archive, NodeSetup store, bool kill)
    {
        using var cluster = new ProcessCluster(directory) { Setup = store };
        await using DikeClient client = await DeployAsync(cluster, kill ? NodeSetup.KeepsLogTail : NodeSetup.None);
        RoutingTable table = await client.Admin.CreateRingAsync("Account", partitions: 3, replicas: 1, StoredKeys.RemoteRing);
        await client.Account(new StoredKeys(table, "filler").RemotePayee, new() { Ring = StoredKeys.RemoteRing }).DepositAsync(1, "caller");
        await Task.WhenAll(table.Rings.Select(ring => Expect.EqualReplicasAsync(client, ring)));

        // Without this node's vote the transactions stay prepared in their other two groups.
        await cluster.StopAsync(StoredKeys.RemoteNode, kill);
        await using DikeClient impatient = await cluster.ConnectAsync(TimeSpan.FromSeconds(2));
        List<Task> transactions = [];
        foreach (ShopStage stage in ShopStage.All)
        {
            await WriteStageAsync(client, stage);
            transactions.Add(await PrepareAsync(client, stage, new StoredKeys(table, stage.Key).RemotePayee));
            if (stage == ShopStage.All[0])
            {
                await impatient.Admin.Cluster.SnapshotAsync();
            }
        }

        if (kill)
        {
            GroupStatus[] replicas = [.. (await ReplicasAsync(impatient)).Where(group => group.Ring != StoredKeys.RemoteRing)];
            Expect.Equal(8, replicas.Count(group => group.Snapshot > 0 && group.Applied > group.Snapshot), "Replicas with a snapshot and a tail");
        }

        Expect.Equal(false, transactions.Any(transaction => transaction.IsCompleted), "A transaction has ended");
        await cluster.StopAllAsync(kill);

        // RocksDB never reads its text logs, which name paths of the computer that wrote them.
        Array.ForEach(Directory.GetFiles(directory, "LOG*", SearchOption.AllDirectories), File.Delete);
        await ZipFile.CreateFromDirectoryAsync(directory, archive, CompressionLevel.SmallestSize, includeBaseDirectory: false);
    }

    public static async Task WriteBackupAsync(string directory, string file)
    {
        using var cluster = new ProcessCluster(directory) { Setup = NodeSetup.RocksDb };
        await using DikeClient client = await DeployAsync(cluster, NodeSetup.None);
        foreach (ShopStage stage in ShopStage.All)
        {
            await WriteStageAsync(client, stage);
        }

        await BackUpAsync(cluster, client, file);
    }

    /// <summary>Writes a backup from before the deploy, which a later release must migrate.</summary>
    public static async Task WriteFormerBackupAsync(string directory, string file)
    {
        using var cluster = new ProcessCluster(directory);
        await using DikeClient client = await StartFormerAsync(cluster);
        await BackUpAsync(cluster, client, file);
    }

    private static async Task BackUpAsync(ProcessCluster cluster, DikeClient client, string file)
    {
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(client, backup);
        await cluster.StopAllAsync(kill: false);
        await File.WriteAllBytesAsync(file, backup.ToArray());
    }

    private static async Task<DikeClient> StartFormerAsync(ProcessCluster cluster)
    {
        cluster.Setup |= NodeSetup.FormerShops;
        DikeClient client = await cluster.BootstrapAsync(AppContext.BaseDirectory);
        await client.Admin.CreateRingAsync(nameof(Till), partitions: 1, replicas: 3);
        await client.Admin.CreateRingAsync(nameof(Fare), partitions: 1, replicas: 3);
        foreach (string key in ShopStage.All.Select(stage => stage.Key))
        {
            await client.FormerTill(key).SellAsync(1_999);
            await client.FormerTill(key).ExtendAsync(30);
            await client.FormerTill(key).AnnotateAsync("removed");
            await client.FormerFare(key).PayAsync(100);
        }

        for (int number = 0; number < IdleTills; number++)
        {
            await client.FormerTill(IdleTill(number)).SellAsync(number);
        }

        return client;
    }

    private static async Task<DikeClient> DeployAsync(ProcessCluster cluster, NodeSetup more)
    {
        NodeSetup store = cluster.Setup;
        await (await StartFormerAsync(cluster)).DisposeAsync();
        await cluster.StopAllAsync(kill: false);
        cluster.Setup = store | more | NodeSetup.Shops;
        DikeClient client = await cluster.BootstrapAsync(AppContext.BaseDirectory);
        await client.Admin.CreateRingAsync(nameof(Shop), partitions: 1, replicas: 3);
        await client.Admin.CreateRingAsync(nameof(Account), partitions: 1, replicas: 3);
        await Expect.EventuallyAsync(
            async () => (await ReplicasAsync(client)).Count(group => group is { Ring: nameof(Fare), Version: 2 }) == ProcessCluster.Size,
            "version 2");
        return client;
    }

    private static async Task WriteStageAsync(DikeClient client, ShopStage stage)
    {
        Expect.Equal(2, await client.Till(stage.Key, Sale).SellAsync(5.01m), "Sales");
        await client.Till(stage.Key).SellLaterAsync(0.5m, TimeSpan.FromDays(1));
        await client.Till(stage.Key).ExtendAsync(1);
        Expect.Equal(113, await client.Fare(stage.Key).PayAsync(10), "Fares of both versions");

        IShop shop = client.Shop(stage.Key);
        await shop.OrderAsync(stage.Done, stage.Key, nameof(Account));
        await Expect.EventuallyAsync(async () => (await shop.ReceiptsAsync()).Length == 1, "the effect");
        await Expect.EventuallyAsync(async () => await client.Account(stage.Key).BalanceAsync() > 0, "the message");
        await ConsumedAsync(client, nameof(Outside.Search));
        if (stage == ShopStage.All[0])
        {
            await ConsumedAsync(client, nameof(Outside.Ledger));
        }
        else
        {
            await client.Admin.PauseConsumerAsync(nameof(Outside.Search), nameof(Shop));
        }

        await shop.OrderAsync(stage.Held, stage.Key, ShopStage.MissingRing);
        await shop.CollectAsync(stage.Owed, stage.Debtor);
        await EntriesAsync(client, nameof(Shop), entry => entry.IsDeadLetter && entry.Key == stage.Key);
        await EntriesAsync(client, nameof(Account), entry => entry.IsDeadLetter && entry.Key == stage.Debtor);
    }

    /// <summary>Returns the call of the transaction, once that is prepared and a message waits for its lock.</summary>
    private static async Task<Task> PrepareAsync(DikeClient client, ShopStage stage, string remotePayee)
    {
        Task transaction = client.TransactAsync(parts =>
        {
            parts.Till(stage.Locked).Sell(7.25m);
            parts.Shop(stage.Locked).Order(stage.Reserved, stage.Locked, nameof(Account));
            parts.Account(remotePayee, StoredKeys.RemoteRing).Deposit(10, "transfer");
        });

        // A query waits while a prepared transaction holds its key.
        IShop shop = client.Shop(stage.Locked, new DikeCallOptions { Timeout = TimeSpan.FromSeconds(1) });
        await Expect.EventuallyAsync(async () => await Expect.ErrorOfAsync<DikeException>(shop.ReceiptsAsync()) is not null, "the lock");
        await client.Shop(stage.Key).SellAtAsync(stage.Locked, 0.25m);
        await EntriesAsync(client, nameof(Till), entry => entry.Kind == OutboxEntryKind.Received && entry.Key == stage.Locked);
        return transaction;
    }

    private static Task ConsumedAsync(DikeClient client, string consumer) => Expect.EventuallyAsync(
        async () => (await client.Admin.GetConsumersAsync(nameof(Shop))).Consumers.Any(one => one.Name == consumer && one.Lag == 0), consumer);

    private static Task EntriesAsync(DikeClient client, string ring, Func<DikeOutboxEntry, bool> match) => Expect.EventuallyAsync(
        async () => (await client.Admin.GetOutboxAsync(new OutboxFilter(OutboxParts.All) { Ring = ring })).Entries.Any(match),
        $"an entry in the outbox of {ring}");

    private static async Task<IEnumerable<GroupStatus>> ReplicasAsync(DikeClient client) =>
        (await client.Admin.GetStatusAsync()).SelectMany(node => node.Groups).Where(group => group.Group > 0);
}
