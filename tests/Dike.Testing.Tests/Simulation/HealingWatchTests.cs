using Dike.Testing.Simulation;
using Dike.Testing.Swarm;

namespace Dike.Testing.Tests.Simulation;

/// <summary>How long groups take after the end of all faults: counted from when a quorum could work, and not from when it did.</summary>
public sealed class HealingWatchTests
{
    private readonly SimulatedWorld _world = new(new FaultPlan(5, 3, 3, 1, 2, 1, 16, 1, []), null);
    private readonly HealingWatch _watch;

    public HealingWatchTests()
    {
        Assert.Null(ClusterStart.Run(_world));
        _watch = new HealingWatch(_world);
    }

    [Fact]
    public void Begin_NothingIsWrong_RecoveredAtOnce()
    {
        _watch.Begin();

        Assert.InRange(Recovery(), 0, 50);
    }

    [Fact]
    public void Begin_QuorumStandsStill_CountsAgainstTheGroup()
    {
        foreach (SimulatedNode node in _world.Nodes)
        {
            node.Pause(_world.Now + 3_000_000, FaultKind.Pause);
        }

        _watch.Begin();

        Assert.InRange(Recovery(), 3_000, 6_000);
    }

    [Fact]
    public void Begin_MostNodesAreDown_CountsFromWhenAQuorumRuns()
    {
        long before = _world.Now;
        foreach (SimulatedNode node in _world.Nodes.Take(2))
        {
            _world.WhenEnded(node.Index, _ => _world.Time.In(5_000_000, () => _world.Revive(node)));
            node.Die("killed");
        }

        _watch.Begin();

        Assert.InRange(Recovery(), 100, 2_000);
        Assert.InRange(_watch.HealedAt(1) - before, 5_000_000, 5_020_000);
    }

    [Fact]
    public void Begin_LinksAreCut_CountsAgainstTheGroup()
    {
        foreach (int to in new[] { 1, 2 })
        {
            _world.Links[0, to].BlockedBy.Add(FaultKind.FullPartition);
            _world.Links[to, 0].BlockedBy.Add(FaultKind.FullPartition);
            _world.Links[1, 2].BlockedBy.Add(FaultKind.FullPartition);
        }

        _watch.Begin();

        Assert.False(_world.Time.Run(_world.Now + 4_000_000, () => _watch.IsOver));
    }

    /// <summary>A group has four election timeouts, 2 s.</summary>
    [Theory]
    [InlineData(2_000_000, true, true)]
    [InlineData(2_000_000, false, false)]
    [InlineData(2_000_001, false, true)]
    public void AfterChange_NewMembers_ExcuseOnlyAGroupThatIsCutOffAndNotYetLate(long waitedUs, bool areConnected, bool goesOnCounting) =>
        Assert.Equal(goesOnCounting ? 7 : (long?)null, HealingWatch.AfterChange(7, 7 + waitedUs, areConnected));

    /// <summary>A group that does not wait for its disks is left as a chain: all three are needed, and only the one in doubt reaches all.</summary>
    [SlowFact]
    public void Run_ChainWhoseMiddleIsInDoubt_RecoversInTime() => Assert.Null(Simulator.Run(SwarmPlans.Draw(90_000_571, PlanLimits.None)).Failure);

    private long Recovery()
    {
        Assert.True(_world.Time.Run(_world.Now + 20_000_000, () => _watch.IsOver));
        return Assert.Single(_watch.TimesMs);
    }
}
