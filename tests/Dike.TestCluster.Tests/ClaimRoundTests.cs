using System.Diagnostics;
using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class ClaimRoundTests
{
    [Theory]
    [InlineData(5, true)]
    [InlineData(6, false)]
    public async Task ClientClaimsTheKey_OnlyBelowLevelSix_AndAReuseIsRefusedEitherWay(int level, bool clientClaims)
    {
        string ring = $"claims{level}";
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions().AddStateMachine<Account>().Configure(node => node.Cluster.MaxFeatureLevel = level));
        await cluster.Client.Admin.CreateRingAsync("Account", 4, 3, ring);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3));
        int claims = 0;
        using var listener = new ActivityListener { ShouldListenTo = source => source.Name == "Dike", Sample = Count };
        ActivitySource.AddActivityListener(listener);

        await Task.WhenAll(Enumerable.Range(0, 20).Select(number => PayAsync($"k{number}", number)));

        Assert.Equal(clientClaims ? 20 : 0, claims);
        for (int number = 0; number < 20; number++)
        {
            await PayAsync($"k{number}", number);
            await Assert.ThrowsAsync<CommandRejectedException>(() => PayAsync("other", number));
            Assert.Equal(1, await cluster.Client.Account($"k{number}").BalanceAsync());
        }

        Assert.Equal(0, await cluster.Client.Account("other", new() { Ring = ring }).BalanceAsync());

        ActivitySamplingResult Count(ref ActivityCreationOptions<ActivityContext> span)
        {
            if (span.Name == $"{ring}/ReserveKey")
            {
                Interlocked.Increment(ref claims);
            }

            return ActivitySamplingResult.None;
        }

        Task PayAsync(string key, int number) => cluster.Client.TransactAsync(
            transaction =>
            {
                transaction.Account(key, ring).Deposit(1);
                transaction.Account(key).Deposit(1);
            },
            new DikeCallOptions { IdempotencyKey = $"once{number}" });
    }
}
