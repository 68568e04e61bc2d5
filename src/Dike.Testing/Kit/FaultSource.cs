using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>What disturbs a seeded run, and its record of that.</summary>
internal abstract class FaultSource(EventLoop loop, int seed)
{
    public List<(string Kind, string Line)> History { get; } = [];

    protected DeterministicRandom Random { get; } = new(unchecked((ulong)seed), 3);

    protected bool IsStopped { get; private set; }

    public void Stop() => IsStopped = true;

    /// <summary>Runs until it is stopped, and leaves the cluster whole.</summary>
    public abstract Task RunAsync();

    protected Task WaitAsync(TimeSpan most) => loop.DelayAsync(most * Random.NextDouble());

    protected void Note(string what, params VirtualNode[] nodes) => History.Add((
        what.Split(' ')[0],
        FormattableString.Invariant($"  {loop.Elapsed.TotalSeconds:0.000} s: {what} {string.Join(", ", nodes.Select(node => node.Name))}")));
}
