using System.Globalization;
using Dike.Testing.Simulation;

namespace Dike.Testing.Tests.Simulation;

/// <summary>Whole runs: that they repeat, that they are clean where nothing is wrong, that every kind of fault really hits, and that what is wrong is found.</summary>
public sealed class SimulatorTests
{
    public static TheoryData<string> Kinds => [.. Enum.GetValues<FaultKind>().Select(kind => kind.ToString())];

    [SlowFact]
    public void Run_SamePlanTwice_SameTraceAndSameText()
    {
        List<string> first = [];
        List<string> second = [];

        RunResult one = Simulator.Run(Mixed(7), first.Add);
        RunResult two = Simulator.Run(Mixed(7), second.Add);

        Assert.Equal(one.TraceHash, two.TraceHash);
        Assert.Equal(first, second);
        Assert.NotEmpty(first);
        Assert.Equal((one.Events, one.VirtualMs, one.Acknowledged), (two.Events, two.VirtualMs, two.Acknowledged));
    }

    [SlowFact]
    public void Run_WithAndWithoutText_SameTrace()
    {
        RunResult told = Simulator.Run(Mixed(8), static _ => { });

        Assert.Equal(told.TraceHash, Simulator.Run(Mixed(8)).TraceHash);
    }

    [SlowFact]
    public void Run_AnotherSeed_AnotherTrace() => Assert.NotEqual(Simulator.Run(Mixed(7)).TraceHash, Simulator.Run(Mixed(9)).TraceHash);

    [SampledTheory]
    [InlineData(1, 1)]
    [InlineData(5, 3)]
    [InlineData(5, 5)]
    [InlineData(2, 2)]
    [InlineData(4, 4)]
    [InlineData(6, 4)]
    [InlineData(6, 6)]
    [InlineData(7, 7)]
    [InlineData(3, 3)]
    public void Run_WithoutFaults_EverythingIsAcknowledgedAndNobodyLosesLeadership(int nodes, int replicas)
    {
        List<string> lines = [];

        RunResult result = Simulator.Run(Plan(11, nodes, replicas), lines.Add);

        Assert.Null(result.Failure);
        Assert.Null(result.Invalid);
        Assert.Empty(result.Fired);
        Assert.Equal(0, result.LeaderChanges);
        string[] ends = [.. lines.Where(line => line.Contains(" ends #", StringComparison.Ordinal))];
        Assert.True(ends.Length >= 240, $"{ends.Length} calls ended");
        Assert.All(ends, end => Assert.Matches(@"\) (= -?\d+|was rejected|failed) of client ", end));
    }

    [SlowTheory]
    [MemberData(nameof(Kinds))]
    public void Run_PlanWithOneKind_TheKindFires(string kind)
    {
        RunResult result = Simulator.Run(Plan(23, 3, 3, FaultsOf(Enum.Parse<FaultKind>(kind))));

        Assert.Null(result.Failure);
        Assert.True(result.Fired.GetValueOrDefault(Enum.Parse<FaultKind>(kind)) > 0, $"fired: {string.Join(", ", result.Fired)}");
        Assert.Null(result.Invalid);
    }

    [Fact]
    public void Run_FaultThatHitsNothing_DoesNotCount()
    {
        // Nobody hands over to anybody in a cluster of one.
        RunResult result = Simulator.Run(Plan(23, 1, 1, [new PlannedFault(FaultKind.LeadershipTransfer, 3_000, 0)]));

        Assert.Null(result.Failure);
        Assert.Equal("LeadershipTransfer never fired", result.Invalid);
    }

    [SampledTheory(IsSlow = true)]
    [InlineData(nameof(FaultKind.LeaderIsolation), 6)]
    [InlineData(nameof(FaultKind.CompetingCandidates), 2)]
    [InlineData(nameof(FaultKind.AimedReplay), 2)]
    [InlineData(nameof(FaultKind.AimedCrash), 5)]
    [InlineData(nameof(FaultKind.MixedVersions), 2)]
    [InlineData(nameof(FaultKind.OldCopy), 2)]
    public void Run_EveryVariantOfAnAimedKind_Fires(string kind, int variants)
    {
        FaultKind aimed = Enum.Parse<FaultKind>(kind);
        for (int variant = 0; variant < variants; variant++)
        {
            RunResult result = Simulator.Run(Plan(24, 5, 3, [.. FaultsOf(aimed).Select(fault => fault with { Variant = variant })]));

            Assert.Null(result.Failure);
            Assert.True(result.Fired.GetValueOrDefault(aimed) > 0, $"variant {variant}, fired: {string.Join(", ", result.Fired)}");
        }
    }

    /// <summary>Where a node's journal has lost nothing but the payload of entries, it starts with what is left and gets those back. All of this comes to pass within a few seeds.</summary>
    [Fact]
    public void Run_DisksRotAgainAndAgain_LostEntriesAreGivenBack()
    {
        Tier.FullOnly();
        int repaired = 0;
        int replaced = 0;
        for (int seed = 0; seed < 20; seed++)
        {
            PlannedFault[] faults =
            [
                .. Enumerable.Range(0, 5).SelectMany(index => new PlannedFault[]
                {
                    new(FaultKind.BitRot, 3_000 + (index * 3_000), 0, index % 3), new(FaultKind.Crash, 3_200 + (index * 3_000), 400, index % 3),
                }),
                new(FaultKind.CrashAll, 12_300, 300),
            ];

            RunResult result = Simulator.Run(Plan(500 + seed, 3, 3, faults), line =>
            {
                repaired += line.Contains(" gets back ", StringComparison.Ordinal) ? 1 : 0;
                replaced += line.Contains("the journal is damaged", StringComparison.Ordinal) ? 1 : 0;
            });

            Assert.True(result.Failure is null, $"seed {500 + seed}: {result.Failure}");
        }

        Assert.True(repaired > 0 && replaced > 0, $"{repaired} entries were given back, {replaced} directories replaced");
    }

    [Fact]
    public void Run_DownTargets_AreTriedAgain()
    {
        PlannedFault[] faults =
        [
            new(FaultKind.Crash, 3_000, 4_000, 1),
            new(FaultKind.Pause, 4_000, 500, 1),
            new(FaultKind.Restart, 4_500, 500, 1),
            new(FaultKind.TornWrite, 5_000, 0, 1),
            new(FaultKind.BitRot, 5_000, 0, 1),
        ];

        RunResult result = Simulator.Run(Plan(25, 3, 3, faults));

        Assert.Null(result.Failure);
        Assert.Null(result.Invalid);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1)]
    [InlineData(3)]
    public void RunSpoiled_StoreForgetsWhatItReportedAsSynced_IsFound(int nodes)
    {
        FaultPlan plan = Plan(31, nodes, nodes, [.. Enumerable.Range(0, 6).Select(index => new PlannedFault(FaultKind.Crash, 3_000 + (index * 2_000), 300, index % nodes, -1, 0, 2))]);
        Assert.Null(Simulator.Run(plan).Failure);

        RunResult result = Simulator.RunSpoiled(plan, world =>
        {
            foreach (SimulatedNode node in world.Nodes)
            {
                node.Store.LiesAbout = 2;
            }
        });

        Assert.NotNull(result.Failure);
    }

    [SlowFact]
    public void Run_SessionExpiry_TheClientCallsAgainAndIsToldThatItsSessionIsGone()
    {
        List<string> lines = [];

        RunResult result = Simulator.Run(Plan(26, 3, 3, FaultsOf(FaultKind.SessionExpiry)), lines.Add);

        Assert.Null(result.Failure);
        Assert.Contains(lines, line => line.Contains("SessionExpired", StringComparison.Ordinal));
    }

    /// <summary>With the last member of a group down for seconds more, nothing could recover in time.</summary>
    [SlowFact]
    public void Run_NodeStopsOnlyWhenTheFaultsAreOver_IsStartedAtOnce()
    {
        List<string> lines = [];

        RunResult result = Simulator.Run(Plan(27, 3, 3, new PlannedFault(FaultKind.Pause, 4_000, 1_000, 1), new PlannedFault(FaultKind.Restart, 8_000, 3_000, 1)), lines.Add);

        Assert.Null(result.Failure);
        int healed = lines.FindIndex(line => line.Contains("the faults are over", StringComparison.Ordinal));
        int stopped = lines.FindIndex(healed, line => line.Contains("n1   is down: stopped", StringComparison.Ordinal));
        int started = lines.FindIndex(stopped, line => line.Contains("n1   starts as", StringComparison.Ordinal));
        Assert.InRange(double.Parse(TimeOf(lines[started]), CultureInfo.InvariantCulture) - double.Parse(TimeOf(lines[stopped]), CultureInfo.InvariantCulture), 0, 10);
    }

    [Fact]
    public void Run_ManyKindsUpToTheEnd_EveryGroupIsBackWithinFourElectionTimeouts()
    {
        RunResult result = Simulator.Run(Mixed(10));

        Assert.Null(result.Failure);
        Assert.Equal(2, result.HealingMs.Length);
        Assert.All(result.HealingMs, time => Assert.InRange(time, 0, 2_000));
    }

    /// <summary>
    /// A crash waits for its point, and near the end of the faults there may be none any more. It must not wait until the healed cluster is asked to show that it works: the
    /// first command would open the way for it.
    /// </summary>
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(nameof(FaultKind.LostWrites))]
    [InlineData(nameof(FaultKind.TornWrite))]
    [InlineData("")]
    public void Run_CrashStillWaitsWhenTheFaultsEnd_StrikesThenAndNotTheHealedCluster(string spoiledBy)
    {
        List<string> lines = [];
        PlannedFault[] spoils = spoiledBy.Length > 0 ? [new PlannedFault(Enum.Parse<FaultKind>(spoiledBy), 19_999, 0, 0)] : [];

        RunResult result = Simulator.Run(Plan(41, 1, 1, [.. spoils, new PlannedFault(FaultKind.Crash, 19_999, 10_000, 0, -1, 0, 1)]), lines.Add);

        Assert.Null(result.Failure);
        Assert.Null(result.Invalid);
        int ended = lines.FindIndex(line => line.Contains("what has hit nothing gets a time of its own", StringComparison.Ordinal));
        int healed = lines.FindIndex(line => line.Contains("the faults are over", StringComparison.Ordinal));
        Assert.Equal(TimeOf(lines[ended]), TimeOf(lines.First(line => line.Contains(" dies: ", StringComparison.Ordinal))));
        Assert.DoesNotContain(lines[healed..], line => line.Contains(" dies: ", StringComparison.Ordinal) && TimeOf(line) != TimeOf(lines[healed]));
    }

    /// <summary>When the event of a line happened.</summary>
    private static string TimeOf(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[0];

    private static FaultPlan Mixed(long seed) => Plan(
        seed,
        5,
        3,
        [
            new PlannedFault(FaultKind.Loss, 2_000, 15_000, -1, -1, 0.05),
            new PlannedFault(FaultKind.Duplicate, 2_000, 15_000, -1, -1, 0.2),
            new PlannedFault(FaultKind.Crash, 4_000, 1_500, 0, -1, 0, 1),
            new PlannedFault(FaultKind.FullPartition, 8_000, 2_000, Variant: 0b00011),
            new PlannedFault(FaultKind.ClockJump, 11_000, 0, 2, -1, -30),
            new PlannedFault(FaultKind.Pause, 12_000, 1_000, 3),
        ]);

    private static FaultPlan Plan(long seed, int nodes, int replicas, params PlannedFault[] faults) =>
        new(seed, nodes, replicas, 2, 4, 240, 16, 20_000, [.. faults]);

    /// <summary>A few faults of a kind, sensible for three nodes, each with what it needs to be seen.</summary>
    private static PlannedFault[] FaultsOf(FaultKind kind) => kind switch
    {
        FaultKind.Loss or FaultKind.Reorder or FaultKind.Duplicate or FaultKind.LateReplay or FaultKind.DuplicateRequest => [new(kind, 2_000, 15_000, -1, -1, 0.2)],
        FaultKind.Delay => [new(kind, 2_000, 15_000, -1, -1, 5)],
        FaultKind.OneWayPartition or FaultKind.CloggedLink => [new(kind, 3_000, 3_000, 0, 1), new(kind, 9_000, 3_000, 2, 0)],
        FaultKind.SlowLink => [new(kind, 3_000, 3_000, 0, 1, 64), new(kind, 9_000, 3_000, 2, 0, 64)],
        FaultKind.PartialPartition => [new(kind, 3_000, 4_000, Variant: 1), new(kind, 10_000, 4_000, Variant: 3)],
        FaultKind.FullPartition => [new(kind, 3_000, 3_000, Variant: 0b001), new(kind, 10_000, 3_000, Variant: 0b110)],
        FaultKind.Crash => [new(kind, 3_000, 1_000, 0), new(kind, 7_000, 1_000, 1, -1, 0, 1), new(kind, 11_000, 1_000, 2, -1, 0, 2), new(kind, 15_000, 1_000, 0, -1, 0, 3)],
        FaultKind.CrashAll => [new(kind, 5_000, 500)],
        FaultKind.Restart or FaultKind.Pause or FaultKind.Suspend or FaultKind.WipedDisk or FaultKind.OldCopy => [new(kind, 6_000, 1_500, 1)],
        FaultKind.SlowDisk => [new(kind, 3_000, 5_000, 0, -1, 50)],
        FaultKind.LostWrites or FaultKind.TornWrite =>
            [.. Enumerable.Range(0, 4).SelectMany(index => new PlannedFault[] { new(kind, 3_000 + (index * 3_000), 0, index % 3), new(FaultKind.Crash, 3_000 + (index * 3_000), 500, index % 3, -1, 0, 1) })],
        FaultKind.MisdirectedWrite or FaultKind.BitRot => [new(kind, 5_000, 0, 2), new(FaultKind.Crash, 5_500, 1_000, 2)],
        FaultKind.FullDisk => [new(kind, 5_000, 1_000, 1)],
        FaultKind.DiskError => [new(kind, 5_000, 1_000, 1, -1, 0, 3)],
        FaultKind.ClockJump => [new(kind, 5_000, 0, 1, -1, 3_600), new(kind, 9_000, 0, 2, -1, -3_600)],
        FaultKind.ClockDrift => [new(kind, 3_000, 10_000, 1, -1, 1.03)],
        FaultKind.ClockDriftBeyondBound => [new(kind, 3_000, 10_000, 1, -1, 1.5)],
        FaultKind.MembershipChange => [new(kind, 5_000, 0, Variant: 0)],
        FaultKind.LeadershipTransfer => [new(kind, 5_000, 0, 1), new(kind, 8_000, 0, 2), new(kind, 11_000, 0)],
        FaultKind.Snapshot => [new(kind, 5_000, 0, 1)],
        FaultKind.MixedVersions => [new(kind, 3_000, 8_000)],
        FaultKind.LeaderIsolation => [new(kind, 3_000, 1_500, Rate: 0.955), new(kind, 8_000, 3_000, Rate: 1)],
        FaultKind.MessageLoss => [new(kind, 3_000, 2_000, Variant: 6), new(kind, 8_000, 2_000, 0, 1, 0, 8)],
        FaultKind.CompetingCandidates => [new(kind, 3_000, 9_000)],
        FaultKind.AimedReplay => [new(kind, 5_000, 9_000)],
        FaultKind.AimedCrash => [new(kind, 3_000, 3_000, 0, Variant: 1), new(kind, 9_000, 3_000, 1, Variant: 1)],
        FaultKind.SessionExpiry => [new(kind, 3_000, 10_000, -1, -1, 0, 1)],
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "No plan for this kind."),
    };
}
