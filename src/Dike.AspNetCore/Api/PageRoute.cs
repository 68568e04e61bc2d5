using System.Globalization;
using System.Text.Json.Nodes;
using Dike.AspNetCore.Errors;
using Dike.AspNetCore.Streams;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Api;

/// <summary>A page of all keys or of an index, with or without a query's results.</summary>
internal sealed class PageRoute : ApiRoute
{
    public const string Cursor = "cursor";
    public const string Limit = "limit";
    public const string Prefix = "prefix";
    public const int DefaultLimit = 100;
    public const int MaxLimit = 1000;

    private readonly string[] _names;

    public PageRoute(ApiMachine machine, string? query, IndexFilter? index)
        : base(machine, HttpMethods.Get, index is null ? "" : "/" + index.Segment)
    {
        Query = query is null ? null : machine.Find(query)[0];
        Index = index;
        _names = [Limit, Cursor, .. index?.Names ?? [Prefix]];
        machine.Require(machine.Contract.Scope == StateScope.Key, "only a machine with a state for each key has pages");
        machine.Require(Query is null or { Contract.IsQuery: true, Result: not null }, $"a page needs a query with a result, and {query} is none");
        machine.RequireDistinct(_names.Concat(Query?.Parameters.Select(one => one.Name) ?? []), $"parameters of a page. Rename that of {query}");
    }

    public ApiMethod? Query { get; }

    public IndexFilter? Index { get; }

    protected override async Task AnswerAsync(HttpContext http)
    {
        HttpRequest request = http.Request;
        CancellationToken token = http.RequestAborted;
        byte[] arguments = UrlArguments.Read(request, Query, _names);
        int limit = LimitOf(UrlArguments.One(request, Limit));
        string? cursor = UrlArguments.One(request, Cursor);
        string prefix = Index is null ? UrlArguments.One(request, Prefix) ?? "" : "";
        ICallChannel channel = Machine.Channel("*");
        DikeIndexChannel? lookup = Index?.Read(request, channel);
        if (Query is null)
        {
            IAsyncEnumerable<string> keys = lookup?.KeysAsync(token) ?? channel.Ring.KeysAsync(prefix, token);
            await WriteAsync(http, keys.ToKeyPageAsync(limit, cursor, token), key => key).ConfigureAwait(false);
            return;
        }

        IAsyncEnumerable<(string, byte[])> values = lookup?.ReadKeysAsync(Query.Contract, arguments, ApiMethod.Encode, ApiMethod.Decode, token)
            ?? channel.Ring.ReadKeysAsync(Query.Contract, arguments, ApiMethod.Encode, ApiMethod.Decode, token);
        await WriteAsync(http, values.ToKeyPageAsync(limit, cursor, prefix, token), ItemOf).ConfigureAwait(false);

        JsonNode ItemOf(KeyValuePair<string, byte[]> item) => new JsonObject { ["key"] = item.Key, ["value"] = Query.Render(item.Value) };
    }

    private static int LimitOf(string? text) => text is null ? DefaultLimit
        : int.TryParse(text, CultureInfo.InvariantCulture, out int limit) && limit is >= 1 and <= MaxLimit ? limit
        : throw new InvalidRequestException(Limit, $"The limit must be a number from 1 to {MaxLimit}.");

    /// <summary>Renders one item at a time, because a tree of nodes takes many times the memory of its text.</summary>
    private static async Task WriteAsync<T>(HttpContext http, Task<DikeKeyPage<T>> reading, Func<T, JsonNode> render)
    {
        DikeKeyPage<T> page = await reading.ConfigureAwait(false);
        ReadOnlyMemory<byte> json = JsonLine.Write(writer =>
        {
            writer.WriteStartObject();
            writer.WriteStartArray("items");
            foreach (T item in page.Items)
            {
                render(item).WriteTo(writer);
            }

            writer.WriteEndArray();
            writer.WriteString("nextCursor", page.NextCursor);
            writer.WriteEndObject();
        });
        await WriteAsync(http, json).ConfigureAwait(false);
    }
}
