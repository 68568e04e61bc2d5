using System.CommandLine;
using Dike.Cli.Log;

namespace Dike.Cli.Commands;

/// <summary><c>log inspect</c> and <c>log verify</c>: look at a node's data directory and change nothing. This file is their options and help; the work is <see cref="LogJob"/>.</summary>
internal sealed class LogCommand : ICliVerb
{
    private const int DefaultRows = 100;

    /// <summary>The verb.</summary>
    /// <param name="terminal">The streams.</param>
    public LogCommand(Terminal terminal) =>
        Command = new Command("log", "Looks at a node's data directory. Only reads, so it works on copies and read-only mounts, too.") { Inspect(terminal), Verify(terminal) };

    public Command Command { get; }

    private static Argument<string> NewDirectory() => new("DIR") { Description = "The data directory of a node (Dike:Node:DataDirectory), or a copy of it." };

    private static Option<bool> NewJson() => new("--json") { Description = "Writes everything as one JSON document." };

    private static Command Inspect(Terminal terminal)
    {
        Argument<string> directory = NewDirectory();
        var group = new Option<int?>("--group") { HelpName = "N", Description = "Lists the records of this group, too." };
        var segment = new Option<long?>("--segment") { HelpName = "N", Description = "Lists the batches of this segment, too; with --group, only the records in it." };
        var rows = new Option<int>("--rows") { HelpName = "COUNT", Description = "How many rows a table has at most, the last ones.", DefaultValueFactory = _ => DefaultRows };
        Option<bool> json = NewJson();
        OptionNumbers.Require(group, 0, int.MaxValue);
        OptionNumbers.Require(segment, 1, long.MaxValue);
        OptionNumbers.Require(rows, 1, int.MaxValue);
        var command = new Command(
            "inspect",
            "Lists the directory's node, documents, segments, groups and snapshots. The node may be running.")
        {
            directory, group, segment, rows, json,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var options = new LogOptions
            {
                Directory = parsed.GetRequiredValue(directory),
                Group = parsed.GetValue(group),
                Segment = parsed.GetValue(segment),
                Rows = parsed.GetValue(rows),
                Json = parsed.GetValue(json),
            };
            return new LogJob(terminal, options).RunAsync(cancellationToken);
        });
        return command;
    }

    private static Command Verify(Terminal terminal)
    {
        Argument<string> directory = NewDirectory();
        Option<bool> json = NewJson();
        var command = new Command(
            "verify",
            "Verifies all checksums, and reports whether the node would start. The node must be stopped, and cannot start meanwhile.")
        {
            directory, json,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var options = new LogOptions { Directory = parsed.GetRequiredValue(directory), IsVerdict = true, Json = parsed.GetValue(json) };
            return new LogJob(terminal, options).RunAsync(cancellationToken);
        });
        return command;
    }
}
