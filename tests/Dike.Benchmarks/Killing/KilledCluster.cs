using System.Collections.Immutable;
using System.Globalization;
using Dike.Benchmarks.Control;
using Dike.Node;

namespace Dike.Benchmarks.Killing;

/// <summary>A cluster whose nodes keep their addresses and directories, whatever becomes of their processes.</summary>
/// <param name="processes">Who ends the processes.</param>
/// <param name="directory">Where their data goes.</param>
/// <param name="random">Decides how long nodes are down, and which are killed again during their start.</param>
internal sealed class KilledCluster(ProcessSet processes, string directory, Random random)
{
    public const int Nodes = 3;

    // Below the ports that systems give to outgoing connections: one of those could otherwise take the place of a node that is down.
    private const int LowestPort = 10_000;
    private const int HighestPort = 32_000;

    // A start takes about half a second, so some of these kills come too late and others hit the recovery.
    private const int OneInStartsKilled = 4;
    private const int LongestStartMs = 700;
    private const int LongestDownMs = 300;

    private readonly ChildProcess[] _nodes = new ChildProcess[Nodes];

    /// <summary>Where the nodes listen.</summary>
    public ImmutableArray<string> Addresses { get; } = [.. Enumerable.Range(0, Nodes).Select(_ => FreeAddress())];

    public int Kills { get; private set; }

    public int KillsDuringStart { get; private set; }

    public Task StartAllAsync(CancellationToken cancellationToken) => Task.WhenAll(Enumerable.Range(0, Nodes).Select(node => StartAsync(node, cancellationToken)));

    /// <summary>Kills nodes at one moment, starts them again after a while, and returns when they are ready.</summary>
    /// <exception cref="BenchmarkException">A node had ended before, or does not start.</exception>
    public async Task KillAsync(ImmutableArray<int> victims, CancellationToken cancellationToken)
    {
        // One that has failed says so now, instead of being taken for a victim.
        await Task.WhenAll(_nodes.Select(node => node.AskAsync(new Order { Kind = OrderKind.Report }, cancellationToken)));
        foreach (int node in victims)
        {
            _nodes[node].Kill();
        }

        Kills += victims.Length;
        await Task.WhenAll(victims.Select(node => RestartAsync(node, cancellationToken)));
    }

    private async Task RestartAsync(int node, CancellationToken cancellationToken)
    {
        int downMs = random.Next(LongestDownMs);
        int startMs = random.Next(OneInStartsKilled) == 0 ? random.Next(LongestStartMs) : Timeout.Infinite;
        await processes.EndAsync(_nodes[node]);
        await PassAsync(downMs, cancellationToken);
        Task start = StartAsync(node, cancellationToken);
        if (startMs != Timeout.Infinite && await Task.WhenAny(start, PassAsync(startMs, cancellationToken)) != start)
        {
            _nodes[node].Kill();
            Kills++;
            KillsDuringStart++;
            await start.ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            await processes.EndAsync(_nodes[node]);
            start = StartAsync(node, cancellationToken);
        }

        await start;
    }

    /// <summary>Real time passes, as long as was drawn: nothing in this process could be waited for instead.</summary>
    internal static async Task PassAsync(int milliseconds, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(1 + milliseconds));
        await timer.WaitForNextTickAsync(cancellationToken);
    }

    private async Task StartAsync(int node, CancellationToken cancellationToken)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"node{node}");
        ChildProcess process = processes.Start(name, ChildVerbs.Node, name, Path.Combine(directory, name));
        _nodes[node] = process;
        await process.AskAsync(new Order { Kind = OrderKind.Listen, Addresses = [Addresses[node]] }, cancellationToken);
        await process.AskAsync(new Order { Kind = OrderKind.Join, Addresses = Addresses }, cancellationToken);
    }

    internal static string FreeAddress()
    {
        while (true)
        {
            try
            {
                using var listener = DikeListener.Bind(string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{Random.Shared.Next(LowestPort, HighestPort)}"));
                return listener.Address;
            }
            catch (DikeConfigurationException)
            {
                // Somebody has this port.
            }
        }
    }
}
