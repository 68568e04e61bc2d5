using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dike.Client;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Cli.Calls;

/// <summary>A watch or a feed as lines of JSON. Each value is read in the layout of the node that sent it, which a deploy may change.</summary>
internal sealed class LiveLines(PublishedMachine machine)
{
    private static readonly JsonSerializerOptions OneLine = new(ReportJson.Readable.Options) { WriteIndented = false, MaxDepth = WireType.MaxDepth };

    private readonly Dictionary<(string Schema, string Method), Layout> _layouts = [];

    public async IAsyncEnumerable<string> WatchAsync(
        string key, ContractLine query, byte[] arguments, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        KeyChannel channel = machine.Open(key);
        KeyedRequest request = channel.RequestOf(PublishedMachine.ContractOf(query), arguments) with { WantsLayout = true };
        string? last = null;
        await foreach (JsonNode? value in LongPoll.WatchAsync(channel.Shell, request, answer => Payloads.Decode(answer, Read), cancellationToken))
        {
            // A deploy can change the bytes and leave the JSON as it was.
            string line = new JsonObject { ["ring"] = request.Ring, ["key"] = key, ["query"] = query.Name, ["value"] = value }.ToJsonString(OneLine);
            if (line != last)
            {
                yield return last = line;
            }
        }

        JsonNode? Read(ref WireReader reader) => JsonRenderer.Render(LayoutOf(reader.String(int.MaxValue), query.Name), reader.Bytes(int.MaxValue));
    }

    public async IAsyncEnumerable<string> ReadEventsAsync(
        string? key, string? cursor, bool startsNow, bool follows, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        KeyChannel channel = machine.HasEvents
            ? machine.Open(key ?? "*")
            : throw new UsageException($"{machine.Sheet.Machine} has no events in this node's build. A machine declares them with [Publishes<T>].");
        var feed = new FeedReader(channel.Shell, channel.RequestOf(FeedReader.Method, default), isForKey: key is not null);
        await foreach (FeedPage page in feed.ReadAsync(startsNow ? await feed.GetCursorAsync(cancellationToken) : cursor, follows, cancellationToken))
        {
            var types = page.Page.Layouts.ToDictionary(type => type.Tag, type => (type.Method, Layout: LayoutOf(type.Schema, type.Method)));
            foreach (StoredEvent one in page.Page.Events)
            {
                yield return new JsonObject
                {
                    ["ring"] = feed.Ring,
                    ["key"] = one.Key,
                    ["type"] = types[one.Type].Method[EventContract.Prefix.Length..],
                    ["time"] = new DateTime(one.Time, DateTimeKind.Utc).ToString("O"),
                    ["id"] = one.Id.ToString(),

                    // Many readers of JSON round numbers above 2^53.
                    ["sequence"] = one.Sequence.ToString(CultureInfo.InvariantCulture),
                    ["cursor"] = page.CursorAfter(one.Sequence),
                    ["data"] = JsonRenderer.Render(types[one.Type].Layout, one.Data.Span),
                }.ToJsonString(OneLine);
            }
        }
    }

    private Layout LayoutOf(string text, string method)
    {
        if (!_layouts.TryGetValue((text, method), out Layout? layout))
        {
            var schema = MachineSchema.Parse(text, machine.Sheet.Machine);
            _layouts[(text, method)] = layout = schema.Sheet.Find(LineKind.Command, method) switch
            {
                { Kind: LineKind.Query } query => new LayoutReader(schema, schema).Result(query),
                { Parameters.Count: 1 } type => new LayoutReader(schema, schema).Arguments(type).Members[0].Layout,
                _ => new Layout(LayoutForm.Opaque, method, ""),
            };
        }

        return layout;
    }
}
