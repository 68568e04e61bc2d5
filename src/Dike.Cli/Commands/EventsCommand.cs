using System.CommandLine;
using Dike.Cli.Calls;

namespace Dike.Cli.Commands;

/// <summary><c>events</c>: its arguments and help. The work is <see cref="LiveLines"/>.</summary>
internal sealed class EventsCommand : ICliVerb
{
    public EventsCommand(Terminal terminal)
    {
        var key = new Argument<string?>("KEY") { Description = "The key. Omit it for all keys.", Arity = ArgumentArity.ZeroOrOne };
        var cursor = new Option<string>("--cursor") { HelpName = "CURSOR", Description = "Continues after the line that had this cursor." };
        var now = new Option<bool>("--from-now") { Description = "Leaves out the events that exist already." };
        var ends = new Option<bool>("--no-follow") { Description = "Ends after the events that exist already." };
        Command = new Command("events", "Prints the retained events, and then new ones, as lines of JSON.") { key, cursor, now, ends };
        Command.Validators.Add(result =>
        {
            if (result.GetValue(now) && (result.GetResult(cursor) is not null || result.GetValue(ends)))
            {
                result.AddError("--from-now excludes --cursor and --no-follow.");
            }
        });
        Command.Printing(terminal, (parsed, machine, token) => new LiveLines(machine)
            .ReadEventsAsync(parsed.GetValue(key), parsed.GetValue(cursor), parsed.GetValue(now), follows: !parsed.GetValue(ends), token));
    }

    public Command Command { get; }
}
