using System.Globalization;
using Dike.Cli.Log;
using Dike.Node.Recovery;

namespace Dike.Cli.Recovery;

/// <summary>The report of a recovery for people: what goes on, what may be lost with the others, what comes next.</summary>
internal static class RecoverText
{
    public static void Write(Terminal terminal, RecoverOptions options, RecoveryReport report)
    {
        TextWriter output = terminal.Output;
        output.WriteLine(report.Directory);
        output.WriteLine($"  node         {report.Node}");
        output.WriteLine($"  cluster      {report.Cluster}, {report.ClusterId}");
        output.WriteLine($"  given up     {Join(report.Groups.SelectMany(group => group.GivenUp))}");
        var tables = new RowTables(terminal, options.Rows);
        tables.Write(
            "groups that go on with what this node has",
            report.Groups,
            ["group", "ring", "partition", "configuration", "ballot", "last slot", "known decided", "last command"],
            group =>
            [
                Text($"{group.Group}"), group.Ring, Text($"{group.Partition}"), Text($"{group.Configuration}"), group.Ballot, Text($"{group.Last:N0}"), Text($"{group.Decided:N0}"),
                group.Written?.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture),
            ]);
        output.WriteLine("What may be lost:");
        foreach (IGrouping<string, SurvivingGroup> same in report.Groups.GroupBy(group => group.MayBeLost))
        {
            output.WriteLine($"  {Count(same.Count())} ({Join(same.Select(group => Text($"{group.Group}")))}): {same.Key}");
        }

        if (report.IsNeeded)
        {
            output.WriteLine("  A transaction of which one partition has lost its part stays applied in the others.");
        }

        if (!report.Lost.IsEmpty)
        {
            string future = report.Lost[0].BeginsAnew ? "begin anew with nothing" : "stay closed for good; --empty-lost has them begin anew with nothing";
            tables.Write(Text($"groups are lost as a whole and {future}"), report.Lost, ["group", "ring", "partition", "were on"], lost => [Text($"{lost.Group}"), lost.Ring, Text($"{lost.Partition}"), Join(lost.Members)]);
        }

        output.WriteLine(Verdict(report));
    }

    private static string Verdict(RecoveryReport report) => report switch
    {
        { IsApplied: true } => $"Done: node '{report.Node}' goes on alone, as cluster {report.NextClusterId}. Start it, then start the others with empty data directories.",
        { IsNeeded: false } => "Nothing is to be done: no group here needs another node. Start it.",
        { NextClusterId: not null } => "Begun and interrupted: the node does not start like this. --apply goes on with it.",
        _ => "Nothing was changed. If the other nodes are gone for good and no other directory is newer, copy this one, then run the same with --apply.",
    };

    private static string Count(int groups) => groups == 1 ? "1 group" : Text($"{groups:N0} groups");

    /// <summary>Each of them once, the first ones by name.</summary>
    private static string Join(IEnumerable<string> names)
    {
        const int Most = 10;
        string[] all = [.. names.Distinct(StringComparer.Ordinal)];
        return all.Length == 0 ? "nobody" : string.Join(", ", all.Take(Most)) + (all.Length > Most ? ", …" : "");
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
