using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class TransactionResultTests
{
    private static readonly string[] Keys = ["a", "b", "c", "d", "e", "f"];

    private static DikeTestClusterOptions Options =>
        new DikeTestClusterOptions().AddStateMachine<Account>(ring => ring.Partitions = 1).AddStateMachine<Pantry>(ring => ring.Partitions = 3);

    [Fact]
    public async Task Values_AreTyped_AndARetryGetsTheSame()
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options);
        var options = new DikeCallOptions { CommandId = new CommandId(cluster.Now.UtcTicks, 7, 1) };
        for (int attempt = 0; attempt < 2; attempt++)
        {
            var (first, jars, second) = await cluster.Client.TransactAsync(
                tx =>
                {
                    tx.Account("a").Set(100);
                    return (tx.Account("a").Deposit(1), tx.Pantry("p").Add("tea", "rice"), tx.Account("a").Deposit(2));
                },
                options);

            Assert.Equal((101L, 2, 103L), (first.Value, jars.Value, second.Value));
            await cluster.SnapshotAndRestoreAsync();
        }
    }

    [Fact]
    public async Task Misuse_SendsNothing()
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options);
        IDikeClient dike = cluster.Client;

        await Assert.ThrowsAsync<InvalidOperationException>(() => dike.TransactAsync(tx => tx.Account("a").Deposit(1).Value));
        await Assert.ThrowsAsync<NotSupportedException>(() => dike.TransactAsync(tx => Keys.Select(key => tx.Account(key).Deposit(1))));

        Assert.Equal(0, await dike.Account("a").BalanceAsync());
    }

    [Theory]
    [InlineData(45_000)]
    [InlineData(300_000)]
    public async Task TooLargeValues_RejectTheTransaction(int bytes)
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options);

        var rejected = await Assert.ThrowsAsync<CommandRejectedException>(
            () => cluster.Client.TransactAsync(tx => Keys.Select(key => (tx.Pantry(key).Dump(bytes), tx.Pantry(key).Add("tea"))).ToList()));

        Assert.Contains("256 KiB", rejected.Message, StringComparison.Ordinal);
        Assert.Equal(0, await cluster.Client.PantryPartitions().CountAsync());
    }

    [SlowFact]
    public Task UnderFaults_EachCommitReturnsItsOwnValues() => DikeSimulation.RunAsync(
        Options,
        seeds: Tier.Pick(2, 40),
        async run =>
        {
            int commits = 0;
            while (commits < 8)
            {
                try
                {
                    var counts = await run.Client.TransactAsync(tx => Keys.Select((key, at) => tx.Pantry(key).Add(Keys[..at])).ToList());
                    commits++;
                    Assert.Equal(Keys.Select((_, at) => at * commits), counts.Select(count => count.Value));
                }
                catch (DikeAbortedException)
                {
                    // Nothing was applied, so the next round expects the same values.
                }
            }
        },
        async run => Assert.Equal(8, await run.Client.Pantry("f").CountOfAsync("a")));
}
