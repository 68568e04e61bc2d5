using Dike.Testing;

namespace Dike.TestCluster.Tests.Effects;

public sealed class EffectSimulationTests
{
    [Fact]
    public async Task ServiceThatIgnoresTheId_IsExposed_AndItsSeedRepeatsIt()
    {
        var found = await Assert.ThrowsAsync<DikeTestException>(() => ChargeAsync(1, 5, Way.Card, orders: 1, () => new List<Guid>()));
        var again = await Assert.ThrowsAsync<DikeTestException>(() => ChargeAsync(found.Seed, 1, Way.Card, orders: 1, () => new List<Guid>()));

        Assert.Matches("(?s)failed in the invariant.*Actual: +[2-9]", found.Message);
        Assert.Equal(found.Message, again.Message);
    }

    [SlowFact]
    public Task IdempotentService_Passes_EvenWithAShortGiveUp() => ChargeAsync(1, Tier.Pick(2, 40), Way.Express, 20, () => new HashSet<Guid>());

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Seed_RepeatsAttempts_ThatYieldWaitTimeOutAndAreCancelled(bool isHarsh)
    {
        Assert.SkipWhen(isHarsh && !Tier.IsFull, "Runs with DIKE_TESTS=full.");
        var options = new DikeTestClusterOptions { ChangesMembership = isHarsh, InjectsHardwareFaults = isHarsh }.AddStateMachine<Purchase>();
        List<string>[] records = [[], []];

        await Task.WhenAll(records.Select(record => DikeSimulation.RunAsync(
            options,
            Tier.Pick(1, 10),
            run =>
            {
                run.Services = Gateway.Services(effect => MisbehaveAsync(run, effect, record));
                return Task.WhenAll(PayAsync(run, Way.Express, 30), PayAsync(run, Way.Terminal, 10));
            },
            async run => record.Add($"{await run.Client.Purchase("Express-0").ResultsAsync()} {run.Time.GetTimestamp()}"))));

        Assert.Equal(records[0], records[1]);
        Assert.Contains(records[0], line => line.EndsWith("True", StringComparison.Ordinal));
    }

    [SlowFact]
    public Task RunUntilIdle_InAWorkload_SkipsHoursOfRetries() => DikeSimulation.RunAsync(
        new DikeTestClusterOptions { Nodes = Tier.Pick(1, 3) }.AddStateMachine<Purchase>(),
        Tier.Pick(1, 5),
        async run =>
        {
            run.Services = Gateway.Services(_ => throw new IOException("down"));
            await run.Client.TransactAsync(transaction => Array.ForEach(["a", "b", "c"], key => transaction.Purchase(key).Pay(Way.Invoice)));
            await run.RunUntilIdleAsync();
            return await run.Client.Purchase("c").ResultsAsync();
        },
        async (_, results) => Assert.Equal("gave up: System.IO.IOException: down", results));

    [Fact]
    public Task PausedEffect_DoesNotHoldUpTheInvariant() => DikeSimulation.RunAsync(
        new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<Purchase>(),
        1,
        async run =>
        {
            await PayAsync(run, Way.Card, 1);
            await run.Client.Admin.PauseEffectsAsync();
        },
        async run => Assert.Equal("Card", Assert.Single((await run.Client.Admin.GetOutboxAsync()).Entries).Method));

    [Fact]
    public async Task MissingService_FailsBeforeTheInvariant()
    {
        var error = await Assert.ThrowsAsync<DikeTestException>(() => DikeSimulation.RunAsync(
            new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<Purchase>(), 1, run => PayAsync(run, Way.Card, 1), _ => Task.CompletedTask));

        Assert.Matches("(?s)failed in the wait for messages and effects.*effect Card.*No service for type", error.Message);
    }

    private static Task ChargeAsync(int seed, int seeds, Way way, int orders, Func<ICollection<Guid>> newLedger) => DikeSimulation.RunAsync(
        new DikeTestClusterOptions { Seed = seed }.AddStateMachine<Purchase>(),
        seeds,
        async run =>
        {
            ICollection<Guid> ledger = newLedger();
            run.Services = Gateway.Services(async effect =>
            {
                await Task.Delay(TimeSpan.FromMilliseconds(150), run.Time, effect.CancellationToken).ConfigureAwait(false);
                ledger.Add(effect.Id);
                return "ok";
            });
            await PayAsync(run, way, orders);
            return ledger;
        },
        async (run, ledger) =>
        {
            Assert.Equal(orders, ledger.Count);
            string[] results = await Task.WhenAll(Enumerable.Range(0, orders).Select(order => run.Client.Purchase($"{way}-{order}").ResultsAsync()));
            Assert.All(results, result => Assert.Equal("ok", result));
        });

    private static async Task PayAsync(SimulationContext run, Way way, int orders)
    {
        for (int order = 0; order < orders; order++)
        {
            try
            {
                await run.Client.Purchase($"{way}-{order}").PayAsync(way);
            }
            catch (DikeOverloadedException)
            {
                // A simulated disk is full.
            }
        }
    }

    private static async Task<string> MisbehaveAsync(SimulationContext run, EffectContext effect, List<string> record)
    {
        try
        {
            await Task.Yield();
            await Task.Delay(TimeSpan.FromMilliseconds(run.Random.Next(600)), run.Time, run.Random.Next(2) == 0 ? effect.CancellationToken : default);
            await Task.Yield();
            return run.Random.Next(4) == 0 ? throw new IOException("down") : "ok";
        }
        finally
        {
            record.Add($"{effect.Id} {run.Time.GetTimestamp()} {effect.CancellationToken.IsCancellationRequested}");
        }
    }
}
