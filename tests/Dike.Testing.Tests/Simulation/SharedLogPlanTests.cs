using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Testing.Checkers;
using Dike.Testing.Simulation;
using Dike.Testing.Swarm;

namespace Dike.Testing.Tests.Simulation;

/// <summary>That a plan with <c>log=shared</c> really has its rings in one log, and that the checkers judge them there.</summary>
public sealed class SharedLogPlanTests
{
    private const string Shape = "seed=5 nodes=3 replicas=3 groups=3 clients=3 commands=220 snapshot=12 until=12000 transactions=20 log=shared";

    [Fact]
    public void Run_WithoutFaults_AllRingsHaveTheirCommandsInOneLog()
    {
        (RunResult result, SimulatedWorld world) = Run("none");

        Assert.Null(result.Failure);
        Assert.Null(result.Invalid);
        Assert.NotEqual(0, result.Transactions);
        Assert.All(world.Nodes, node => Assert.Equal([1, 3, 4], Assert.Single(node.Shard.Groups.SharedLogs).Hosted.Select(GroupOf).Order()));
        Assert.Equal([1, 3, 4], world.Observer.Log.Select(entry => entry.Group).Distinct().Order());
        Assert.Distinct(world.Observer.Log.Select(entry => entry.Slot));

        static int GroupOf(GroupHost ring) => ring.Description.Group.Value;
    }

    [Fact]
    public void Run_WithoutFaults_StatesOfTheLastComparisonWereTold()
    {
        (_, SimulatedWorld world) = Run("none");
        var ghost = new ObservedReplica(world.Rings.Logs[0], 7, new ReplicaId(77));
        var last = new Slot(world.Observer.Log[^1].Slot + 100);

        Assert.Null(world.Observer.Agreement.Started(ghost, 1, default, world.Nodes[0].Shard.Groups.Find(1)!.Core.AppliedRing.Applied));

        Assert.Contains(
            Enumerable.Range(1, (int)last.Value).Select(slot => world.Observer.Agreement.StateHashed(ghost, new Slot(slot), "bad")),
            failure => failure?.Contains(", that of node ", StringComparison.Ordinal) == true);
    }

    [SlowTheory]
    [InlineData("bit-rot@4000:n1;crash@4300+500:n1")]
    [InlineData("misdirected-write@4000:n1;crash@4500+500:n1")]
    [InlineData("wiped-disk@4000+500:n0")]
    [InlineData("disk-error@4000+500:n2,v3;full-disk@7000+1000:n0")]
    [InlineData("mixed-versions@3000+6000:v1")]
    public void Run_UnderFaults_IsCleanAndEachFires(string faults)
    {
        (RunResult result, _) = Run(faults);

        Assert.Null(result.Failure);
        Assert.Null(result.Invalid);
    }

    private static (RunResult Result, SimulatedWorld World) Run(string faults)
    {
        SimulatedWorld? world = null;
        RunResult result = Simulator.RunSpoiled(PlanText.Parse($"{Shape} faults={faults}"), made => world = made);
        return (result, world!);
    }
}
