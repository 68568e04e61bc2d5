using Dike.Benchmarks.Control;
using Dike.Benchmarks.Figures;

namespace Dike.Benchmarks;

/// <summary>
/// All series of a benchmark. Each run of Dike is followed by one of the skeleton, so that both meet the same moods of the machine and their ratio means something
/// even where the figures themselves do not.
/// </summary>
internal sealed class Benchmark(RunOptions options, Report report)
{
    private static readonly string[] Compared = ["ops_s", "p50_us"];

    /// <summary>Starts everything, measures, and leaves neither processes nor data behind, however it ends.</summary>
    /// <exception cref="BenchmarkException">A process has ended, or nothing works.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("dike-benchmark-");
        try
        {
            await using var processes = new ProcessSet(options.Limit);
            var starter = new SystemStarter(options, processes, directory.FullName);
            MeasuredSystem? baseline = options.HasTls ? await starter.StartDikeAsync(hasTls: false, cancellationToken)
                : options.HasSkeleton ? await starter.StartSkeletonAsync(cancellationToken)
                : null;
            MeasuredSystem dike = await starter.StartDikeAsync(options.HasTls, cancellationToken);

            // The first series would otherwise be measured while the code is still being compiled: one caller alone does not call often enough.
            foreach (Series series in SeriesOf(dike, baseline, options.Callers.Max()))
            {
                await series.WarmUpAsync(cancellationToken);
            }

            foreach (int callers in options.Callers)
            {
                Series[] all = [.. SeriesOf(dike, baseline, callers)];
                await MeasureAsync(all, cancellationToken);
                Print(all);
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }

        report.Close();
    }

    /// <summary>What is measured with a number of callers: Dike first, then its baseline if there is one.</summary>
    private IEnumerable<Series> SeriesOf(MeasuredSystem dike, MeasuredSystem? baseline, int callers)
    {
        var writes = new Load(callers, options.Seconds, IsRead: false);
        yield return new Series(dike, writes);
        if (baseline is not null)
        {
            yield return new Series(baseline, writes);
        }

        if (options.HasReads)
        {
            yield return new Series(dike, writes with { IsRead = true });
        }
    }

    private async Task MeasureAsync(Series[] all, CancellationToken cancellationToken)
    {
        foreach (Series series in all)
        {
            await series.WarmUpAsync(cancellationToken);
        }

        for (int run = 0; run < options.Runs; run++)
        {
            foreach (Series series in all)
            {
                await series.RunAsync(cancellationToken);
            }
        }
    }

    private void Print(Series[] all)
    {
        foreach (Figure figure in all.SelectMany(series => series.Figures()))
        {
            report.Add(figure);
        }

        if (options.HasSkeleton || options.HasTls)
        {
            foreach (string metric in Compared)
            {
                report.Add(all[0].RatioTo(all[1], metric));
            }
        }
    }
}
