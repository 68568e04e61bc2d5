using System.CommandLine;
using Dike.Inspection;
using Dike.Wire;

namespace Dike.Cli.Commands;

/// <summary><c>state</c>: prints a key's state through the <see cref="Inspector"/>.</summary>
internal sealed class StateCommand : ICliVerb
{
    public StateCommand(Terminal terminal)
    {
        var ring = new Argument<string>("RING") { Description = "The ring, which by default has its machine's name." };
        var key = new Argument<string>("KEY") { Description = "The key." };
        var most = new Option<int>("--max-kib")
        {
            HelpName = "N",
            Description = "Cuts the state off after so many KiB of its stored form.",
            DefaultValueFactory = _ => Inspector.DefaultKibibytes,
        };
        OptionNumbers.Require(most, 1, Scan.MostKeys);
        Command = new Command("state", "Prints a key's state as JSON.") { ring, key, most };
        Command.Connected(terminal, CallCommand.TimeoutSeconds, RunAsync, CallCommand.DevNodes);

        async Task<int> RunAsync(ParseResult parsed, IDikeClient client, CancellationToken token)
        {
            UnknownOptions.Refuse(parsed);
            string name = parsed.GetRequiredValue(key);
            if (await new Inspector(client.Admin, token).ReadStateAsync(parsed.GetRequiredValue(ring), name, parsed.GetValue(most)) is not { } state)
            {
                await terminal.Error.WriteLineAsync($"The key '{PlainText.Escape(name)}' has no state. 'dike keys' lists those that have one.");
                return ExitCode.Failed;
            }

            await terminal.Output.WriteLineAsync(state.Json);
            if (state.ShownBytes < state.Bytes)
            {
                await terminal.Error.WriteLineAsync(
                    $"Cut off after {state.ShownBytes} of {state.Bytes} bytes. --max-kib shows up to {Scan.MostKeys} KiB; for more, write a query.");
            }

            return ExitCode.Done;
        }
    }

    public Command Command { get; }
}
