using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Dike.Wire;

namespace Dike.Client;

/// <summary>A page of one partition, and the feed's cursor after any of its sequences.</summary>
internal sealed record FeedPage(EventPage Page, Func<long, string> CursorAfter);

/// <summary>Reads the undecoded events of a key or a ring. It holds at most one page of each partition, so a slow reader queues no more.</summary>
/// <param name="shell">The client.</param>
/// <param name="request">A call of <see cref="Method"/> with the feed's ring, machine, key and timeout.</param>
/// <param name="isForKey">False if the key does not count.</param>
internal sealed class FeedReader(ClientShell shell, KeyedRequest request, bool isForKey)
{
    public static MethodContract Method { get; } = new(0, "Events", IsQuery: true, Consistency.Linearizable, "");

    public FeedCursor Cursors { get; } = new(request.Ring, isForKey ? request.Key : null);

    public string Ring => request.Ring;

    /// <summary>Whether the pages of a key also have its deletions.</summary>
    public bool WithDeletions { get; init; }

    public async Task<string> GetCursorAsync(CancellationToken cancellationToken)
    {
        using WatchLimit.Lease lease = shell.Watches.Take();
        (_, EventPage[] ends) = await StartAsync([], FeedOrigin.End, cancellationToken).ConfigureAwait(false);
        return Cursors.Of([.. ends.Select(page => page.End)]);
    }

    /// <param name="cursor">Null or empty for the oldest events.</param>
    /// <param name="follows">Whether it waits for new events. Otherwise it ends with those that exist at its start.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    public async IAsyncEnumerable<FeedPage> ReadAsync(string? cursor, bool follows, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using WatchLimit.Lease lease = shell.Watches.Take();
        for (ImmutableArray<FeedPosition> positions = string.IsNullOrEmpty(cursor) ? [] : Cursors.Parse(cursor); ;)
        {
            (RingRoute? ring, EventPage[] firsts) = await StartAsync(positions, FeedOrigin.Oldest, cancellationToken).ConfigureAwait(false);
            List<(int Partition, long Last, Task<EventPage> Next)> open =
                [.. firsts.Select((first, partition) => (partition, follows ? long.MaxValue : first.Last, Task.FromResult(first)))];
            positions = [.. firsts.Select(first => first.Start)];
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            try
            {
                while (open.Count > 0)
                {
                    // A partition that was served goes to the end, so that a busy one starves no other.
                    Task<EventPage> ready = await Task.WhenAny(open.Select(one => one.Next)).ConfigureAwait(false);
                    if (ready.Exception?.InnerException is DikeException { IsOfOldLayout: true })
                    {
                        break;
                    }

                    int index = open.FindIndex(one => one.Next == ready);
                    (int partition, long last, _) = open[index];
                    EventPage page = await ready.ConfigureAwait(false);
                    open.RemoveAt(index);
                    ImmutableArray<FeedPosition> before = positions;
                    yield return new FeedPage(page, sequence => Cursors.Of(before.SetItem(partition, page.Start with { Sequence = sequence })));
                    positions = positions.SetItem(partition, page.End);
                    if (page.Through < last)
                    {
                        open.Add((partition, last, AskAsync(ring, partition, EventRange.From(page.End), follows, stop.Token)));
                    }
                }
            }
            finally
            {
                await EndAsync(stop, open.Select(one => (Task)one.Next)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (open.Count == 0)
            {
                yield break;
            }
        }
    }

    private static Task EndAsync(CancellationTokenSource stop, IEnumerable<Task> calls)
    {
#pragma warning disable CA1849 // CancelAsync would leave the thread of a virtual cluster.
        stop.Cancel();
#pragma warning restore CA1849
        return Task.WhenAll(calls);
    }

    /// <summary>Asks every partition before any event is given out, so that a bad cursor fails at once, and a new one names them all.</summary>
    /// <returns>The layout that the pages are of, which a key's feed does not need, and the first page of each partition.</returns>
    private async Task<(RingRoute? Ring, EventPage[] Pages)> StartAsync(
        ImmutableArray<FeedPosition> given, FeedOrigin origin, CancellationToken cancellationToken)
    {
        while (true)
        {
            RingRoute? ring = isForKey ? null : await RingChannel.RingAsync(shell, request, cancellationToken).ConfigureAwait(false);
            try
            {
                return (ring, await AskAllAsync(ring, given, origin, cancellationToken).ConfigureAwait(false));
            }
            catch (DikeException error) when (error.IsOfOldLayout)
            {
                // The next round asks the new partitions.
            }
        }
    }

    /// <summary>A position from before a split holds for each child of its partition, because they keep its epoch and its sequences.</summary>
    private async Task<EventPage[]> AskAllAsync(RingRoute? ring, ImmutableArray<FeedPosition> given, FeedOrigin origin, CancellationToken token)
    {
        int count = ring?.Partitions.Length ?? 1;
        if (given.IsEmpty || count % given.Length == 0)
        {
            return await Task.WhenAll(Enumerable.Range(0, count).Select(FirstAsync)).ConfigureAwait(false);
        }

        // The routes may be older than the cursor. A partition answers only if they are not.
        await AskAsync(ring, 0, new EventRange(FeedOrigin.End), waits: false, token).ConfigureAwait(false);
        throw Cursors.Refuse(DikeCursorProblem.Replaced);

        Task<EventPage> FirstAsync(int partition)
        {
            EventRange range = given.IsEmpty ? new EventRange(origin) : EventRange.From(given[partition / (count / given.Length)]);
            return AskAsync(ring, partition, range, waits: false, token);
        }
    }

    private async Task<EventPage> AskAsync(RingRoute? ring, int partition, EventRange range, bool waits, CancellationToken cancellationToken)
    {
        KeyedRequest call = request with
        {
            Arguments = Payloads.Encode((range with { WithDeletions = WithDeletions }).Write),
            Aim = isForKey
                ? new Aim(new Scan(ScanKind.KeyEvents), null, null)
                : new Aim(new Scan(ScanKind.PartitionEvents), partition, null) { Ring = ring },
            Consistency = Consistency.Linearizable,
        };
        string? seen = waits ? Poll.HashOf(Payloads.Encode(EventPage.EmptyAt(range.After).Write).Span) : null;
        CallResult answer = await LongPoll.NextAsync(shell, call, seen, cancellationToken).ConfigureAwait(false);
        EventPage page = Payloads.Decode(answer.Value, EventPage.Read);
        return range.Origin != FeedOrigin.Position || page.Start == range.After ? page : throw Cursors.Refuse(
            page.Start.Epoch == range.After.Epoch && page.Start.Sequence > range.After.Sequence
                ? DikeCursorProblem.Expired
                : DikeCursorProblem.Replaced);
    }
}
