using System.Diagnostics;

namespace Dike.Benchmarks.Features;

/// <summary>Takes the chosen rows through each size of values, store and size of input. A row that fails does not stop the others.</summary>
internal sealed class FeatureRun(Row[] rows, PostgresPeer postgres, string? tools, double seconds, double warmUpSeconds, CancellationToken token)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Dictionary<(string Feature, string Side, Input Input, bool IsOnDisk), double> _figures = [];

    public List<Cell> Cells { get; } = [];

    public List<string> Failures { get; } = [];

    /// <param name="inputs">The small input, and then the large one.</param>
    /// <param name="isOnDisk">The store. The test cluster has its keys in memory.</param>
    public async Task RunAsync(Input[] inputs, bool isOnDisk)
    {
        Row[] chosen = [.. rows.Where(row => !isOnDisk || row.Dike.Name != Side.Test)];
        await using var rig = new Rig(postgres, isOnDisk, tools, token) { Input = inputs[0] };
        await WarmUpAsync(rig, [.. chosen.Where(row => row.IsWarmedUp)]);
        rig.Seconds = seconds;
        foreach (Input input in inputs)
        {
            // An idle test cluster would take time from the other rows, so it comes last.
            rig.Input = input;
            await MeasureAsync(rig, RowsOf(input).Where(row => !row.IsLate).OrderBy(row => row.Dike.Name == Side.Test));
            await rig.EndTestClusterAsync();
            if (chosen.Any(row => row.Feature == RecoveryRows.Restore))
            {
                await BulkRows.WriteBackupAsync(await rig.NodesAsync(), rig.BackupPath);
            }
        }

        foreach (Input input in inputs)
        {
            rig.Input = input;
            await MeasureAsync(rig, RowsOf(input).Where(row => row.IsLate));
        }

        IEnumerable<Row> RowsOf(Input input) => chosen.Where(row => !row.IsLargeOnly || input == inputs[^1]);
    }

    private async Task WarmUpAsync(Rig rig, Row[] warmed)
    {
        (Row Row, Side Side)[] sides =
        [
            .. warmed.SelectMany(row => (Side[])[row.Dike, row.Baseline], (row, side) => (row, side))
                .Where(pair => !(pair.side.IsPostgres && rig.IsOnDisk && _figures.Count > 0))
                .DistinctBy(pair => (pair.row.Feature, pair.side.Name)),
        ];
        rig.Seconds = warmUpSeconds / Math.Max(1, sides.Length);
        foreach ((Row row, Side side) in warmUpSeconds > 0 ? sides : [])
        {
            await TryAsync(rig, row, side);
        }

        await rig.EndTestClusterAsync();
    }

    private async Task MeasureAsync(Rig rig, IEnumerable<Row> some)
    {
        foreach (Row row in some)
        {
            if (await FigureAsync(rig, row, row.Dike) is { } dike && await FigureAsync(rig, row, row.Baseline) is { } baseline)
            {
                Cell cell = new(row.Feature, row.Dike.Name, row.Baseline.Name, rig.Input.ValueBytes, rig.IsOnDisk, rig.Input.Keys, dike, baseline);
                Cells.Add(cell with { IsPerKey = row.IsPerKey });
                await Console.Error.WriteLineAsync($"{_clock.Elapsed.TotalSeconds,5:F1} s  {cell.Place}: {FeatureTables.TextOf(cell)}");
            }
        }
    }

    /// <summary>A side that several rows share runs once.</summary>
    private async Task<double?> FigureAsync(Rig rig, Row row, Side side)
    {
        (string, string, Input, bool) key = (row.Feature, side.Name, rig.Input, rig.IsOnDisk && !side.IsPostgres);
        if (!_figures.ContainsKey(key) && await TryAsync(rig, row, side) is { } measured)
        {
            _figures[key] = measured;
        }

        return _figures.TryGetValue(key, out double figure) ? figure : null;
    }

    private async Task<double?> TryAsync(Rig rig, Row row, Side side)
    {
        try
        {
            await rig.SettleAsync();
            return await side.TimeAsync(rig).WaitAsync(Patience + TimeSpan.FromSeconds(rig.Seconds), token);
        }
        catch (Exception error) when (!token.IsCancellationRequested)
        {
            string store = Cell.StoreOf(rig.IsOnDisk);
            Failures.Add($"{row.Feature}, {side.Name}, {store}, {rig.Input.Keys} keys of {rig.Input.ValueBytes} bytes: {error.Message}");
            await Console.Error.WriteLineAsync($"Failed: {Failures[^1]}");
            return null;
        }
    }
}
