using System.IO.Compression;

namespace Dike.Release;

/// <summary>Pays 10, then 600 with a subclass, then 500. Release 0.1 fails the second payment, and 0.2 rejects the third.</summary>
internal static class SubclassData
{
    public const int BalanceIfFailed = 490;
    public const int BalanceIfStored = 390;
    public const string Round = "stored";

    private const string InTransaction = "Transaction";

    private static readonly string[] Ways = [nameof(CardUse.State), nameof(CardUse.Result), nameof(CardUse.Timer), InTransaction];

    /// <summary>Writes the directory of a single node, with all commands in its log.</summary>
    public static async Task WriteAsync(string directory, string archive, bool kill)
    {
        using var cluster = new ProcessCluster(directory) { Setup = kill ? NodeSetup.KeepsLogTail : NodeSetup.None };
        await cluster.StartAsync(0, AppContext.BaseDirectory, seeds: 0);
        await using (DikeClient client = await cluster.ConnectAsync(Expect.Timeout))
        {
            await client.Admin.CreateRingAsync(nameof(Wallet), partitions: 1, replicas: 1);
            Console.WriteLine($"Balance: {await PayAsync(client, Round)}");
        }

        await cluster.StopAllAsync(kill);
        await ZipFile.CreateFromDirectoryAsync(directory, archive, CompressionLevel.SmallestSize, includeBaseDirectory: false);
    }

    /// <returns>The balance that is left, which must be the same for every use of a subclass.</returns>
    public static async Task<int> PayAsync(IDikeClient client, string round)
    {
        foreach (string way in Ways)
        {
            IWallet wallet = client.Wallet(round + way);
            await wallet.PayAsync(10, CardUse.None);
            await Expect.ErrorOfAsync<CommandFailedException>(way == InTransaction
                ? client.TransactAsync(transaction => transaction.Wallet(round + way).Pay(600, CardUse.State))
                : wallet.PayAsync(600, Enum.Parse<CardUse>(way)));
            await Expect.ErrorOfAsync<CommandRejectedException>(wallet.PayAsync(500, CardUse.None));
        }

        return await BalanceAsync(client, round);
    }

    public static async Task<int> BalanceAsync(IDikeClient client, string round)
    {
        int[] balances = await Task.WhenAll(Ways.Select(way => client.Wallet(round + way).BalanceAsync()));
        Expect.Equal(1, balances.Distinct().Count(), $"Distinct balances among {string.Join(", ", balances)}");
        return balances[0];
    }

    public static async Task CompareAsync(IDikeClient client)
    {
        RoutingTable table = RoutingTable.Empty;
        await Expect.EventuallyAsync(async () => (table = await client.Admin.GetRoutingTableAsync()).Rings.Length == 1, "the ring");
        await Expect.EqualReplicasAsync(client, table.Rings[0]);
    }
}
