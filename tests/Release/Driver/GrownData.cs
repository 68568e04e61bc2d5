using System.IO.Compression;

namespace Dike.Release;

/// <summary>
/// Writes the data directories, or a backup, of a cluster that grew from one node to three. It has moved replicas, a deleted ring, pending timers,
/// and idempotency keys in snapshots and log tails.
/// </summary>
internal static class GrownData
{
    /// <summary>Created before the ring Account, so that the order of the groups is not that of the names.</summary>
    public const string FirstRing = "savings";

    public const int Accounts = 12;
    public const int TimerAmount = 1_000;

    public static string KeyOf(int number) => $"key-{number}";

    public static async Task WriteAsync(string directory, string archive, bool kill)
    {
        using var cluster = new ProcessCluster(directory) { Setup = kill ? NodeSetup.KeepsLogTail : NodeSetup.None };
        await GrowAsync(cluster);
        await cluster.StopAllAsync(kill);
        await ZipFile.CreateFromDirectoryAsync(directory, archive, CompressionLevel.SmallestSize, includeBaseDirectory: false);
    }

    public static async Task WriteBackupAsync(string directory, string file)
    {
        using var cluster = new ProcessCluster(directory);
        await GrowAsync(cluster);
        await using DikeClient client = await cluster.ConnectAsync(Expect.Timeout);
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(client, backup);
        await cluster.StopAllAsync(kill: false);
        await File.WriteAllBytesAsync(file, backup.ToArray());
    }

    /// <summary>Deposits 100 and saves 30 of it, each under an idempotency key. A repeat must get the same results.</summary>
    public static async Task PayAsync(IDikeClient client, int number)
    {
        string key = KeyOf(number);
        Expect.Equal(100, await client.Account(key, new() { IdempotencyKey = "deposit" }).DepositAsync(100, "caller"), $"Deposit to {key}");
        (TransactionResult<long> left, TransactionResult<long> saved) = await client.TransactAsync(
            transaction => (transaction.Account(key).Withdraw(30), transaction.Account(key, FirstRing).Deposit(30, "transfer")),
            new DikeCallOptions { IdempotencyKey = $"transfer-{number}" });
        Expect.Equal((70, 30), (left.Value, saved.Value), $"Transfer of {key}");
    }

    private static async Task GrowAsync(ProcessCluster cluster)
    {
        await cluster.StartAsync(0, AppContext.BaseDirectory, seeds: 0);
        await using DikeClient client = await cluster.ConnectAsync(Expect.Timeout);
        IDikeClusterAdmin admin = client.Admin.Cluster;
        foreach (string ring in (string[])[FirstRing, "deleted", "Account"])
        {
            await client.Admin.CreateRingAsync("Account", partitions: 3, replicas: 1, ring);
        }

        await FillAsync(client, first: 0);
        await cluster.StopAsync(0, kill: false);
        await cluster.StartAsync(0, AppContext.BaseDirectory);
        await cluster.StartAsync(1, AppContext.BaseDirectory, seeds: 1);
        await cluster.StartAsync(2, AppContext.BaseDirectory, seeds: 1);
        await admin.WaitAsync(status => status.Directory.Members.Length == ProcessCluster.Size).WaitAsync(Expect.Timeout);
        await admin.SetReplicasAsync("Account", ProcessCluster.Size);
        await admin.DeleteRingAsync("deleted");
        await admin.WaitAsync().WaitAsync(Expect.Timeout);
        await admin.SnapshotAsync();
        await FillAsync(client, first: Accounts / 2);
    }

    private static async Task FillAsync(IDikeClient client, int first)
    {
        foreach (int number in Enumerable.Range(first, Accounts / 2))
        {
            await PayAsync(client, number);
            await client.Account(KeyOf(number)).DepositLaterAsync(TimerAmount, TimeSpan.FromDays(1));
        }
    }
}
