using System.CommandLine;
using System.Text.Json.Nodes;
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
            string name = parsed.GetRequiredValue(ring);
            DikeOffsetPage<(string Text, long? Count)>? found = await lookup.ReadAsync(parsed, inspector, name, range);
            (List<string> keys, bool hasMore) = found is null
                ? await inspector.ListKeysAsync(name, range)
                : (found.Items.Select(item => item.Text).ToList(), found.NextCursor is not null);
            if (parsed.GetValue(json))
            {
                JsonObject page = JsonOf(keys, hasMore, found, lookup.IsDistinct(parsed));
                await terminal.Output.WriteLineAsync(page.ToJsonString(ReportJson.Readable.Options));
                return ExitCode.Done;
            }

            await WriteLinesAsync(terminal, keys, hasMore, found);
            return ExitCode.Done;
        }
    }

    public Command Command { get; }

    private static JsonObject JsonOf(List<string> keys, bool hasMore, DikeOffsetPage<(string Text, long? Count)>? found, bool isDistinct)
    {
        JsonNode?[] items = isDistinct
            ? [.. found!.Items.Select(one => new JsonObject { ["value"] = one.Text, ["count"] = one.Count })]
            : [.. keys.Select(key => JsonValue.Create(key))];
        var page = new JsonObject { [isDistinct ? "values" : "keys"] = new JsonArray(items), ["hasMore"] = hasMore };
        if (found is not null)
        {
            page["nextCursor"] = found.NextCursor;
        }

        if (found?.TotalCount is { } total)
        {
            page["totalCount"] = total;
        }

        return page;
    }

    private static async Task WriteLinesAsync(Terminal terminal, List<string> keys, bool hasMore, DikeOffsetPage<(string Text, long? Count)>? found)
    {
        foreach ((int place, string key) in keys.Index())
        {
            await terminal.Output.WriteLineAsync(PlainText.Escape(key) + (found?.Items[place].Count is { } count ? $"\t{count}" : ""));
        }

        if (found?.TotalCount is { } total)
        {
            await terminal.Error.WriteLineAsync($"Matches: {total}");
        }

        if (hasMore || keys.Count == 0)
        {
            string next = found is null ? "pass the last one to --after." : $"add --cursor {found.NextCursor}";
            await terminal.Error.WriteLineAsync(hasMore ? $"More keys follow. Raise --limit, or {next}" : "No keys.");
        }
    }
}
