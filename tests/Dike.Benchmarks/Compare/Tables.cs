using System.Globalization;
using System.Reflection;
using Dike.Benchmarks.Figures;

namespace Dike.Benchmarks.Compare;

/// <summary>The results as Markdown: a table for each number of callers, then the ratios.</summary>
internal static class Tables
{
    private static readonly (string Of, string To)[] Pairs =
    [
        ("dike-1", "orleans"), ("dike-1", "etcd"),
        ("dike-16", "orleans"), ("dike-16", "dotnext"), ("dike-16", "etcd"), ("dike-16", "skeleton"), ("dike-1", "skeleton"),
        ("dike-256", "dike-16"), ("dike-reads", "etcd-reads"), ("dike-transactions", "etcd-transactions"), ("shards-2", "shards-1"),
        ("dike-16", "dike-1"), ("dike-fresh", "dike-1"),
    ];

    /// <summary>The work for each call, which depends far less on the machine's speed than times do.</summary>
    public static IReadOnlyList<(string Title, string Metric)> Counts { get; } =
        [("Turns", "turns_op"), ("Frames", "frames_op"), ("Syncs", "syncs_op")];

    /// <summary>Empty in a Release build.</summary>
    public static string BuildWarning => typeof(DikeClient).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration == "Release"
        ? ""
        : "**Debug build: do not publish these figures. Build with `-c Release`.**\n\n";

    public static string Of(List<Row> rows)
    {
        IGrouping<int, Row>[] series = [.. rows.GroupBy(row => row.Callers)];
        List<string> lines = [];
        foreach (IGrouping<int, Row> one in series)
        {
            string[] titles = ["Calls/s", "p50, ms", "p99, ms", "CPU, µs", "Allocated, B", .. Counts.Select(count => count.Title)];
            lines.AddRange(Header([Callers(one.Key), .. titles]));
            lines.AddRange(one.Select(LineOf));
            lines.Add("");
        }

        lines.AddRange(Header(["Ratio", .. series.Select(one => $"{(one.Key == 1 ? "p50" : "Calls/s")}, {Callers(one.Key)}")]));
        foreach ((string of, string to) in Pairs)
        {
            string[] ratios = [.. series.Select(one => RatioOf(one, of, to))];
            if (ratios.Any(ratio => ratio.Length > 0))
            {
                lines.Add(Line([$"`{of}` / `{to}`", .. ratios]));
            }
        }

        lines.AddRange("", $"Failed calls: {rows.Sum(row => row.Runs.FigureOf("errors").Runs.Sum())}.", "");
        return string.Join('\n', lines);
    }

    public static string Number(double value) => value.ToString(value >= 100 ? "N0" : value >= 10 ? "F1" : "F2", CultureInfo.InvariantCulture);

    public static string Callers(int count) => count == 1 ? "1 caller" : $"{count} callers";

    private static string LineOf(Row row) => Line(
    [
        row.Scenario.Label,
        WithRange(row.Runs.FigureOf("ops_s")),
        Number(row.Runs.FigureOf("p50_us").Median / 1000),
        Number(row.Runs.FigureOf("p99_us").Median / 1000),
        Number(row.Runs.FigureOf("cpu_us_op").Median),

        // etcd's servers do not run on .NET.
        row.Scenario.Deployment == Deployment.Etcd ? "" : row.Runs.FigureOf("alloc_bytes_op").Median.ToString("N0", CultureInfo.InvariantCulture),
        .. Counts.Select(count => row.Runs.FigureOf(count.Metric).Median is > 0 and double value ? Number(value) : ""),
    ]);

    private static string RatioOf(IGrouping<int, Row> rows, string of, string to) =>
        rows.FirstOrDefault(row => row.Scenario.Name == of) is { } first && rows.FirstOrDefault(row => row.Scenario.Name == to) is { } second
            ? WithRange(first.Runs.RatioTo(second.Runs, rows.Key == 1 ? "p50_us" : "ops_s"))
            : "";

    public static string WithRange(Figure figure) => $"{Number(figure.Median)} ({Number(figure.Min)}–{Number(figure.Max)})";

    public static string[] Header(string[] cells) => [Line(cells), Line([.. cells.Select(_ => "---")])];

    public static string Line(string[] cells) => $"| {string.Join(" | ", cells)} |";
}
