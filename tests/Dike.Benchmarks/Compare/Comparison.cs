using System.Collections.Immutable;
using System.Diagnostics;
using Dike.Benchmarks.Cluster;
using Dike.Benchmarks.Control;
using Dike.Benchmarks.Figures;

namespace Dike.Benchmarks.Compare;

/// <summary>The runs of one scenario with one number of callers.</summary>
internal sealed record Row(Scenario Scenario, int Callers, RunSet Runs);

/// <summary>Runs scenarios in turns, so that a slow phase of the machine affects them all and their ratios hold.</summary>
internal sealed class Comparison(ImmutableArray<int> callers, double seconds, int runs)
{
    private const int MaxWarmUpRuns = 40;

    private static readonly TimeSpan HandlerTime = TimeSpan.FromMicroseconds(50);

    private readonly int _rounds = CalibrateHandler();

    public async Task<List<Row>> RunAsync(Scenario[] scenarios, string? peers, CancellationToken cancellationToken)
    {
        List<Row> rows = [];
        TimeSpan limit = TimeSpan.FromMinutes(10) + TimeSpan.FromSeconds(2 * Deployments.FreshSeconds * callers.Length * runs)
            + TimeSpan.FromSeconds(scenarios.Length * callers.Length * (runs + MaxWarmUpRuns) * seconds);
        DirectoryInfo directory = Directory.CreateTempSubdirectory("dike-benchmark-");
        try
        {
            // Idle servers take some CPU time, so the single nodes run after the clusters have ended.
            foreach (IGrouping<bool, Scenario> phase in scenarios.GroupBy(scenario => scenario.IsOneNode))
            {
                await using var processes = new ProcessSet(limit);
                var deployments = new Deployments(processes, directory, peers);
                foreach (int count in phase.Key ? [callers.Max()] : callers.OrderDescending().ToArray())
                {
                    Row[] series = [.. phase.Select(scenario => new Row(scenario, count, new RunSet(scenario.Name, count)))];
                    await MeasureAsync(series, deployments, cancellationToken);
                    rows.AddRange(series);
                }
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }

        return rows;
    }

    /// <summary>A handler cannot read a clock, so it is told how many rounds take the time on this machine.</summary>
    private static int CalibrateHandler()
    {
        const int Rounds = 500_000;
        var times = new TimeSpan[51];
        for (int attempt = 0; attempt < times.Length; attempt++)
        {
            long start = Stopwatch.GetTimestamp();
            Register.Mix(1, Rounds);
            times[attempt] = Stopwatch.GetElapsedTime(start);
        }

        return (int)(Rounds * (HandlerTime / times.Order().ElementAt(times.Length / 2)));
    }

    private async Task MeasureAsync(Row[] rows, Deployments deployments, CancellationToken cancellationToken)
    {
        foreach (Row row in rows.Where(row => row.Scenario.Deployment != Deployment.FreshDike))
        {
            MeasuredSystem system = await deployments.GetAsync(row.Scenario, cancellationToken);
            await Console.Error.WriteLineAsync($"Warming up {row.Scenario.Name} with {row.Callers} callers.");
            Load load = LoadOf(row) with { Seconds = Math.Min(1, LoadOf(row).Seconds) };
            await system.SettleAsync(load, TimeSpan.FromSeconds(MaxWarmUpRuns * seconds), cancellationToken);
        }

        for (int run = 1; run <= runs; run++)
        {
            await Console.Error.WriteLineAsync($"Run {run} of {runs}.");
            foreach (Row row in rows)
            {
                row.Runs.Add(await deployments.RunAsync(row.Scenario, LoadOf(row), cancellationToken));
            }
        }
    }

    private Load LoadOf(Row row) => row.Scenario.Load with
    {
        Callers = row.Callers,
        Seconds = row.Callers == 1 ? seconds / 3 : seconds,
        Rounds = row.Scenario.IsOneNode ? _rounds : 0,
    };
}
