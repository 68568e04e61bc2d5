using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>What disturbs a seeded run.</summary>
internal abstract class FaultSource(VirtualCluster cluster, ulong stream = 3)
{
    protected VirtualCluster Cluster => cluster;

    protected DeterministicRandom Random { get; } = new(unchecked((ulong)cluster.Seed), stream);

    protected bool IsStopped { get; private set; }

    public void Stop() => IsStopped = true;

    /// <summary>Runs until it is stopped, and leaves the cluster whole.</summary>
    public abstract Task RunAsync();

    /// <summary>Waits for what the cluster must reach once all sources have ended.</summary>
    public virtual Task SettleAsync() => Task.CompletedTask;

    protected Task WaitAsync(TimeSpan most) => cluster.Loop.DelayAsync(most * Random.NextDouble());

    protected T Pick<T>(IReadOnlyList<T> items) => items[Random.Next(items.Count)];

    protected void Note(string what, params VirtualNode[] nodes) => cluster.NoteFault(what, nodes);
}
