using System.Diagnostics;
using Dike.Benchmarks.Figures;
using Dike.Benchmarks.Killing;

namespace Dike.Benchmarks.ManyKeys;

/// <summary>One cluster of <see cref="KeysVerb"/>. A failed call ends the run.</summary>
internal sealed class KeysRun(KeysOptions options, Report report, CancellationToken cancellationToken) : IDisposable
{
    private const int FewKeys = 1000;
    private const int Callers = 256;

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("dike-keys-");
    private readonly string[] _seeds = [.. Enumerable.Range(0, 100).Select(_ => KilledCluster.FreeAddress()).Distinct().Take(options.Nodes)];
    private Process[] _nodes = [];
    private DikeClient _client = null!;
    private double _fewRate;

    public async Task MeasureAsync()
    {
        Start();
        await Task.WhenAll(_nodes.Select(SavingsHost.HeapBytesAsync));
        await using DikeClient client = _client = await DikeClient.ConnectAsync(_seeds, new() { Timeout = KillRun.Patience }, cancellationToken);
        await client.Admin.CreateRingAsync(nameof(Savings), RingSize.Partitions, options.Nodes, cancellationToken: cancellationToken);

        // The first is for the JIT.
        await RateAsync(FewKeys);
        _fewRate = await RateAsync(FewKeys);
        Add("keys", FewKeys, new() { ["calls_per_s"] = _fewRate });
        int filled = 0;
        foreach (int keys in options.Keys.Where(keys => keys > FewKeys).Order())
        {
            await CallAsync(4 * Callers, keys - filled, int.MaxValue, number => AddAsync(filled + number));
            await FinishAsync("keys", filled = keys, await RateAsync(keys));
        }

        if (options.IdempotencyKeys > 0)
        {
            double rate = await CallAsync(
                Callers, options.IdempotencyKeys, int.MaxValue, number => AddAsync(number % FewKeys, new() { IdempotencyKey = $"call-{number}" }));
            await FinishAsync("idempotency", options.IdempotencyKeys, rate);
        }
    }

    public void Dispose()
    {
        Kill();
        _root.Delete(recursive: true);
    }

    /// <returns>The calls a second.</returns>
    public static async Task<double> CallAsync(int callers, int calls, int seconds, Func<int, Task> call)
    {
        (var clock, int begun) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            while (clock.Elapsed.TotalSeconds < seconds && Interlocked.Increment(ref begun) is var number && number <= calls)
            {
                await call(number - 1);
            }
        }));
        return Math.Min(begun, calls) / clock.Elapsed.TotalSeconds;
    }

    private Task<double> RateAsync(int keys) => CallAsync(Callers, int.MaxValue, options.Seconds, _ => AddAsync(Random.Shared.Next(keys)));

    private Task<long> AddAsync(int key, DikeCallOptions? call = null) => _client.Savings($"account-{key}", call).AddAsync(1, cancellationToken);

    private async Task FinishAsync(string name, int count, double rate)
    {
        long heap = await SavingsHost.HeapBytesAsync(_nodes[0]);
        OrderedDictionary<string, double> figures = new()
        {
            ["calls_per_s"] = rate,
            ["of_1000_keys"] = rate / _fewRate,
            ["heap_bytes_each"] = (double)heap / count,
            ["peak_resident_mb"] = _nodes[0].PeakWorkingSet64 / 1e6,
            ["disk_mb"] = _root.EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Exists ? file.Length : 0) / 1e6 / options.Nodes,
        };
        Kill();
        var clock = Stopwatch.StartNew();
        Start();
        await Task.WhenAll(Enumerable.Range(0, 200).Select(key => AddAsync(key)));
        figures["restart_s"] = clock.Elapsed.TotalSeconds;
        Add(name, count, figures);
    }

    private void Add(string name, int count, OrderedDictionary<string, double> figures)
    {
        var set = new RunSet(name, count);
        set.Add(figures);
        set.Figures().ToList().ForEach(report.Add);
    }

    private void Start() => _nodes = [.. _seeds.Select((_, index) => SavingsHost.Start(options.RocksDb, _root.FullName, index, _seeds))];

    private void Kill()
    {
        SavingsHost.Kill(_nodes);
        _nodes = [];
    }
}
