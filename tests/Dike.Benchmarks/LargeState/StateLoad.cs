using System.Diagnostics;
using Dike.Node;

namespace Dike.Benchmarks.LargeState;

/// <summary>One run: callers change random items of one key, on a new node with default settings in this process.</summary>
internal static class StateLoad
{
    private const int Callers = 64;
    private const string Key = "key";

    public static string[] Names { get; } =
        ["leaderboard", "order_book", "dictionary", "list", "dictionary_throws", "list_throws", "transaction", "transaction_two_groups"];

    /// <returns>Calls per second.</returns>
    public static async Task<double> RunAsync(string load, int items, TimeSpan duration, CancellationToken cancellationToken)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("dike-state-");
        try
        {
            using var listener = DikeListener.Bind("127.0.0.1:0");
            var options = new DikeNodeOptions { Node = new NodeOptions { Name = "node", Listener = listener, DataDirectory = directory.FullName } };
            options.StateMachines.Add<Stock>(ring => ring.Partitions = 1);
            options.StateMachines.Add<Sheet>(ring => ring.Partitions = 1);
            options.StateMachines.Add<Leaderboard>(ring => ring.Partitions = 1);
            options.StateMachines.Add<OrderBook>(ring => ring.Partitions = 1);
            await using DikeNode node = await DikeNode.StartAsync(options, cancellationToken);
            await node.Ready;
            IDikeClient dike = node.Client;
            await FillAsync(dike, load, items, cancellationToken);

            var watch = Stopwatch.StartNew();
            (int Calls, int Added)[] counts = await Task.WhenAll(Enumerable.Range(0, Callers)
                .Select(seed => CallAsync(dike, load, items, new Random(seed), () => watch.Elapsed < duration)));
            double throughput = counts.Sum(one => one.Calls) / watch.Elapsed.TotalSeconds;

            return await IsTotalRightAsync(dike, load, items, counts.Sum(one => one.Added))
                ? throughput
                : throw new BenchmarkException($"The total after '{load}' is wrong.");
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static Task FillAsync(IDikeClient dike, string load, int items, CancellationToken cancellationToken) => load switch
    {
        "leaderboard" => dike.Leaderboard(Key).FillAsync(items, cancellationToken),
        "order_book" => dike.OrderBook(Key).FillAsync(items, cancellationToken),
        _ => Task.WhenAll(dike.Stock(Key).FillAsync(items, cancellationToken), dike.Sheet(Key).FillAsync(items, cancellationToken)),
    };

    private static async Task<bool> IsTotalRightAsync(IDikeClient dike, string load, int items, int added) => load switch
    {
        "leaderboard" => await dike.Leaderboard(Key).CountAsync() == items,
        "order_book" => await dike.OrderBook(Key).CountAsync() == items,
        _ => await dike.Stock(Key).TotalAsync() + await dike.Sheet(Key).TotalAsync() == added,
    };

    private static async Task<(int Calls, int Added)> CallAsync(IDikeClient dike, string load, int items, Random random, Func<bool> continues)
    {
        (int calls, int added) = (0, 0);
        for (; continues(); calls++)
        {
            int index = random.Next(items);
            int quantity = load.EndsWith("throws", StringComparison.Ordinal) && random.Next(20) == 0 ? 0 : 1;
            try
            {
                await (load switch
                {
                    "leaderboard" => dike.Leaderboard(Key).SubmitAsync(Stock.NameOf(index), random.Next(Leaderboard.MaxScore)),
                    "order_book" => dike.OrderBook(Key).TradeAsync(index),
                    "dictionary" or "dictionary_throws" => dike.Stock(Key).AddAsync(Stock.NameOf(index), quantity),
                    "list" or "list_throws" => dike.Sheet(Key).AddAsync(index, quantity),
                    "transaction" => dike.TransactAsync(tx => tx.Stock(Key).Add(Stock.NameOf(index), 1)),
                    _ => dike.TransactAsync(tx => (tx.Stock(Key).Add(Stock.NameOf(index), 1), tx.Sheet(Key).Add(index, 1))),
                });
                added += load == Names[^1] ? 2 : 1;
            }
            catch (CommandFailedException) when (quantity == 0)
            {
                // These calls are meant to throw.
            }
        }

        return (calls, added);
    }
}
