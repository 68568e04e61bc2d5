using System.Runtime.CompilerServices;
using Dike.Wire;

namespace Dike.Client;

/// <inheritdoc/>
internal sealed class EventFeed<TClient>(KeyChannel channel, ClientContract<TClient> contract, bool isForKey)
    : IDikeEventFeed<TClient>, IOwnedEvents
    where TClient : class
{
    private readonly FeedReader _reader = new(channel.Shell, channel.RequestOf(FeedReader.Method, default), isForKey);
    private readonly EventDecoder _decoder = EventDecoder.Of(contract.Machine);

    public OwnerFeed? OfOwner => isForKey ? new(channel, _decoder) : null;

    public IAsyncEnumerable<DikeEvent> ReadAsync(string? cursor, CancellationToken cancellationToken) =>
        ReadEachAsync(cursor, follows: true, cancellationToken);

    public IAsyncEnumerable<DikeEvent> ReadHistoryAsync(string? cursor, CancellationToken cancellationToken) =>
        ReadEachAsync(cursor, follows: false, cancellationToken);

    public async IAsyncEnumerable<DikeEventBatch> ReadBatchesAsync(string? cursor, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (FeedPage page in _reader.ReadAsync(cursor, follows: true, cancellationToken).ConfigureAwait(false))
        {
            if (page.Page.End != page.Page.Start)
            {
                yield return new DikeEventBatch([.. _decoder.Decode(page, _reader.Ring)], page.CursorAfter(page.Page.Through));
            }
        }
    }

    public Task<string> GetCursorAsync(CancellationToken cancellationToken) => _reader.GetCursorAsync(cancellationToken);

    public async Task<DikeFeedStart<T>> StartFromAsync<T>(Func<TClient, Task<T>> query)
    {
        ArgumentNullException.ThrowIfNull(query);
        OneQuery one = isForKey ? new(channel) : throw new InvalidOperationException(
            "StartFromAsync needs the feed of a key. For a ring, call GetCursorAsync, and then read the values.");
        T value = await query(contract.Create(one)).ConfigureAwait(false);
        return one.Position is { } at ? new(value, _reader.Cursors.Of([at]), at.Sequence) : throw OneQuery.Misused();
    }

    private async IAsyncEnumerable<DikeEvent> ReadEachAsync(string? cursor, bool follows, [EnumeratorCancellation] CancellationToken token)
    {
        await foreach (FeedPage page in _reader.ReadAsync(cursor, follows, token).ConfigureAwait(false))
        {
            foreach (DikeEvent one in _decoder.Decode(page, _reader.Ring))
            {
                token.ThrowIfCancellationRequested();
                yield return one;
            }
        }
    }

    /// <summary>Sends one query, and keeps the position that comes with its value.</summary>
    private sealed class OneQuery(KeyChannel channel) : ICallChannel
    {
        private bool _isUsed;

        public FeedPosition? Position { get; private set; }

        public static InvalidOperationException Misused() =>
            new("The delegate of StartFromAsync must await exactly one query of the client that it gets. No other call of that client was sent.");

        public async Task<TResult> CallAsync<TArguments, TResult>(
            MethodContract method, TArguments arguments, Encode<TArguments> encode, Decode<TResult> decode, CancellationToken cancellationToken)
        {
            if (!method.IsQuery || Interlocked.Exchange(ref _isUsed, true))
            {
                throw Misused();
            }

            KeyedRequest request = channel.RequestOf(method, KeyChannel.EncodeArguments(method, arguments, encode)) with
            {
                Consistency = Consistency.Linearizable,
                Aim = new Aim(new Scan(ScanKind.ValueInFeed), null, null),
            };
            var answer = (CallResult)await channel.Shell.CallAsync(request, cancellationToken).ConfigureAwait(false);
            var reader = new WireReader(answer.Value.Span);
            Position = Payloads.Decode(reader.Bytes(int.MaxValue), FeedPosition.Read);
            return KeyChannel.DecodeValue(method, reader.Bytes(int.MaxValue), decode);
        }

        public Task CallAsync<TArguments>(MethodContract method, TArguments arguments, Encode<TArguments> encode, CancellationToken cancellationToken)
            => throw Misused();
    }
}
