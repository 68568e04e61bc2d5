using System.CommandLine;
using System.CommandLine.Parsing;
using Dike.Cli.Status;
using Dike.Inspection;
using Dike.Wire;

namespace Dike.Cli.Commands;

/// <summary><c>state</c>: prints a key's state and pending work through the <see cref="KeyReader"/>.</summary>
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
        Command = new Command("state", "Prints a key's state as JSON, and what it waits for.") { ring, key, most };
        Command.Connected(terminal, CallCommand.TimeoutSeconds, RunAsync, CallCommand.DevNodes);

        async Task<int> RunAsync(ParseResult parsed, IDikeClient client, CancellationToken token)
        {
            UnknownOptions.Refuse(parsed);
            var reader = new KeyReader(client.Admin, new RepairCommands([.. ConnectionOf(parsed, most)]), token);
            KeyReport report = await reader.ReadAsync(parsed.GetRequiredValue(ring), parsed.GetRequiredValue(key), parsed.GetValue(most));
            if (report.State is { } state)
            {
                await terminal.Output.WriteLineAsync(state.Json);
            }

            // Scripts parse standard output as the state alone.
            foreach (string line in KeyReportText.LinesOf(report))
            {
                await terminal.Error.WriteLineAsync(PlainText.Escape(line));
            }

            return report.State is null ? ExitCode.Failed : ExitCode.Done;
        }
    }

    public Command Command { get; }

    /// <summary>Repeats the connection's options, none of which takes a secret. Some repairs have no default for the nodes.</summary>
    private static IEnumerable<string> ConnectionOf(ParseResult parsed, Option own) => parsed.CommandResult.Children.OfType<OptionResult>()
        .Where(given => !given.Implicit && given.Option != own && given.Option.Name is not ("--node" or "--timeout"))
        .SelectMany(given => given.Tokens.Select(token => PortablePath(token.Value)).Prepend(given.Option.Name))
        .Concat(["--node", string.Join(',', parsed.GetRequiredValue<string[]>("--node"))]);

    // A backslash would get a form of quotes that the shells of Windows lack.
    private static string PortablePath(string value) => value.Replace(Path.DirectorySeparatorChar, '/');
}
