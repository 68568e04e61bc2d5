using Dike.Node.Groups;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Checkers;
using Dike.Testing.Simulation;

namespace Dike.Testing.Tests.Simulation;

/// <summary>
/// That the checkers are told what there is to see. A checker that nobody feeds contradicts nothing, so each test tells it a lie, by a replica that does not exist, and what the observer
/// has told must stand against it.
/// </summary>
public sealed class RunObserverTests
{
    private const long MiddleUs = 8_000_000;

    private static readonly ObservedReplica Ghost = new(1, 7, new ReplicaId(77));

    [Fact]
    public void Run_CleanPlan_OutcomesOfEverySlotWereTold()
    {
        SimulatedWorld world = RunClean();
        Slot last = world.Nodes[0].Shard.Groups.Find(1)!.Core.AppliedRing.Applied;

        Start(world, new Slot(last.Value - 1));
        string? failure = world.Observer.Agreement.Applied(Ghost, last, 1, 0xBAD);

        Assert.Contains($"through slot {last} all came to 0000000000000bad, on node ", failure, StringComparison.Ordinal);
    }

    [Fact]
    public void Run_CleanPlan_DecidedSlotsWereTold()
    {
        SimulatedWorld world = RunClean();
        Slot last = world.Nodes[0].Shard.Groups.Find(1)!.Core.Log.Replica.Decided;

        Start(world, Slot.None);
        string? failure = world.Observer.Agreement.Decided(Ghost, ConfigurationId.First, new ObservedBatch(last, 1, 0xBAD));

        Assert.Contains(" was decided", failure, StringComparison.Ordinal);
    }

    [Fact]
    public void Run_CleanPlan_SnapshotsWereTold()
    {
        SimulatedWorld world = RunClean();
        Slot slot = world.Nodes[0].Shard.Groups.Find(1)!.Core.Log.Replica.Snapshot!.Slot;

        Start(world, slot);
        string? failure = world.Observer.Agreement.SnapshotHashed(Ghost, slot, "bad");

        Assert.Contains($"its snapshot at slot {slot} is bad, that of node ", failure, StringComparison.Ordinal);
    }

    [Fact]
    public void Run_CleanPlan_StatesOfTheLastComparisonWereTold()
    {
        SimulatedWorld world = RunClean();
        Slot last = world.Nodes[0].Shard.Groups.Find(1)!.Core.AppliedRing.Applied;

        Start(world, last);
        string[] contradicted = [.. Enumerable.Range(1, (int)last.Value).Select(slot => world.Observer.Agreement.StateHashed(Ghost, new Slot(slot), "bad")).OfType<string>()];

        Assert.Contains(", that of node ", Assert.Single(contradicted), StringComparison.Ordinal);
    }

    [Fact]
    public void Run_CleanPlan_ReplyDelegatesWereTold()
    {
        SimulatedWorld world = RunClean();

        foreach (WitnessEntry entry in world.Observer.Log.DistinctBy(entry => entry.CommandId))
        {
            world.Observer.ReplyStarted(entry.Group, entry.CommandId);
        }

        Assert.Contains(" was started 2 times", world.Observer.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void RunSpoiled_AnotherNodeClaimsALeaseMeanwhile_Fails()
    {
        RunResult result = Simulator.RunSpoiled(Plan(), world => world.Time.At(MiddleUs, () =>
        {
            int other = (world.Observer.LeaderOf(1) + 1) % world.Nodes.Count;
            Assert.Null(world.Observer.Agreement.LeaseServed(1, other, MiddleUs + 1, MiddleUs + 5_000_000));
        }));

        Assert.Contains("served lease reads in", result.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void RunSpoiled_AnotherReplicaClaimsTheBallotInWhichALeaderLeads_Fails()
    {
        RunResult result = Simulator.RunSpoiled(Plan(), world => world.Time.At(MiddleUs, () =>
        {
            int leader = world.Observer.LeaderOf(1);
            Ballot ballot = world.Nodes[leader].Shard.Groups.Find(1)!.Core.Log.LeadsIn!.Value;
            var twin = new ObservedReplica(1, 7, ballot.Owner);

            // As if its node had been started once more, by somebody else.
            world.Observer.Agreement.Started(twin, 1_000, default, Slot.None);
            world.Observer.Agreement.Led(twin, new Epoch(ConfigurationId.First, ballot));
        }));

        Assert.NotNull(result.Failure);
    }

    /// <summary>Recovery from a part of the records is tried by every crash only if records really go.</summary>
    [Fact]
    public void Run_CleanPlan_JournalsGiveUpRecords() => Assert.All(RunClean().Nodes, node => Assert.NotEqual(0, node.Store.GivenUp));

    /// <summary>A fault that had to wait for its node may be planned to last longer than the run: with the faults it ends as well.</summary>
    [Fact]
    public void RunSpoiled_PauseThatOutlastsTheFaults_EndsWithThem()
    {
        RunResult result = Simulator.RunSpoiled(Plan(), world => world.Time.At(MiddleUs, () => world.Nodes[2].Pause(MiddleUs * 1_000, FaultKind.Pause)));

        Assert.Null(result.Failure);
    }

    [Fact]
    public void RunSpoiled_SomebodyTakesAHealthyLeadersPlace_Fails()
    {
        // Between two looks of the watch: one that sees the transfer takes it for an excuse.
        RunResult result = Simulator.RunSpoiled(Plan(), world => world.Time.At(MiddleUs + 37_000, () =>
        {
            int leader = world.Observer.LeaderOf(1);
            string other = SimulatedNode.NameOf((leader + 1) % world.Nodes.Count);
            world.Nodes[leader].Post(new GroupOrder(new GroupId(1), (core, now, outputs) => core.Transfer(other, now, outputs)));
        }));

        Assert.Contains("takes over in", result.Failure, StringComparison.Ordinal);
        Assert.Contains("was well connected with a quorum (nodes 0, 1, 2) for the last 2000 ms", result.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void RunSpoiled_LeaderWasCutOffForAMomentBefore_NothingIsSure()
    {
        RunResult result = Simulator.RunSpoiled(Plan(), world =>
        {
            int leader = -1;
            world.Time.At(MiddleUs - 1_000_000, () => CutOff(world, leader = world.Observer.LeaderOf(1)));
            world.Time.At(MiddleUs - 800_000, () => Mend(world));
            world.Time.At(MiddleUs, () => world.Nodes[leader].Post(new GroupOrder(
                new GroupId(1), (core, now, outputs) => core.Transfer(SimulatedNode.NameOf((leader + 1) % 3), now, outputs))));
        });

        Assert.Null(result.Failure);
        Assert.Equal(1, result.LeaderChanges);
    }

    [Fact]
    public void RunSpoiled_CallsPileUp_Fails()
    {
        RunResult result = Simulator.RunSpoiled(Plan(), world => world.Time.At(MiddleUs, () =>
        {
            // Nobody answers until another node leads.
            world.Nodes[world.Observer.LeaderOf(1)].Pause(MiddleUs + 5_000_000, FaultKind.Pause);
            for (int call = 0; call < 100; call++)
            {
                world.Clients[0].Begin(
                    new Client.CompareRequest(PlanRings.Partitioned, 0) { Timeout = TimeSpan.FromSeconds(5) }, static (_, _) => { });
            }
        }));

        Assert.Contains("'calls of clients' of node ", result.Failure, StringComparison.Ordinal);
    }

    [SlowFact]
    public void Run_LeaderDiesAndNothingElse_RecoveryIsMeasuredFromItsEnd()
    {
        // Whoever leads group 1 leads nothing else here; of three crashes one hits it, and a plan with three faults would measure nothing.
        RunResult[] results = [.. Enumerable.Range(0, 3).Select(node => Simulator.Run(Plan(new PlannedFault(FaultKind.Crash, 6_000, 5_000, node))))];

        Assert.All(results, result => Assert.Null(result.Failure));
        long recovery = Assert.Single(results.SelectMany(result => result.RecoveryMs));
        Assert.InRange(recovery, 1, 2_000);
    }

    [Fact]
    public void Run_SeveralFaults_MeasuresNoRecovery()
    {
        RunResult result = Simulator.Run(Plan([.. Enumerable.Range(0, 3).Select(node => new PlannedFault(FaultKind.Crash, 4_000 + (node * 4_000), 2_000, node))]));

        Assert.Null(result.Failure);
        Assert.Empty(result.RecoveryMs);
    }

    private static SimulatedWorld RunClean()
    {
        SimulatedWorld? seen = null;
        RunResult result = Simulator.RunSpoiled(Plan(), world => seen = world);
        Assert.Null(result.Failure);
        return seen!;
    }

    private static void Start(SimulatedWorld world, Slot applied) => Assert.Null(world.Observer.Agreement.Started(Ghost, 1, default, applied));

    private static void CutOff(SimulatedWorld world, int node)
    {
        for (int other = 0; other < world.Nodes.Count; other++)
        {
            world.Links[node, other].BlockedBy.Add(FaultKind.FullPartition);
            world.Links[other, node].BlockedBy.Add(FaultKind.FullPartition);
        }
    }

    private static void Mend(SimulatedWorld world)
    {
        for (int from = 0; from < world.Nodes.Count; from++)
        {
            for (int to = 0; to < world.Nodes.Count; to++)
            {
                world.Links[from, to].Heal();
            }
        }
    }

    private static FaultPlan Plan(params PlannedFault[] faults) => new(41, 3, 3, 1, 4, 300, 16, 16_000, [.. faults]);
}
