using Dike.Node.Tests.Running;
using Dike.Uniqueness;
using static Dike.Node.Tests.Promises.Evidence;
using static Dike.Node.Tests.Promises.PromiseCluster;

namespace Dike.Node.Tests.Promises;

/// <summary>Transactions are atomic and strictly serializable, and a unique value has one owner.</summary>
[Collection(nameof(PromiseCluster))]
public sealed class TransactionPromiseTests(PromiseCluster cluster)
{
    [Fact]
    public async Task Transfers_AreNeverSeenInPart()
    {
        string[] keys = KeysOf("transfer")[..12];
        await cluster.CallAsync(Calls / 2, async (dike, call) =>
        {
            if (call % 16 == 0)
            {
                List<TransactionResult<long>> balances = await dike.TransactAsync(tx => keys.Select(key => tx.Wallet(key).Add(0)).ToList());
                Assert.Equal(0, balances.Sum(balance => balance.Value));
                return;
            }

            await dike.TransactAsync(tx =>
            {
                tx.Wallet(keys[call % keys.Length]).Add(-call);
                tx.Wallet(keys[call / 5 % keys.Length]).Add(call);
            });
        });

        Assert.Equal(0, (await Task.WhenAll(keys.Select(key => cluster.Client.Wallet(key).BalanceAsync()))).Sum());
    }

    [Fact]
    public async Task Transactions_HaveOneOrderOnAllKeys_AndQueriesSeeThemAtOnce()
    {
        string[] keys = KeysOf("serial")[..6];
        await cluster.CallAsync(FewCalls, async (dike, call) =>
        {
            List<TransactionResult<int>> places = await dike.TransactAsync(tx => keys.Select(key => tx.Wallet(key).Note(call)).ToList());
            int place = Assert.Single(places.Select(one => one.Value).Distinct());
            int[] seen = await Task.WhenAll(keys.Select(key => cluster.ClientOf(call + 1).Wallet(key).NotedAsync()));
            Assert.True(seen.Min() >= place, $"A query saw {seen.Min()} transactions after the commit of number {place}.");
        });

        int[][] orders = await Task.WhenAll(keys.Select(key => cluster.Client.Wallet(key).CallsAsync()));

        Assert.Equal(Enumerable.Range(0, FewCalls), orders[0].Order());
        Assert.All(orders, order => Assert.Equal(orders[0], order));
    }

    [Fact]
    public async Task RefusedTransactions_LeaveNothing()
    {
        Conduct[] conducts = [Conduct.Succeed, Conduct.Reject, Conduct.Throw];
        Type?[] errors = [null, typeof(CommandRejectedException), typeof(CommandFailedException)];
        await cluster.CallAsync(3 * FewCalls, async (dike, call) =>
        {
            Exception? error = await Record.ExceptionAsync(() => dike.TransactAsync(tx =>
            {
                tx.Witness(KeyOf("refused", call)).LeaveEverything(Conduct.Succeed);
                tx.Witness(KeyOf("refused", call + 2), Rings[call % 2]).LeaveEverything(conducts[call % 3]);
            }));
            Assert.Equal(errors[call % 3], error?.GetType());
        });

        await cluster.RequireOnlySuccessesAsync("refused", 2 * FewCalls);
    }

    [Fact]
    public async Task RepeatsWithAnIdempotencyKey_RunOnce()
    {
        await cluster.CallAsync(FewCalls, (_, call) => Task.WhenAll(Enumerable.Range(0, 3).Select(node => cluster.ClientOf(node).TransactAsync(
            tx =>
            {
                tx.Wallet(KeyOf("repeat-tx", call)).Note(2 * call);
                tx.Wallet(KeyOf("repeat-tx", call + 2)).Note((2 * call) + 1);
            },
            new DikeCallOptions { IdempotencyKey = $"repeat-tx {call}" }))));

        Assert.Equal(Enumerable.Range(0, 2 * FewCalls), await cluster.Client.CallsAsync("repeat-tx"));
    }

    [Fact]
    public async Task AbandonedTransactions_RunWholeAndAtMostOnce()
    {
        await cluster.CallAsync(Calls / 2, async (dike, call) =>
        {
            using var cancel = new CancellationTokenSource(TimeSpan.FromMilliseconds(call % 3 == 0 ? 30_000 : call % 20));
            Task running = dike.TransactAsync(
                tx =>
                {
                    tx.Wallet(KeyOf("abandon-tx-1", call)).Note(call);
                    tx.Wallet(KeyOf("abandon-tx-2", call)).Note(call);
                },
                cancellationToken: cancel.Token);
            Assert.True(await Record.ExceptionAsync(() => running) is null or DikeCanceledException, $"{running.Exception}");
        });

        // An abandoned transaction finishes without its caller, perhaps between the two reads.
        (int[] one, _) = await Eventually.GetAsync(
            async () => (await cluster.Client.CallsAsync("abandon-tx-1"), await cluster.Client.CallsAsync("abandon-tx-2")),
            both => both.Item1.SequenceEqual(both.Item2),
            "the same calls on both sides");
        RequireUnique("transactions", one);
    }

    [Fact]
    public async Task UniqueValues_HaveOneOwner()
    {
        // Eight neighbouring callers want the same value, in two spellings.
        bool[] won = await cluster.CallAsync(Calls / 2, async (dike, call) =>
        {
            Exception? error = await Record.ExceptionAsync(() => dike.TransactAsync(tx =>
            {
                tx.Unique("mail", $"{(call % 2 == 0 ? "ann" : "ANN")}{call / 8}", ignoreCase: true).Claim($"owner/{call}");
                tx.Wallet(KeyOf("unique", call)).Note(call);
            }));
            Assert.True(error is null or CommandRejectedException { RejectionCode: DikeUniqueValue.TakenCode }, $"{error}");
            return error is null;
        });

        int[] winners = await cluster.Client.CallsAsync("unique");

        Assert.Equal(won.Index().Where(call => call.Item).Select(call => call.Index), winners);
        Assert.Equal(Enumerable.Range(0, won.Length / 8), winners.Select(call => call / 8));
        Assert.Equal(
            winners.Select(call => $"owner/{call}"),
            await Task.WhenAll(winners.Select(call => cluster.Client.Unique("mail", $"Ann{call / 8}", ignoreCase: true).OwnerAsync())));
    }
}
