using System.Diagnostics;
using Dike.Benchmarks.Killing;
using Dike.Benchmarks.ManyKeys;

namespace Dike.Benchmarks.Splits;

/// <summary>One cluster of <see cref="SplitVerb"/>. A failed call, a wrong balance or a missing key ends the run.</summary>
internal sealed class SplitRun(SplitOptions options, CancellationToken cancellationToken) : IDisposable
{
    private const string Ring = nameof(Savings);
    private const int Fillers = 1024;
    private const int PaceMs = 20;

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("dike-split-");
    private Process[] _nodes = [];
    private volatile bool _isOver;

    public async Task<OrderedDictionary<string, double>> MeasureAsync()
    {
        string[] seeds = [.. Enumerable.Range(0, 100).Select(_ => KilledCluster.FreeAddress()).Distinct().Take(options.Nodes)];
        _nodes = [.. seeds.Select((_, index) => SavingsHost.Start(options.RocksDb, _root.FullName, index, seeds))];
        await Task.WhenAll(_nodes.Select(SavingsHost.HeapBytesAsync));
        await using DikeClient client = await DikeClient.ConnectAsync(seeds, new() { Timeout = KillRun.Patience }, cancellationToken);
        await client.Admin.CreateRingAsync(Ring, 1, options.Nodes, cancellationToken: cancellationToken);
        await KeysRun.CallAsync(Fillers, options.Keys, int.MaxValue, key => client.Savings($"account-{key}").AddAsync(1, cancellationToken));
        IDikeClusterAdmin cluster = client.Admin.Cluster;
        await cluster.WaitAsync(cancellationToken: cancellationToken).WaitAsync(KillRun.Patience, cancellationToken);
        TimeSpan estimate = await cluster.EstimateSplitPauseAsync(Ring, options.Partitions, cancellationToken);

        Task<double[]> load = Task.WhenAll(Enumerable.Range(0, options.Callers).Select(caller => KeepCallingAsync(client, caller)));
        long start = Stopwatch.GetTimestamp();
        try
        {
            await cluster.SplitRingAsync(Ring, options.Partitions, cancellationToken: cancellationToken);
        }
        finally
        {
            _isOver = true;
        }

        double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        double[] slowest = await load;
        long keys = await client.SavingsPartitions().CountAsync(cancellationToken: cancellationToken);
        if (keys != options.Keys + options.Callers)
        {
            throw new BenchmarkException($"The ring has {keys} keys after its split, and not {options.Keys + options.Callers}.");
        }

        return new() { ["slowest_ms"] = slowest.Max(), ["estimate_ms"] = estimate.TotalMilliseconds, ["split_s"] = seconds };
    }

    public void Dispose()
    {
        SavingsHost.Kill(_nodes);
        _root.Delete(recursive: true);
    }

    /// <returns>The milliseconds of its slowest call.</returns>
    private async Task<double> KeepCallingAsync(DikeClient client, int caller)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(PaceMs));
        double slowest = 0;
        long calls = 0;
        for (bool isLast = false; !isLast && await pace.WaitForNextTickAsync(cancellationToken);)
        {
            // The last call begins after the split, so a new partition answers it.
            isLast = _isOver;
            long start = Stopwatch.GetTimestamp();
            long balance = await client.Savings($"caller-{caller}").AddAsync(1, cancellationToken);
            slowest = Math.Max(slowest, Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            if (balance != ++calls)
            {
                throw new BenchmarkException($"Caller {caller} has the balance {balance} after {calls} deposits of 1.");
            }
        }

        return slowest;
    }
}
