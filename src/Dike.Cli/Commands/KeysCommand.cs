using System.CommandLine;
using System.Text.Json.Nodes;
using Dike.Cli.Simulation;
using Dike.Client;
using Dike.Inspection;

namespace Dike.Cli.Commands;

/// <summary><c>keys</c>: lists a ring's keys through the <see cref="Inspector"/>.</summary>
internal sealed class KeysCommand : ICliVerb
{
    public KeysCommand(Terminal terminal)
    {
        var ring = new Argument<string>("RING") { Description = "The ring, which by default has its machine's name." };
        var prefix = new Option<string>("--prefix") { HelpName = "TEXT", Description = "Only keys that begin with this." };
        var after = new Option<string>("--after") { HelpName = "KEY", Description = "Continues after this key." };
        var limit = new Option<int>("--limit") { HelpName = "N", Description = "The most keys to list.", DefaultValueFactory = _ => 100 };
        var json = new Option<bool>("--json") { Description = "Writes JSON." };
        OptionNumbers.Require(limit, 1, 1_000_000);
        Command = new Command("keys", "Lists the keys that have a state, in order.") { ring, prefix, after, limit, json };
        var lookup = new LookupOptions();
        Array.ForEach(lookup.All, Command.Add);
        Command.Connected(terminal, CallCommand.TimeoutSeconds, RunAsync, CallCommand.DevNodes);

        async Task<int> RunAsync(ParseResult parsed, IDikeClient client, CancellationToken token)
        {
            UnknownOptions.Refuse(parsed);
            var range = new KeyRange(parsed.GetValue(prefix) ?? "", parsed.GetValue(after) ?? "", parsed.GetValue(limit));
            var inspector = new Inspector(client.Admin, token);
            DikeKeyPage<string>? found = await lookup.ReadAsync(parsed, inspector, parsed.GetRequiredValue(ring), range);
            (List<string> keys, bool hasMore) = found is null
                ? await inspector.ListKeysAsync(parsed.GetRequiredValue(ring), range)
                : (found.Items.ToList(), found.NextCursor is not null);
            if (parsed.GetValue(json))
            {
                var page = new JsonObject { ["keys"] = new JsonArray([.. keys.Select(key => JsonValue.Create(key))]), ["hasMore"] = hasMore };
                if (found is not null)
                {
                    page["nextCursor"] = found.NextCursor;
                }

                await terminal.Output.WriteLineAsync(page.ToJsonString(ReportJson.Readable.Options));
                return ExitCode.Done;
            }

            keys.ForEach(key => terminal.Output.WriteLine(PlainText.Escape(key)));
            if (hasMore || keys.Count == 0)
            {
                string next = found is null ? "pass the last one to --after." : $"add --cursor {found.NextCursor}";
                await terminal.Error.WriteLineAsync(hasMore ? $"More keys follow. Raise --limit, or {next}" : "No keys.");
            }

            return ExitCode.Done;
        }
    }

    public Command Command { get; }
}
