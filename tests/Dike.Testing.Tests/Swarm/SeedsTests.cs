using Dike.Testing.Simulation;
using Dike.Testing.Swarm;

namespace Dike.Testing.Tests.Swarm;

/// <summary>Whole clusters, for every change: seeds that stay the same. Thousands of others are for <c>simulate</c>.</summary>
public sealed class SeedsTests
{
    /// <summary>Both ranges include a multiple of 20, which is run twice.</summary>
    private static readonly long From = Tier.Pick(quick: 1_000_011, full: 1_000_001);

    private static readonly int Seeds = Tier.Pick(quick: 10, full: 50);

    private static readonly long SpoiledSeed = From + 2;

    [SlowFact]
    public async Task RunAsync_FixedSeeds_AreClean()
    {
        SwarmSummary summary = await RunAsync(Seeds, Canary.IsAsked ? Canary.Spoil(Simulator.Run, SpoiledSeed) : Simulator.Run);

        Assert.True(summary.IsClean, Describe(summary));
        Assert.NotEqual(0, summary.Statistics.RanTwice);
        Assert.Contains(summary.Statistics.RareBranches, count => count.Seeds > 0);
    }

    [SlowFact]
    public async Task RunAsync_WithTheCanary_Fails()
    {
        SwarmSummary summary = await RunAsync(3, Canary.Spoil(Simulator.Run, SpoiledSeed));

        SeedOutcome failure = Assert.Single(summary.Failures);
        Assert.Equal((SpoiledSeed, Canary.Failure), (failure.Seed, failure.Result.Failure));
        Assert.False(summary.IsClean);
    }

    /// <summary>n1 dies as it writes a promise, and its next start finds the damage of a misdirected write.</summary>
    [SlowFact]
    public void Run_JournalIsSalvagedWithABatchThatWasNotReportedAsSynced_IsClean()
    {
        FaultPlan plan = PlanText.Parse(
            "seed=100994 nodes=3 replicas=3 groups=4 clients=2 commands=294 snapshot=12 until=25529 faults=aimed-crash@10624+485:n2,v3;membership-change@10775:v3;misdirected-write@14804:n1;"
            + "disk-error@15110:n0,v3;clogged-link@15284+983:n1,o0;crash@15874:n1;clogged-link@16706+652:n2,o1;aimed-crash@18836:n1,v2");

        Assert.Null(Simulator.Run(plan, null).Failure);
    }

    /// <summary>After a crash of all nodes the followers have to pull the leader's log, over links with a delay of about 100 ms.</summary>
    [Fact]
    public void Run_FollowersPullALongLogFromAfar_IsClean()
    {
        Tier.FullOnly();
        FaultPlan plan = PlanText.Parse(
            "seed=102045 nodes=5 replicas=5 groups=2 clients=2 commands=291 snapshot=8 until=107100 faults=delay@2000+97020:r106.846;full-partition@2387+2359:v19;crash-all@5709+491;"
            + "leader-isolation@8461+838:r0.955,v5;mixed-versions@17230+14362:v1;clock-drift@22961+6087:n4,r1.004;session-expiry@23894+14368;crash-all@38008+2671");

        Assert.Null(Simulator.Run(plan, null).Failure);
    }

    /// <summary>When the faults end a change is under way that leaves n0 and n1 as members, and what n0 has sent to n1 is held up for two more seconds.</summary>
    [SlowFact]
    public void Run_MembersChangeToThoseWhoseLinkIsStillClogged_IsClean()
    {
        FaultPlan plan = PlanText.Parse(
            "seed=103875 nodes=6 replicas=6 groups=1 clients=7 commands=228 snapshot=31 until=93200 faults=clock-jump@11661:n1,r4.347;clogged-link@12684+259:n0,o1;membership-change@16319:v1;"
            + "snapshot@18058:n3;clock-jump@18880:n2,r-330.958;leadership-transfer@22383:n3;loss@25857+6385:r0.007;clock-jump@26545:n3,r-49.248;crash@26808+95:n3;clogged-link@38688+329:n0,o1;"
            + "clogged-link@41490+726:n4,o3;crash@42340+304:n5,v3;suspend@44587+6059:n2;crash@48758+951:n1;crash@54652+797:n4,v1;crash@60338+55:n2,v2;crash@61057+692:n3,v1;"
            + "crash@62959+448:n0,v2;crash@70859+80:n0,v2");

        Assert.Null(Simulator.Run(plan, null).Failure);
    }

    /// <summary>n0 is offered the snapshot of slot 64 while it saves that of 74, and has taken its own at 80 when that has come: the store would keep none of it.</summary>
    [Fact]
    public void Run_FetchIsOvertakenBetweenTwoTicks_IsClean()
    {
        FaultPlan plan = PlanText.Parse(
            "seed=208635 nodes=5 replicas=3 groups=1 clients=4 commands=251 snapshot=8 until=23200 faults=duplicate-request@2000+20828:r0.222;aimed-replay@2012+8593;pause@2223+20977:n0;"
            + "clogged-link@2377+741:n4,o1;aimed-crash@4271:n3,v4;clogged-link@4355+684:n2,o4;aimed-crash@5573+2294:n1;full-partition@5797+1711:v4;aimed-crash@6332:n1,v1;aimed-crash@6366+218:n3,v2;"
            + "clock-drift-beyond-bound@7409+5229:n4,r1.23;slow-link@9177+7089:n1,o2,r160.006;clock-drift-beyond-bound@10069+9114:n0,r1.255;leadership-transfer@10323:n1;delay@11105+10286:r1.247;"
            + "clock-jump@13207:n4,r-1.656;slow-link@13403+9453:n3,o4,r20.78;aimed-crash@13515+106:n2,v1;leadership-transfer@14016;delay@14364+4418:r3.429;aimed-replay@14609+45;"
            + "aimed-replay@14647+3454:v1;delay@14880+8073:r25.024;clogged-link@15038+2405:n3,o4;membership-change@15621;pause@16931+6269:n2;clogged-link@17603+306:n1,o4;delay@18545+1601:r9.48");

        Assert.Null(Simulator.Run(plan, null).Failure);
    }

    /// <summary>The order finds no leader for some 15 s.</summary>
    [Fact]
    public void Run_LeaderTakesAnOrderToHandOverLate_IsClean()
    {
        FaultPlan plan = PlanText.Parse(
            "seed=206565 nodes=3 replicas=3 groups=4 clients=2 commands=1 snapshot=8 until=20002 faults=pause@4977+8116:n1;old-copy@7725+5270:n0;restart@8573+1:n1;session-expiry@8592;"
            + "crash@12968+5307:n1;pause@13612+4653:n1;leadership-transfer@13867:n1;leadership-transfer@15000");

        Assert.Null(Simulator.Run(plan, null).Failure);
    }

    /// <summary>The node stands on behind the short one, so the leader loses its quorum when two others fail.</summary>
    [Fact]
    public void Run_ShortSuspensionWithinALongPause_IsClean()
    {
        FaultPlan plan = PlanText.Parse(
            "seed=91002321 nodes=5 replicas=4 groups=1 clients=2 commands=93 snapshot=20 until=41233 faults=pause@4421+19354:n1;competing-candidates@7098+6368;suspend@14743:n1;"
            + "disk-error@20197:n0,v1;one-way-partition@21784+1937:n2,o3");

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
