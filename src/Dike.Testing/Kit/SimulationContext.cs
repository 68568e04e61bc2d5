using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>What a workload and an invariant use during one seed of a <see cref="DikeSimulation"/>.</summary>
public sealed class SimulationContext
{
    internal SimulationContext(VirtualCluster cluster, IDikeClient client, TimeProvider time)
    {
        (Cluster, Seed, Client, Time) = (cluster, cluster.Seed, client, time);
        Random = new DeterministicRandom(unchecked((ulong)Seed), 2);
    }

    /// <summary>The seed of this run.</summary>
    public int Seed { get; }

    /// <summary>A client of the simulated cluster.</summary>
    public IDikeClient Client { get; }

    /// <summary>The virtual clock. Wait with <c>Task.Delay(delay, context.Time)</c>.</summary>
    public TimeProvider Time { get; }

    /// <summary>Random numbers that the seed repeats.</summary>
    public DeterministicRandom Random { get; }

    internal VirtualCluster Cluster { get; }

    internal void Require(bool holds, string failure)
    {
        if (!holds)
        {
            throw new DikeTestException(Seed, failure);
        }
    }
}
