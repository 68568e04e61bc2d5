using System.Globalization;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dike.AspNetCore.Errors;
using Dike.AspNetCore.Streams;
using Dike.Client;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Dike;

/// <summary>
/// Sends watches and events to a browser as one stream of server-sent events, in the app's JSON. It passes through proxies, resumes by
/// <c>Last-Event-ID</c>, and ends when the caller leaves, its sign-in expires, the route's policy no longer admits it, or the app stops.
/// </summary>
public sealed class DikeStreamResult : IResult
{
    private const string LastId = "Last-Event-ID";

    private readonly List<Func<HttpContext, IAsyncEnumerable<StreamFrame>>> _sources = [];
    private bool _hasFeed;

    /// <summary>The key as the caller knows it, where a route builds the real one.</summary>
    internal string? ShownKey { get; init; }

    /// <summary>Adds a watch. Each value, also null or a string, is one event with JSON as its data.</summary>
    /// <typeparam name="T">The query's result.</typeparam>
    /// <param name="watch">What a generated <c>Watch</c> method returned. It needs no cancellation token.</param>
    /// <param name="name">The events' name, or null for <c>message</c>.</param>
    /// <returns>This result.</returns>
    public DikeStreamResult Watch<T>(IAsyncEnumerable<T> watch, string? name = null) =>
        Watch(watch, name, static (value, http) => Serialize(value, typeof(T), http));

    /// <summary>
    /// Adds a key's events, each with <c>type</c>, <c>key</c>, <c>id</c>, <c>sequence</c>, <c>time</c> and <c>data</c>. It sends none from
    /// before the key's last deletion, and ends the stream at its next.
    /// </summary>
    /// <typeparam name="TClient">The machine's generated interface.</typeparam>
    /// <param name="feed">The feed of a key. The cursor of a whole ring can outgrow a header.</param>
    /// <param name="cursor">Where a caller without <c>Last-Event-ID</c> starts, or null for the oldest event since that deletion.</param>
    /// <param name="name">The events' name, or null for <c>message</c>.</param>
    /// <returns>This result.</returns>
    /// <exception cref="InvalidOperationException">The stream has a feed already.</exception>
    public DikeStreamResult Events<TClient>(IDikeEventFeed<TClient> feed, string? cursor = null, string? name = null) =>
        Events(feed, cursor, name, static (one, http) => Serialize(one.Data, one.Data!.GetType(), http));

    /// <inheritdoc/>
    public Task ExecuteAsync(HttpContext httpContext)
    {
        ArgumentNullException.ThrowIfNull(httpContext);
        return new StreamPump(httpContext).RunAsync(_sources.ConvertAll(open => open(httpContext)));
    }

    internal DikeStreamResult Watch<T>(IAsyncEnumerable<T> watch, string? name, Func<T, HttpContext, JsonNode?> render)
    {
        ArgumentNullException.ThrowIfNull(watch);
        return Add(name, http => watch.Select((value, index) =>
        {
            // A stream has one last id, so only a lone watch can tell that the caller has its value.
            ReadOnlyMemory<byte> json = JsonLine.Of(render(value, http));
            string? id = _sources.Count == 1 ? Convert.ToHexStringLower(XxHash128.Hash(json.Span)) : null;
            return new StreamFrame(name, id, index == 0 && id is not null && http.Request.Headers[LastId] == id ? default : json);
        }));
    }

    internal DikeStreamResult Events<TClient>(
        IDikeEventFeed<TClient> feed, string? cursor, string? name, Func<DikeEvent, HttpContext, JsonNode?> render)
    {
        ArgumentNullException.ThrowIfNull(feed);
        if (_hasFeed)
        {
            throw new InvalidOperationException("A stream has one Last-Event-ID, so it can resume only one feed. Give the other its own route.");
        }

        _hasFeed = true;
        return Add(name, http => FollowAsync(http));

        async IAsyncEnumerable<StreamFrame> FollowAsync(HttpContext http, [EnumeratorCancellation] CancellationToken token = default)
        {
            string last = http.Request.Headers[LastId].ToString();
            string? start = last.Length > 0 ? last : cursor;
            OwnerFeed? owned = (feed as IOwnedEvents)?.OfOwner;
            try
            {
                // A quiet feed yields nothing, and a bad cursor must fail while it can still get a status.
                if (owned is null)
                {
                    await feed.ReadHistoryAsync(start, token).AnyAsync(token).ConfigureAwait(false);
                }
                else
                {
                    start = await owned.FindStartAsync(start, token).ConfigureAwait(false);
                }
            }
            catch (DikeCursorException error) when (error.Problem == DikeCursorProblem.Invalid)
            {
                throw new InvalidRequestException(last.Length > 0 ? LastId : nameof(cursor), "The cursor is damaged, or belongs to another key.");
            }

            yield return default;
            IAsyncEnumerable<DikeEventBatch> batches = owned?.ReadBatchesAsync(start, token) ?? feed.ReadBatchesAsync(start, token);
            await foreach (DikeEventBatch batch in batches.ConfigureAwait(false))
            {
                foreach (DikeEvent one in batch.Events)
                {
                    yield return new StreamFrame(name, one.Cursor, JsonLine.Of(Envelope(one, one.Data is null ? null : render(one, http))));
                }

                // The cursor also moves without events, and the last event's would expire.
                yield return new StreamFrame(null, batch.Cursor, default);
            }

            if (owned is not null)
            {
                yield return new StreamFrame(null, null, default) { IsLast = true };
            }
        }
    }

    private JsonObject Envelope(DikeEvent one, JsonNode? data) => new()
    {
        ["type"] = one.Type,
        ["key"] = ShownKey ?? one.Key,
        ["id"] = one.Id,
        ["sequence"] = one.Sequence.ToString(CultureInfo.InvariantCulture),
        ["time"] = one.Time,
        ["data"] = data,
    };

    private static JsonNode? Serialize(object? value, Type type, HttpContext http) => JsonSerializer.SerializeToNode(
        value, http.RequestServices.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions.GetTypeInfo(type));

    private DikeStreamResult Add(string? name, Func<HttpContext, IAsyncEnumerable<StreamFrame>> source)
    {
        if (name is StreamPump.Problem or "error" or "open" || name.AsSpan().ContainsAny('\r', '\n'))
        {
            throw new ArgumentException("The name of an event must be one line, and not 'problem', 'error' or 'open'.", nameof(name));
        }

        _sources.Add(source);
        return this;
    }
}
