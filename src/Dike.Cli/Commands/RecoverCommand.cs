using System.CommandLine;
using Dike.Cli.Recovery;

namespace Dike.Cli.Commands;

/// <summary><c>recover</c>: has one node go on alone when a majority of the cluster is gone for good. This file is its options and help; the work is <see cref="RecoverJob"/>.</summary>
internal sealed class RecoverCommand : ICliVerb
{
    private const int DefaultRows = 100;

    /// <summary>The verb.</summary>
    /// <param name="terminal">The streams.</param>
    public RecoverCommand(Terminal terminal)
    {
        var directory = new Argument<string>("DIR") { Description = "The data directory of the surviving node (Dike:Node:DataDirectory)." };
        var isUnsafe = new Option<bool>("--unsafe") { Description = "Required. Confirms that what only the other nodes had is lost." };
        var apply = new Option<bool>("--apply") { Description = "Changes the directory. Without it, only the plan and its losses are shown." };
        var beginsAnew = new Option<bool>("--empty-lost")
        {
            Description = "Restarts the partitions that this node lacks as empty ones. Otherwise they stay closed permanently.",
        };
        var rows = new Option<int>("--rows") { HelpName = "COUNT", Description = "How many rows a table has at most, the last ones.", DefaultValueFactory = _ => DefaultRows };
        var json = new Option<bool>("--json") { Description = "Writes everything as one JSON document." };
        OptionNumbers.Require(rows, 1, int.MaxValue);
        Command = new Command(
            "recover",
            "Rebuilds a cluster from one stopped node, after a majority is permanently lost. Can lose data.")
        {
            directory, isUnsafe, apply, beginsAnew, rows, json,
        };
        Command.SetAction((parsed, _) =>
        {
            if (!parsed.GetValue(isUnsafe))
            {
                throw new UsageException("recover loses what only the other nodes had, answered commands included. If they are gone for good, say --unsafe.");
            }

            var options = new RecoverOptions
            {
                Directory = parsed.GetRequiredValue(directory),
                IsApplied = parsed.GetValue(apply),
                BeginsLostAnew = parsed.GetValue(beginsAnew),
                Rows = parsed.GetValue(rows),
                Json = parsed.GetValue(json),
            };
            return new RecoverJob(terminal, options).RunAsync();
        });
    }

    public Command Command { get; }
}
