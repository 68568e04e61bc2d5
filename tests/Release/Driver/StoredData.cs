using System.IO.Compression;

namespace Dike.Release;

/// <summary>Writes the data directories of a cluster. Snapshots and log tails each hold state, timers and a prepared transaction.</summary>
internal static class StoredData
{
    public static async Task WriteAsync(string directory, string archive, bool kill)
    {
        using var cluster = new ProcessCluster(directory) { Setup = kill ? NodeSetup.KeepsLogTail : NodeSetup.None };
        await using DikeClient client = await cluster.BootstrapAsync(AppContext.BaseDirectory);
        await client.Admin.CreateRingAsync("Account", partitions: 2, replicas: 3);
        RoutingTable table = await client.Admin.CreateRingAsync("Account", partitions: 3, replicas: 1, StoredKeys.RemoteRing);
        var filler = new StoredKeys(table, "filler");
        await client.Account(filler.RemotePayee, new DikeCallOptions { Ring = StoredKeys.RemoteRing }).DepositAsync(1, "caller");
        await Task.WhenAll(table.Rings.Select(ring => Expect.EqualReplicasAsync(client, ring)));

        // Without this node's vote the transactions stay prepared in their other two groups.
        await cluster.StopAsync(StoredKeys.RemoteNode, kill);
        Task first = await WriteStageAsync(client, new StoredKeys(table, "snapshot"));
        long firstStageEnd = (await ReplicasAsync(cluster)).Max(group => group.Applied);
        for (int slot = 0; slot < NodeHost.SnapshotEverySlots; slot++)
        {
            await client.Account(filler.Payer).DepositAsync(1, "caller");
            await client.Account(filler.Payee).DepositAsync(1, "caller");
        }

        await Expect.EventuallyAsync(async () => (await ReplicasAsync(cluster)).All(group => group.Snapshot >= firstStageEnd), "snapshots");
        long snapshots = (await ReplicasAsync(cluster)).Sum(group => group.Snapshot);
        Task second = await WriteStageAsync(client, new StoredKeys(table, "tail"));
        if (kill)
        {
            Expect.Equal(snapshots, (await ReplicasAsync(cluster)).Sum(group => group.Snapshot), "Snapshot slots after the log tail");
        }

        Expect.Equal(false, first.IsCompleted || second.IsCompleted, "A transaction has ended");

        await cluster.StopAllAsync(kill);
        await ZipFile.CreateFromDirectoryAsync(directory, archive, CompressionLevel.SmallestSize, includeBaseDirectory: false);
    }

    /// <summary>Returns the call of the transaction, once that is prepared.</summary>
    private static async Task<Task> WriteStageAsync(DikeClient client, StoredKeys keys)
    {
        await client.Account(keys.Payer).DepositAsync(100, "caller");
        await client.Account(keys.Payee).DepositAsync(1, "caller");
        await Expect.ErrorOfAsync<CommandRejectedException>(client.Account(keys.Payer).WithdrawAsync(101));
        await Expect.ErrorOfAsync<CommandFailedException>(client.Account(keys.Payer).FailAsync());

        IAccount saver = client.Account(keys.Saver);
        await saver.DepositLaterAsync(2, TimeSpan.Zero);
        await saver.DepositLaterAsync(40, TimeSpan.FromDays(1));
        await Expect.EventuallyAsync(async () => await saver.BalanceAsync() == 2, "the first timer");

        Task transfer = client.TransactAsync(transaction =>
        {
            transaction.Account(keys.Payer).Withdraw(30);
            transaction.Account(keys.Payee).Deposit(20, "transfer");
            transaction.Account(keys.RemotePayee, StoredKeys.RemoteRing).Deposit(10, "transfer");
        });

        // A query waits while a prepared transaction holds its key.
        IAccount payee = client.Account(keys.Payee, new DikeCallOptions { Timeout = TimeSpan.FromSeconds(1) });
        await Expect.EventuallyAsync(async () => await Expect.ErrorOfAsync<DikeException>(payee.BalanceAsync()) is not null, "the lock");
        return transfer;
    }

    private static async Task<GroupStatus[]> ReplicasAsync(ProcessCluster cluster)
    {
        // A short timeout, because one node does not answer.
        await using DikeClient client = await cluster.ConnectAsync(TimeSpan.FromSeconds(1));
        IReadOnlyList<NodeStatus> nodes = await client.Admin.GetStatusAsync();
        GroupStatus[] replicas = [.. nodes.Where(node => node.Error is null).SelectMany(node => node.Groups).Where(group => group.Ring == "Account")];
        Expect.Equal(4, replicas.Length, "Running replicas");
        return replicas;
    }
}
