using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>What a workload and an invariant use during one seed of a <see cref="DikeSimulation"/>.</summary>
public sealed class SimulationContext
{
    private readonly Func<Task> _untilIdle;

    internal SimulationContext(VirtualCluster cluster, IDikeClient client, TimeProvider time, Func<Task> untilIdle)
    {
        (Cluster, Seed, Client, Time, _untilIdle) = (cluster, cluster.Seed, client, time, untilIdle);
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

    /// <summary>
    /// Where effects and reply delegates get their services. Set it before the workload's first call, so that each seed has fresh fakes.
    /// Default: <see cref="DikeTestClusterOptions.Services"/>.
    /// </summary>
    public IServiceProvider? Services { get => Cluster.Services; set => Cluster.Services = value; }

    internal VirtualCluster Cluster { get; }

    /// <inheritdoc cref="DikeTestCluster.RunUntilIdleAsync"/>
    /// <remarks>Time cannot be skipped during faults. If the wait takes over a virtual minute, this seed has no further faults.</remarks>
    public Task RunUntilIdleAsync() => _untilIdle();

    internal void Require(bool holds, string failure)
    {
        if (!holds)
        {
            throw new DikeTestException(Seed, failure);
        }
    }
}
