using Dike.Testing.Simulation;
using Dike.Testing.Swarm;

namespace Dike.Testing.Tests.Swarm;

/// <summary>Whole clusters, for every change: fifty seeds that stay the same. Thousands of others are for <c>simulate</c>.</summary>
public sealed class SeedsTests
{
    private const long From = 1_000_001;

    private const int Seeds = 50;

    private const long SpoiledSeed = From + 2;

    [Fact]
    public async Task RunAsync_FiftyFixedSeeds_AreClean()
    {
        SwarmSummary summary = await RunAsync(Seeds, Canary.IsAsked ? Canary.Spoil(Simulator.Run, SpoiledSeed) : Simulator.Run);

        Assert.True(summary.IsClean, Describe(summary));
        Assert.NotEqual(0, summary.Statistics.RanTwice);
        Assert.Contains(summary.Statistics.RareBranches, count => count.Seeds > 0);
    }

    [Fact]
    public async Task RunAsync_WithTheCanary_Fails()
    {
        SwarmSummary summary = await RunAsync(3, Canary.Spoil(Simulator.Run, SpoiledSeed));

        SeedOutcome failure = Assert.Single(summary.Failures);
        Assert.Equal((SpoiledSeed, Canary.Failure), (failure.Seed, failure.Result.Failure));
        Assert.False(summary.IsClean);
    }

    /// <summary>n1 dies as it writes a promise, and its next start finds the damage of a misdirected write.</summary>
    [Fact]
    public void Run_JournalIsSalvagedWithABatchThatWasNotReportedAsSynced_IsClean()
    {
        FaultPlan plan = PlanText.Parse(
            "seed=100994 nodes=3 replicas=3 groups=4 clients=2 commands=294 snapshot=12 until=25529 faults=aimed-crash@10624+485:n2,v3;membership-change@10775:v3;misdirected-write@14804:n1;"
            + "disk-error@15110:n0,v3;clogged-link@15284+983:n1,o0;crash@15874:n1;clogged-link@16706+652:n2,o1;aimed-crash@18836:n1,v2");

        Assert.Null(Simulator.Run(plan, null).Failure);
    }

    private static Task<SwarmSummary> RunAsync(int seeds, PlanRunner runner) =>
        new SwarmRun(new SwarmOptions(From, seeds, Environment.ProcessorCount, false), seed => SwarmPlans.Draw(seed, PlanLimits.None), runner)
            .RunAsync(_ => { }, TestContext.Current.CancellationToken);

    private static string Describe(SwarmSummary summary) => string.Join('\n',
    [
        .. summary.Failures.Select(failure => $"seed {failure.Seed}: {failure.Result.Failure}\n{PlanText.Write(failure.Result.Plan)}"),
        .. summary.Statistics.InvalidReasons.Select(reason => $"{reason.Seeds} of {summary.Statistics.Seeds} seeds did not count: {reason.Reason} (seed {reason.FirstSeed})"),
    ]);
}
