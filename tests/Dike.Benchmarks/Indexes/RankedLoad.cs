namespace Dike.Benchmarks.Indexes;

/// <summary>Opens and reads accounts whose balance starts as their number.</summary>
internal static class RankedLoad
{
    /// <summary>Keys are opened in batches that fit a partition of a ring with this count, or with a divisor of it.</summary>
    private const int Partitions = 16;

    public static string KeyOf(int number) => $"account-{number}";

    /// <summary>Transactions within one partition are the fastest way to create many keys.</summary>
    public static async Task OpenAsync(IDikeClient client, int first, int end, Action<IDikeTransaction, int> open)
    {
        foreach (int[] numbers in Enumerable.Range(first, end - first).Chunk(10_000))
        {
            await Task.WhenAll(
                from partition in numbers.GroupBy(number => KeyRing.PartitionOf(KeyOf(number), Partitions))
                from batch in partition.Chunk(128)
                select client.TransactAsync(transaction => Array.ForEach(batch, number => open(transaction, number))));
        }
    }

    public static void Open(IDikeTransaction transaction, int number) => transaction.Ranked(KeyOf(number)).Add(number);

    /// <summary>The one account with this balance.</summary>
    public static async Task FindAsync(IDikeClient client, int balance)
    {
        DikeKeyPage<KeyValuePair<string, long>> page =
            await client.RankedPartitions().ByBalance(balance).BalanceAsync().ToKeyPageAsync(Ranked.PageKeys);
        if (page.Items is not [var found] || found.Value != balance)
        {
            throw new BenchmarkException($"The look-up of the balance {balance} has not found exactly its account.");
        }
    }

    /// <summary>The highest balances up to a random one.</summary>
    public static async Task ReadPageAsync(IDikeClient client, int accounts)
    {
        int most = Random.Shared.Next(accounts) + Ranked.PageKeys;
        DikeKeyPage<KeyValuePair<string, long>> page =
            await client.RankedPartitions().ByBalance().UpTo(most).Descending().BalanceAsync().ToKeyPageAsync(Ranked.PageKeys);
        if (page.Items.Any(item => item.Value > most) || (most > accounts / 2 && page.Items.Count < Math.Min(accounts, Ranked.PageKeys)))
        {
            throw new BenchmarkException($"The page of balances up to {most} is short, or has a higher one.");
        }
    }
}
