using Dike.Testing.Simulation;

namespace Dike.Testing.Measures;

/// <summary>
/// A cluster without planned faults under a steady load, whose links whoever measures cuts and mends. The checkers of every simulation look on, unless nothing is to be kept of what they
/// see. Every group has a replica on every node.
/// </summary>
internal sealed class MeasuredCluster
{
    private const int Clients = 32;
    private const int SnapshotEverySlots = 32;

    public MeasuredCluster(long seed, int nodes, long callEveryUs, bool isRecorded = true)
    {
        World = new SimulatedWorld(new FaultPlan(seed, nodes, nodes, 1, Clients, 1, SnapshotEverySlots, 1, []), null);
        World.Observer.OnlyFollowsLeaders = !isRecorded;
        Load = new SteadyLoad(World, callEveryUs);
    }

    public SimulatedWorld World { get; }

    public SteadyLoad Load { get; }

    /// <summary>The node that leads.</summary>
    public int Leader => World.Observer.LeaderOf(1);

    /// <summary>Brings it up and puts the load on it.</summary>
    public void Start()
    {
        Require(ClusterStart.Run(World));
        Load.Begin();
    }

    /// <summary>Lets time pass.</summary>
    public void Run(long us) => Until(us, static () => false);

    /// <summary>Lets time pass until something is so.</summary>
    /// <returns>Whether it came to be so in time.</returns>
    public bool Until(long us, Func<bool> isOver)
    {
        bool wasInTime = World.Time.Run(World.Now + us, () => World.Failure is not null || isOver());
        Require(World.Failure);
        return wasInTime;
    }

    /// <summary>Cuts pairs of nodes in both directions.</summary>
    public void Cut(IEnumerable<(int One, int Other)> pairs)
    {
        foreach ((int one, int other) in pairs)
        {
            World.Links[one, other].BlockedBy.Add(FaultKind.PartialPartition);
            World.Links[other, one].BlockedBy.Add(FaultKind.PartialPartition);
        }
    }

    /// <summary>Mends all links.</summary>
    public void Heal()
    {
        for (int from = 0; from < World.Nodes.Count; from++)
        {
            for (int to = 0; to < World.Nodes.Count; to++)
            {
                World.Links[from, to].Heal();
            }
        }
    }

    private void Require(string? failure)
    {
        if (failure is not null)
        {
            throw new MeasurementFailedException(FormattableString.Invariant($"Seed {World.Plan.Seed}, {World.Nodes.Count} nodes: {failure}"));
        }
    }
}
