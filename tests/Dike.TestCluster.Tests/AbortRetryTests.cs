using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class AbortRetryTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task OverloadedParticipant_EveryTransactionCommitsOnce(bool hasKeys)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions()
            .AddStateMachine<Account>(ring => ring.Partitions = 32).Configure(node => node.Limits.MaxInFlight = 32));
        await cluster.Client.Admin.CreateRingAsync("Account", 1, 3, "narrow");

        await Task.WhenAll(Enumerable.Range(0, 80).Select(caller => PayAsync(cluster, $"k{caller}", new()
        {
            IdempotencyKey = hasKeys ? $"once{caller}" : null,
        })));

        // A reply can precede the participant's commit, and 32 waiting commits leave no room for the query.
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        var balances = await cluster.Client.AccountPartitions(new() { Ring = "narrow" }).BalanceAsync().Select(one => one.Result).ToListAsync();
        Assert.Equal(Enumerable.Repeat(1L, 80), balances);
    }

    [SlowTheory]
    [InlineData(10, false)]
    [InlineData(30, false)]
    [InlineData(30, true)]
    public async Task SilentParticipant_CommitsIfItReturnsInTime_AndOtherwiseAborts(int seconds, bool returns)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions().AddStateMachine<Account>().Configure(node => node.Client.Timeout = TimeSpan.FromSeconds(10)));
        await cluster.Client.Admin.CreateRingAsync("Account", 1, 1, "narrow");
        await PayAsync(cluster, "k", new());
        DikeTestNode participant = cluster.LeaderOf<Account>("k", "narrow");
        await participant.KillAsync();

        Task paid = PayAsync(cluster, "k", new() { MaxWait = TimeSpan.FromSeconds(seconds) });
        if (returns)
        {
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(12));
            await participant.RestartAsync();
            await paid;
        }
        else
        {
            await Assert.ThrowsAsync<DikeAbortedException>(() => paid);
        }

        Assert.Equal(returns ? 2 : 1, await cluster.Client.Account("k").BalanceAsync());
    }

    private static Task PayAsync(DikeTestCluster cluster, string key, DikeCallOptions options) => cluster.Client.TransactAsync(
        transaction =>
        {
            transaction.Account(key).Deposit(1);
            transaction.Account(key, "narrow").Deposit(1);
        },
        options);
}
