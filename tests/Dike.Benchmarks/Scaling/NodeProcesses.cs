using System.Collections.Concurrent;
using System.Collections.Immutable;
using Dike.Benchmarks.Control;
using Dike.Benchmarks.Killing;

namespace Dike.Benchmarks.Scaling;

/// <summary>Node processes by name. Each keeps its address and directory, and has the founders as its seeds.</summary>
internal sealed class NodeProcesses(ProcessSet processes, string directory, CancellationToken cancellationToken)
{
    public static readonly ImmutableArray<string> Founders = ["founder1", "founder2", "founder3"];

    private readonly ConcurrentDictionary<string, string> _addresses = [];
    private readonly ConcurrentDictionary<string, ChildProcess> _running = [];

    public ImmutableArray<string> Seeds => [.. Founders.Select(AddressOf)];

    /// <summary>Returns when the nodes are ready.</summary>
    public Task StartAsync(params IEnumerable<string> names) => Task.WhenAll(names.Select(StartOneAsync));

    public Task KillAsync(params IEnumerable<string> names) => Task.WhenAll(names.Select(name => processes.EndAsync(_running[name])));

    /// <summary>Stops a node cleanly.</summary>
    public async Task StopAsync(string name)
    {
        await AskAsync(name, OrderKind.Stop, []);
        await KillAsync(name);
    }

    private async Task StartOneAsync(string name)
    {
        _running[name] = processes.Start(name, ChildVerbs.Node, name, Path.Combine(directory, name));
        await AskAsync(name, OrderKind.Listen, [AddressOf(name)]);
        await AskAsync(name, OrderKind.Join, Seeds);
    }

    private async Task AskAsync(string name, OrderKind kind, ImmutableArray<string> addresses)
    {
        try
        {
            var order = new Order { Kind = kind, Addresses = addresses };
            await _running[name].AskAsync(order, cancellationToken).WaitAsync(KillRun.Patience, cancellationToken);
        }
        catch (TimeoutException error)
        {
            throw new BenchmarkException($"{name} did not answer the order {kind}.", error);
        }
    }

    // The port of a node that is down looks free.
    private string AddressOf(string name) =>
        _addresses.GetOrAdd(name, _ => Enumerable.Range(0, 100).Select(_ => KilledCluster.FreeAddress()).Except(_addresses.Values).First());
}
