using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class SimulationTests
{
    private static readonly string[] Keys = ["a", "b", "c", "d", "e"];

    [Fact]
    public async Task ReadThenWrite_RaceIsFound_AndItsSeedRepeatsIt()
    {
        var first = await Assert.ThrowsAsync<DikeTestException>(RaceAsync);
        var again = await Assert.ThrowsAsync<DikeTestException>(RaceAsync);

        Assert.Contains($"Seed {first.Seed} failed in the invariant", first.Message, StringComparison.Ordinal);
        Assert.Equal(first.Message, again.Message);

        static async Task RaceAsync()
        {
            await DikeSimulation.RunAsync(
                new DikeTestClusterOptions().AddStateMachine<Account>(),
                seeds: 20,
                workload: run => Task.WhenAll(PayAsync(run.Client.Account("a")), PayAsync(run.Client.Account("a"))),
                invariant: async run => Assert.Equal(20, await run.Client.Account("a").BalanceAsync()));

            static async Task PayAsync(IAccount account) => await account.SetAsync(await account.BalanceAsync() + 10);
        }
    }

    [SlowFact]
    public async Task HardwareFaults_LoseNothing_AndAreListedInAFailure()
    {
        var error = await Assert.ThrowsAsync<DikeTestException>(() => DikeSimulation.RunAsync(
            new DikeTestClusterOptions { InjectsHardwareFaults = true }.AddStateMachine<Account>(),
            seeds: 1,
            async run =>
            {
                for (int deposit = 0; deposit < 80; deposit++)
                {
                    await run.Client.Account("a").DepositAsync(1);
                }
            },
            async run => Assert.Fail($"The balance is {await run.Client.Account("a").BalanceAsync()}.")));

        Assert.Matches("(?s)The balance is 80.*s: (tear|fill|slow) ", error.Message);
    }

    [SlowFact]
    public async Task TransientMember_ThatARestoreLoses_IsFoundAgainUnderItsSeed()
    {
        var found = await Assert.ThrowsAsync<DikeTestException>(() => VisitAsync(1, 20));
        var again = await Assert.ThrowsAsync<DikeTestException>(() => VisitAsync(found.Seed, 1));

        Assert.Contains("differ", found.Message, StringComparison.Ordinal);
        Assert.Equal(found.Message, again.Message);

        static Task VisitAsync(int seed, int seeds) => DikeSimulation.RunAsync(
            new DikeTestClusterOptions { Seed = seed }.AddStateMachine<Account>().Configure(node => node.Rehearse = false),
            seeds,
            async run =>
            {
                for (int visit = 0; visit < 20; visit++)
                {
                    await run.Client.Account("a").VisitAsync();
                }
            },
            _ => Task.CompletedTask);
    }

    [SlowTheory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(5)]
    public Task Transfers_ThroughAllFaults_AreAtomicAndAppliedOnce(int nodes) => DikeSimulation.RunAsync(
        new DikeTestClusterOptions { Nodes = nodes }.AddStateMachine<Account>(),
        seeds: Tier.Pick(2, 100),
        TransferAsync,
        async (run, expected) => Assert.Equal(expected, await Task.WhenAll(Keys.Select(key => run.Client.Account(key).BalanceAsync()))));

    [SlowFact]
    public async Task Seed_RepeatsEveryResultAndTime()
    {
        static async Task<List<string>> RecordAsync()
        {
            List<string> record = [];
            await DikeSimulation.RunAsync(new DikeTestClusterOptions().AddStateMachine<Account>(), 3, TransferAsync, (run, balances) =>
            {
                record.Add($"{run.Time.GetTimestamp()} {string.Join(' ', balances)}");
                return Task.CompletedTask;
            });
            return record;
        }

        List<string>[] records = await Task.WhenAll(RecordAsync(), RecordAsync());

        Assert.Equal(records[0], records[1]);
        Assert.Equal(6, records[0].Distinct().Count());
    }

    [Fact]
    public async Task Workload_LeavesTheThread_IsRefused()
    {
        var error = await Assert.ThrowsAsync<DikeTestException>(() => DikeSimulation.RunAsync(
            new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<Account>(),
            1,
            run => Task.Run(() => run.Client.Account("a").DepositAsync(1)),
            _ => Task.CompletedTask));

        Assert.Contains("must not use Task.Run", error.Message, StringComparison.Ordinal);
    }

    private static async Task<long[]> TransferAsync(SimulationContext run)
    {
        long[] balances = await Task.WhenAll(Keys.Select(key => run.Client.Account(key).DepositAsync(100)));
        await Task.WhenAll(Enumerable.Range(0, 3).Select(async _ =>
        {
            for (int transfer = 0; transfer < 15; transfer++)
            {
                (int from, int to, int amount) = (run.Random.Next(Keys.Length), run.Random.Next(Keys.Length), run.Random.Next(80));
                try
                {
                    await run.Client.TransactAsync(transaction =>
                    {
                        transaction.Account(Keys[from]).Withdraw(amount);
                        transaction.Account(Keys[to]).Deposit(amount);
                    });
                    balances[from] -= amount;
                    balances[to] += amount;
                }
                catch (DikeException error) when (error.Outcome == Outcome.Refused)
                {
                    await Task.Yield();
                }
            }
        }));
        return balances;
    }
}
