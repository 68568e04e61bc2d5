using System.CommandLine;
using Dike.Cli.Slots;

namespace Dike.Cli.Commands;

/// <summary>A verb that gives a running cluster an order about one slot: what <c>skip</c>, <c>retry</c> and <c>go-on</c> have in common.</summary>
internal static class SlotVerb
{
    private const int DefaultSeconds = 30;

    /// <param name="terminal">The streams.</param>
    /// <param name="name">Its name.</param>
    /// <param name="description">Its help.</param>
    /// <param name="order">What it orders.</param>
    /// <param name="slot">Its argument for the slot.</param>
    /// <param name="danger">What it loses, if it loses anything: then <c>--unsafe</c> must be said.</param>
    public static Command Make(Terminal terminal, string name, string description, SlotOrderKind order, Argument<long?> slot, string? danger = null)
    {
        Option<string[]> nodes = ConnectionOptions.Nodes();
        var group = new Argument<int>("GROUP") { Description = "The group's number, as the node's log names it; 0 is the directory." };
        Option<TimeSpan> timeout = ConnectionOptions.Timeout(DefaultSeconds);
        var json = new Option<bool>("--json") { Description = "Writes the result as a JSON document." };
        var isUnsafe = new Option<bool>("--unsafe") { Description = $"Required. Confirms that {danger}" };
        Require(group, 0);
        Require(slot, danger is null ? 1 : 0);
        var command = new Command(name, description)
        {
            nodes, group, slot, timeout, json,
        };
        if (danger is not null)
        {
            command.Options.Add(isUnsafe);
        }

        ConnectionOptions.AddTls(command);
        command.SetAction((parsed, cancellationToken) =>
        {
            if (danger is not null && !parsed.GetValue(isUnsafe))
            {
                throw new UsageException($"{name}: {danger} If that is what you want, say --unsafe.");
            }

            var options = new SlotOptions
            {
                Nodes = parsed.GetRequiredValue(nodes),
                Group = parsed.GetRequiredValue(group),
                Slot = parsed.GetValue(slot),
                Order = order,
                Client = ConnectionOptions.ClientOptions(parsed, parsed.GetValue(timeout)),
                Json = parsed.GetValue(json),
            };
            return new SlotJob(terminal, options).RunAsync(cancellationToken);
        });
        return command;
    }

    private static void Require(Argument argument, long min) => argument.Validators.Add(result =>
    {
        if (result.Tokens.Count == 1 && !(OptionNumbers.TryRead(result.Tokens[0].Value, out long value) && value >= min))
        {
            result.AddError($"{argument.Name} {result.Tokens[0].Value}: expected a whole number from {min}.");
        }
    });
}
