using System.CommandLine;
using Dike.Cli.Calls;
using Dike.Compatibility;

namespace Dike.Cli.Commands;

/// <summary><c>watch</c>: its arguments and help. The work is <see cref="LiveLines"/>.</summary>
internal sealed class WatchCommand : ICliVerb
{
    public WatchCommand(Terminal terminal)
    {
        var key = new Argument<string>("KEY") { Description = "The key." };
        var name = new Argument<string>("QUERY") { Description = "The query." };
        var values = new Argument<string[]>("VALUE") { Description = "Plain text, or JSON for records and lists. In order, or as name=value." };
        Command = new Command("watch", "Prints a query's value, and then changed ones, as lines of JSON.") { key, name, values };
        var checks = new CheckOptions();
        checks.AddTo(Command);
        Command.Printing(terminal, (parsed, machine, token) =>
        {
            ContractLine query = machine.Find(parsed.GetRequiredValue(name), mustBeQuery: true);
            var writer = new CallArguments(machine.Schema, terminal.Error) { Waived = checks.Of(parsed) };
            byte[] arguments = writer.Encode(query, CallWords.Of(parsed, values));
            return new LiveLines(machine).WatchAsync(parsed.GetRequiredValue(key), query, arguments, token);
        });
    }

    public Command Command { get; }
}
