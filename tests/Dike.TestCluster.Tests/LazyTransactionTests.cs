using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class LazyTransactionTests
{
    private static readonly string[] Payees = ["a", "b"];

    [Fact]
    public async Task LazyCommands_AnywhereInTheResult_SendNothing()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Account>(nodes: 1);
        Func<DikeResultTransaction, object>[] shapes =
        [
            Credits,
            Yielded,
            tx => new { All = Credits(tx) },
            tx => new Receipt(Credits(tx).Reverse()),
            tx => Payees.Select(_ => Credits(tx)).ToList(),
            tx => Payees.Select(_ => Credits(tx)),
            tx => Payees.ToDictionary(key => key, _ => new[] { new Receipt(Credits(tx)) }),
            tx => Payees.GroupBy(key => key, key => tx.Account(key).Deposit(5)),
            tx => Payees.Select(key => tx.Account(key)).ToList().Select(account => account.Deposit(5)),
            tx => Credits(tx).Select(result => result.Value),
            tx => Credits(tx).AsQueryable(),
            tx => new[] { tx.Account("a").Deposit(5) }.Select(first => tx.Account("b").Deposit(first.Value)),
            tx => Payees.Select(async key =>
            {
                await new TaskCompletionSource().Task;
                return tx.Account(key).Deposit(5);
            }).ToList(),
        ];

        foreach (Func<DikeResultTransaction, object> shape in shapes)
        {
            var error = await Assert.ThrowsAsync<NotSupportedException>(
                () => cluster.Client.TransactAsync(tx => (tx.Account("payer").Deposit(-10), shape(tx))));
            Assert.Contains("Nothing was sent", error.Message, StringComparison.Ordinal);
        }

        Assert.Equal((0, 0), (await cluster.Client.Account("payer").BalanceAsync(), await cluster.Client.Account("a").BalanceAsync()));
    }

    [Fact]
    public async Task LazySequences_WithoutCommands_Commit()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Account>(nodes: 1);
        int runs = 0;
        IEnumerable<int> unrelated = Payees.Select(_ => ++runs);

        var (values, _, _) = await cluster.Client.TransactAsync(tx =>
        {
            // Both lambdas share a closure, so the second one refers to the transaction too.
            long fee = Payees.Length;
            List<TransactionResult<long>> results = [.. Payees.Select(key => tx.Account(key).Deposit(5))];
            return (results.Select(result => result.Value - fee), unrelated, cluster.Client);
        });

        Assert.Equal([3, 3], values);
        Assert.Equal(0, runs);
    }

    private static IEnumerable<TransactionResult<long>> Credits(DikeResultTransaction tx) => Payees.Select(key => tx.Account(key).Deposit(5));

    private static IEnumerable<TransactionResult<long>> Yielded(DikeResultTransaction tx)
    {
        yield return tx.Account("a").Deposit(5);
    }

    private sealed record Receipt(IEnumerable<TransactionResult<long>> Credits);
}
