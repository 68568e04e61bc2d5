using Dike.Benchmarks.Figures;
using static Dike.Benchmarks.Compare.Tables;

namespace Dike.Benchmarks.Banking;

/// <summary>The results as Markdown: throughput and ratios to the last system, then the details of each system.</summary>
internal static class BankTables
{
    public static string Of(List<BankRow> rows)
    {
        string[] systems = [.. rows[0].Systems.Keys];
        IEnumerable<string> ratio = systems[..^1].Select(system => $"{system} / {systems[^1]}");
        List<string> lines = [.. Header(["Calls/s", "Accounts", .. systems, .. ratio]), .. rows.Select(ThroughputOf), ""];
        foreach (string system in systems)
        {
            List<(string Title, Func<RunSet, string> Cell)> columns = ColumnsOf(system, hasOthers: systems.Length > 1);
            lines.AddRange(Header([system, .. columns.Select(column => column.Title)]));
            lines.AddRange(rows.Select(row => Line([row.Workload.Label, .. columns.Select(column => column.Cell(row.Systems[system]))])));
            lines.Add("");
        }

        return string.Join('\n', lines);
    }

    private static string ThroughputOf(BankRow row)
    {
        RunSet[] sets = [.. row.Systems.Values];
        IEnumerable<string> ratio = sets[..^1].Select(runs => WithRange(runs.RatioTo(sets[^1], "ops_s")));
        return Line([row.Workload.Label, Whole(row.Workload.Accounts), .. sets.Select(runs => WithRange(runs.FigureOf("ops_s"))), .. ratio]);
    }

    private static List<(string Title, Func<RunSet, string> Cell)> ColumnsOf(string system, bool hasOthers)
    {
        List<(string, Func<RunSet, string>)> columns =
        [
            ("p50, ms", runs => Number(runs.FigureOf("p50_us").Median / 1000)),
            ("p99, ms", runs => Number(runs.FigureOf("p99_us").Median / 1000)),
            ("Failed", runs => Whole(runs.FigureOf("errors").Runs.Sum())),
            ("Aborted", runs => Whole(runs.FigureOf("aborts").Runs.Sum())),
        ];
        if (DikeLayout.All.Any(layout => layout.Title == system))
        {
            columns.Add(("CPU, µs", runs => Number(runs.FigureOf("cpu_us_op").Median)));
            columns.Add(("Allocated, B", runs => Whole(runs.FigureOf("alloc_bytes_op").Median)));
            columns.Add(("Compiling, %", runs => Number(runs.FigureOf("jit_percent").Median)));
            foreach ((string title, string metric) in Counts)
            {
                columns.Add((title, runs => Number(runs.FigureOf(metric).Median)));
            }
        }

        if (hasOthers)
        {
            columns.Add(("Idle, %", runs => Number(runs.FigureOf("idle_percent").Median)));
        }

        return columns;
    }

    private static string Whole(double value) => FormattableString.Invariant($"{value:N0}");
}
