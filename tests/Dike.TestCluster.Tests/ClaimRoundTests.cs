using System.Diagnostics;
using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class ClaimRoundTests
{
    [Fact]
    public async Task CoordinatorClaimsTheKey_AndAReuseIsRefused()
    {
        const string Ring = "claims";
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions().AddStateMachine<Account>());
        await cluster.Client.Admin.CreateRingAsync("Account", 4, 3, Ring);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3));
        int claims = 0;
        using var listener = new ActivityListener { ShouldListenTo = source => source.Name == "Dike", Sample = Count };
        ActivitySource.AddActivityListener(listener);

        await Task.WhenAll(Enumerable.Range(0, 20).Select(number => PayAsync($"k{number}", number)));

        Assert.Equal(0, claims);
        for (int number = 0; number < 20; number++)
        {
            await PayAsync($"k{number}", number);
            await Assert.ThrowsAsync<CommandRejectedException>(() => PayAsync("other", number));
            Assert.Equal(1, await cluster.Client.Account($"k{number}").BalanceAsync());
        }

        Assert.Equal(0, await cluster.Client.Account("other", new() { Ring = Ring }).BalanceAsync());

        ActivitySamplingResult Count(ref ActivityCreationOptions<ActivityContext> span)
        {
            if (span.Name == $"{Ring}/ReserveKey")
            {
                Interlocked.Increment(ref claims);
            }

            return ActivitySamplingResult.None;
        }

        Task PayAsync(string key, int number) => cluster.Client.TransactAsync(
            transaction =>
            {
                transaction.Account(key, Ring).Deposit(1);
                transaction.Account(key).Deposit(1);
            },
            new DikeCallOptions { IdempotencyKey = $"once{number}" });
    }
}
