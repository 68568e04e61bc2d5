using System.Globalization;
using Dike.Cli;
using Dike.Testing.Measures;
using Spectre.Console;

namespace Dike.Testing.Tool;

/// <summary>The measures of <c>simulate --figures</c> for people: a table each, and whether the goals are met.</summary>
internal static class MeasureText
{
    private const double BytesPerKib = 1_024;

    public static void Write(Terminal terminal, Measured measured)
    {
        terminal.Results.Write(Rows(
            ["recovery from", "nodes", "runs", "p50, ms", "p100, ms", "p50, timeouts", "p100, timeouts", "new leaders"],
            measured.Recovery.Select(row => new[]
            {
                row.Disturbance, Text($"{row.Nodes}"), Text($"{row.Runs}"), Text($"{row.P50Ms:N0}"), Text($"{row.P100Ms:N0}"), Text($"{row.P50Timeouts:N2}"), Text($"{row.P100Timeouts:N2}"),
                Text($"{row.LeaderChanges}"),
            })));
        terminal.Results.Write(Rows(
            ["leader keeps its quorum", "graphs", "simulated hours", "commands", "leader changes", "per hour"],
            measured.Stability.Select(row => new[]
            {
                Text($"{row.Nodes} nodes"), Text($"{row.Graphs:N0}"), Text($"{row.Hours:N2}"), Text($"{row.Acknowledged:N0}"), Text($"{row.LeaderChanges}"), Text($"{row.LeaderChangesPerHour:N2}"),
            })));
        HeapMeasure heap = measured.Heap;
        terminal.Results.Write(Rows(
            ["heap", "simulated hours", "commands", "before, KiB", "after, KiB", "growth"],
            [["3 nodes", Text($"{heap.Hours:N1}"), Text($"{heap.Acknowledged:N0}"), Text($"{heap.BytesBefore / BytesPerKib:N0}"), Text($"{heap.BytesAfter / BytesPerKib:N0}"), Text($"{heap.GrowthPercent:N2} %")]]));
        terminal.Results.Write(Rows(
            ["idle groups on 3 nodes", "frames/s", "bytes/s", "records/s"],
            measured.Idle.Select(row => new[] { Text($"{row.Groups:N0}"), Text($"{row.FramesPerSecond:N1}"), Text($"{row.BytesPerSecond:N1}"), Text($"{row.RecordsPerSecond:N1}") })));
        terminal.Results.Write(Rows(
            ["two of 3 nodes meet again", "bytes/s before", "frames", "bytes", "records", "ms"],
            measured.Idle.Select(row => new[]
            {
                Text($"{row.Groups:N0} groups"), Text($"{row.Reconnect.BytesPerSecondApart:N0}"), Text($"{row.Reconnect.Frames:N0}"), Text($"{row.Reconnect.Bytes:N0}"),
                Text($"{row.Reconnect.Records:N0}"), Text($"{row.Reconnect.Ms:N0}"),
            })));
        string verdict = measured.IsMet ? "All goals are met" : "A goal is missed";
        terminal.Output.WriteLine(Text(
            $"{verdict}: recovery within {Measured.MaxRecoveryTimeouts} election timeouts, no change of a leader with a quorum, at most {Measured.MaxGrowthPercent} % growth, idle groups cost nothing, and at most {Measured.MaxReconnectBytesPerGroup} bytes and no record when nodes meet again."));
    }

    private static Table Rows(string[] columns, IEnumerable<string[]> rows)
    {
        var table = new Table();
        for (int column = 0; column < columns.Length; column++)
        {
            table.AddColumn(column == 0 ? new TableColumn(columns[column]) : new TableColumn(columns[column]).RightAligned());
        }

        foreach (string[] row in rows)
        {
            table.AddRow(row);
        }

        return table;
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
