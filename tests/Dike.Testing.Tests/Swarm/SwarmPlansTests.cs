using System.Collections.Immutable;
using Dike.Testing.Simulation;
using Dike.Testing.Swarm;

namespace Dike.Testing.Tests.Swarm;

public sealed class SwarmPlansTests
{
    private const int Seeds = 3_000;

    private static readonly ImmutableArray<FaultPlan> Drawn = [.. Enumerable.Range(0, Seeds).Select(seed => SwarmPlans.Draw(seed, PlanLimits.None))];

    public static TheoryData<string> Profiles => [.. Enum.GetNames<PlanProfile>()];

    [Fact]
    public void Draw_SameSeed_GivesTheSamePlan()
    {
        foreach (FaultPlan plan in Drawn.Take(100))
        {
            Assert.Equal(PlanText.Write(plan), PlanText.Write(SwarmPlans.Draw(plan.Seed, PlanLimits.None)));
        }
    }

    [Fact]
    public void Draw_OneSeed_IsThePlanThatItAlwaysWas()
    {
        // Old seeds must keep their meaning: a change of this line means that every seed ever written down means something else now.
        string line = PlanText.Write(SwarmPlans.Draw(196, PlanLimits.None));

        Assert.Equal(
            "seed=196 nodes=4 replicas=3 groups=3 clients=8 commands=214 snapshot=9 until=20200 transactions=47 log=shared " +
            "faults=leadership-transfer@2247;leader-isolation@3066+1702:r1,v1;message-loss@4009+3773:v6;leadership-transfer@4582;leadership-transfer@5236:n1;mixed-versions@6733+8670:v1;clock-drift-beyond-bound@6965+10616:n3,r1.907;" +
            "message-loss@7131+1662:v12;leadership-transfer@7375:n0;leadership-transfer@7390;message-loss@7615+825:v66;misdirected-write@8875:n0;message-loss@9889+914:n1,o3,v2;clogged-link@10730+671:n3,o0;" +
            "message-loss@10780+7998:n3,o2,v6;lost-writes@10808:n0;crash@10808+1880:n0,v1;leadership-transfer@11096;message-loss@11429+1267:v19;message-loss@11842+1069:n1,o2,v11;clogged-link@16381+2553:n2,o1;" +
            "bit-rot@16529:n0;leader-isolation@16665+428:r1,v1;lost-writes@16730:n2;crash@16730+3470:n2,v1;lost-writes@17495:n0;crash@17495+1728:n0,v1",
            line);
    }

    [Theory]
    [MemberData(nameof(Profiles))]
    public void Draw_AnySeedOfAnyProfile_KeepsTheRules(string profile)
    {
        foreach (int? nodes in new int?[] { null, 1, 2, 3, 4, 5, 6, 7 })
        {
            foreach (int seed in Enumerable.Range(-50, 200))
            {
                FaultPlan plan = SwarmPlans.Draw(seed, PlanLimits.None with { Profile = Enum.Parse<PlanProfile>(profile), Nodes = nodes });

                Assert.True(PlanRules.Refuse(plan) is null, $"seed {seed}: {PlanRules.Refuse(plan)} {PlanText.Write(plan)}");
                Assert.Equal(nodes ?? plan.Nodes, plan.Nodes);
                Assert.InRange(plan.Commands, 100, 300);
                Assert.InRange(plan.FaultsUntilMs, 20_000, 120_000);
                Assert.InRange(plan.Groups, 1, 4);
                Assert.InRange(plan.SnapshotEverySlots, 8, 32);
            }
        }
    }

    [Fact]
    public void Draw_ManySeeds_HaveEverySizeInThirds()
    {
        Assert.InRange(Drawn.Count(plan => plan.Nodes == 3), Seeds * 0.3, Seeds * 0.37);
        Assert.InRange(Drawn.Count(plan => plan.Nodes == 5), Seeds * 0.3, Seeds * 0.37);
        foreach (int nodes in new[] { 1, 2, 4, 6, 7 })
        {
            Assert.InRange(Drawn.Count(plan => plan.Nodes == nodes), Seeds * 0.05, Seeds * 0.09);
        }

        Assert.Equal([1, 2, 3, 4, 5, 6, 7], Drawn.Select(plan => plan.Replicas).Distinct().Order());
    }

    [Fact]
    public void Draw_HalfOfTheSeeds_ShareALogAmongSeveralRings()
    {
        FaultPlan[] sharing = [.. Drawn.Where(plan => plan.SharesLog)];

        Assert.Equal(Seeds / 2, sharing.Length);
        Assert.All(sharing, plan => Assert.InRange(plan.Groups, 2, 4));
        Assert.Equal([0, 2, 3], sharing.Select(plan => plan.Shards).Distinct().Order());
        Assert.All(Enum.GetValues<FaultKind>(), kind => Assert.Contains(sharing, plan => Has(plan, kind)));
    }

    [Fact]
    public void Draw_ManySeeds_RollABuildOutInThirtyOfAHundred()
    {
        FaultPlan[] rolling = [.. Drawn.Where(plan => Has(plan, FaultKind.MixedVersions))];

        Assert.InRange(rolling.Length, Seeds * 0.2, Seeds * 0.4);
        Assert.All(rolling, plan => Assert.Single(plan.Faults, fault => fault.Kind == FaultKind.MixedVersions));
        Assert.InRange(rolling.Count(plan => plan.Faults.Any(fault => fault is { Kind: FaultKind.MixedVersions, Variant: 1 })), rolling.Length * 0.4, rolling.Length * 0.6);
    }

    [Fact]
    public void Draw_LeaderIsolation_KeepsClocksWithinTheBound()
    {
        PlannedFault[] isolations = [.. Drawn.SelectMany(plan => plan.Faults).Where(fault => fault.Kind == FaultKind.LeaderIsolation)];

        Assert.All(isolations, fault => Assert.InRange((2 - fault.Rate) / fault.Rate, 1 / 1.1, 1.1));
        Assert.InRange(isolations.Count(fault => fault.Rate < 0.96), isolations.Length * 0.2, isolations.Length * 0.4);
        Assert.Equal([0, 1, 2, 3, 4, 5], isolations.Select(fault => fault.Variant).Distinct().Order());
    }

    [Fact]
    public void Draw_EveryFault_BeginsWithTimeLeftForAnotherChance()
    {
        foreach (FaultPlan plan in Drawn)
        {
            // A crash that shows damage follows it, and takes what it is exchanged for and what spoils it along.
            IEnumerable<PlannedFault> drawn = plan.Faults.Where(fault =>
                fault.Kind is not (FaultKind.Crash or FaultKind.WipedDisk or FaultKind.LostWrites or FaultKind.TornWrite));

            Assert.True(drawn.All(fault => fault.AtMs <= plan.FaultsUntilMs * 0.86), PlanText.Write(plan));
        }
    }

    [Theory]
    [InlineData(nameof(FaultKind.MembershipChange))]
    [InlineData(nameof(FaultKind.LeadershipTransfer))]
    [InlineData(nameof(FaultKind.Snapshot))]
    public void Draw_ManySeeds_HaveItInThirtyOfAHundred(string kind) =>
        Assert.InRange(Drawn.Count(plan => Has(plan, Enum.Parse<FaultKind>(kind))), Seeds * 0.3, Seeds);

    [Fact]
    public void Draw_ManySeeds_HaveEveryKindAndEverySubset()
    {
        foreach (FaultKind kind in Enum.GetValues<FaultKind>())
        {
            Assert.InRange(Drawn.Count(plan => Has(plan, kind)), Seeds * 0.04, Seeds * 0.75);
        }

        Assert.InRange(Drawn.Select(plan => string.Join(',', plan.Faults.Select(fault => fault.Kind).Distinct().Order())).Distinct().Count(), Seeds / 2, Seeds);
    }

    [Fact]
    public void Draw_EverySeed_WrapsItsLogsThreeTimes() =>
        Assert.All(Drawn, plan => Assert.True(plan.Commands * 0.6 / plan.Groups / plan.SnapshotEverySlots >= 3, PlanText.Write(plan)));

    [SlowFact]
    public void Draw_EverySeed_LeavesSyncedDataOnAMajorityOfEveryGroup()
    {
        foreach (FaultPlan plan in Drawn)
        {
            int[] damaged = [.. plan.Faults.Where(TakesSyncedData).Select(fault => fault.Node).Distinct()];

            Assert.True(damaged.Length * 2 < plan.Replicas, PlanText.Write(plan));
            Assert.False(damaged.Length > 0 && plan.Faults.Any(fault => fault is { Kind: FaultKind.MembershipChange, Variant: 1 }), PlanText.Write(plan));
        }

        Assert.InRange(Drawn.Count(plan => plan.Faults.Any(TakesSyncedData)), Seeds * 0.1, Seeds);
    }

    [Fact]
    public void Draw_SpoiledCrashes_AreMostCrashesAndStandBeforeThem()
    {
        int torn = 0;
        int crashes = 0;
        foreach (FaultPlan plan in Drawn.Where(plan => Has(plan, FaultKind.TornWrite)))
        {
            foreach (PlannedFault tear in plan.Faults.Where(fault => fault.Kind == FaultKind.TornWrite))
            {
                int crash = plan.Faults.IndexOf(plan.Faults.First(fault => fault.Kind == FaultKind.Crash && fault.AtMs == tear.AtMs && fault.Node == tear.Node));

                Assert.True(plan.Faults.IndexOf(tear) < crash, PlanText.Write(plan));
                Assert.Equal(1, plan.Faults[crash].Variant);
                torn++;
            }

            crashes += plan.Faults.Count(fault => fault.Kind == FaultKind.Crash);
        }

        Assert.InRange((double)torn / crashes, 0.8, 1);
    }

    [Fact]
    public void Draw_WithWipedDisks_WipesThreeOfTenRestartsWhereItMay()
    {
        PlanLimits limits = PlanLimits.None with { Nodes = 5, Profile = PlanProfile.Storage };
        FaultPlan[] with = [.. Enumerable.Range(0, Seeds).Select(seed => SwarmPlans.Draw(seed, limits)).Where(plan => Has(plan, FaultKind.WipedDisk))];
        int wiped = 0;
        int restarts = 0;
        foreach (FaultPlan plan in with)
        {
            HashSet<int> nodes = [.. plan.Faults.Where(TakesSyncedData).Select(fault => fault.Node)];
            PlannedFault[] ofThem = [.. plan.Faults.Where(fault => nodes.Contains(fault.Node) && IsRestart(fault))];
            wiped += ofThem.Count(fault => fault.Kind == FaultKind.WipedDisk);
            restarts += ofThem.Length;
        }

        Assert.InRange((double)wiped / restarts, 0.25, 0.5);
    }

    [Fact]
    public void Draw_WithoutAKind_LeavesTheOtherKindsAsTheyAre()
    {
        PlanLimits without = PlanLimits.None with { Without = [FaultKind.Loss, FaultKind.SlowDisk, FaultKind.ClockJump] };
        foreach (FaultPlan plan in Drawn)
        {
            FaultPlan less = SwarmPlans.Draw(plan.Seed, without);

            Assert.Equal(PlanText.Write(plan with { Faults = [.. plan.Faults.Where(fault => !without.Without.Contains(fault.Kind))] }), PlanText.Write(less));
        }
    }

    [Theory]
    [InlineData(nameof(PlanProfile.PartialPartitions), nameof(FaultKind.PartialPartition))]
    [InlineData(nameof(PlanProfile.Storage), nameof(FaultKind.Crash))]
    [InlineData(nameof(PlanProfile.Clocks), nameof(FaultKind.ClockDrift))]
    [InlineData(nameof(PlanProfile.Clients), nameof(FaultKind.SessionExpiry))]
    [InlineData(nameof(PlanProfile.Members), nameof(FaultKind.MembershipChange))]
    public void Draw_Profile_HasItsKindAndFewerOthers(string profile, string kind)
    {
        FaultPlan[] plans = [.. Enumerable.Range(0, 500).Select(seed => SwarmPlans.Draw(seed, PlanLimits.None with { Profile = Enum.Parse<PlanProfile>(profile), Nodes = 5 }))];

        Assert.InRange(plans.Count(plan => Has(plan, Enum.Parse<FaultKind>(kind))), 350, 500);
        Assert.InRange(plans.SelectMany(plan => plan.Faults).Select(fault => fault.Kind).Distinct().Count(), 5, 15);
    }

    private static bool Has(FaultPlan plan, FaultKind kind) => plan.Faults.Any(fault => fault.Kind == kind);

    private static bool IsRestart(PlannedFault fault) => fault.Kind is FaultKind.Crash or FaultKind.Restart or FaultKind.WipedDisk;

    private static bool TakesSyncedData(PlannedFault fault) => fault.Kind is FaultKind.WipedDisk or FaultKind.OldCopy or FaultKind.BitRot or FaultKind.MisdirectedWrite;
}
