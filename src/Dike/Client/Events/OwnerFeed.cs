using System.Runtime.CompilerServices;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Reads the events of a key between two of its deletions, because the key may have another owner before and after those.</summary>
internal sealed class OwnerFeed(KeyChannel channel, EventDecoder decoder)
{
    private readonly FeedReader _reader = new(channel.Shell, channel.RequestOf(FeedReader.Method, default), isForKey: true) { WithDeletions = true };

    /// <summary>The cursor after the key's last deletion, if that is later than the given one. Otherwise the given one.</summary>
    /// <param name="cursor">Null or empty for the oldest events.</param>
    /// <param name="token">Ends the reading.</param>
    /// <exception cref="DikeCursorException">The cursor is invalid, or events from before a deletion follow it.</exception>
    public async Task<string?> FindStartAsync(string? cursor, CancellationToken token)
    {
        string? start = cursor;
        bool hasEvents = false;
        await foreach (FeedPage page in _reader.ReadAsync(cursor, follows: false, token).ConfigureAwait(false))
        {
            foreach (StoredEvent one in page.Page.Events)
            {
                if (!one.IsDeletion)
                {
                    hasEvents = true;
                    continue;
                }

                if (hasEvents && !string.IsNullOrEmpty(cursor))
                {
                    throw new DikeCursorException(
                        DikeCursorProblem.Replaced, "The cursor is from before the key was deleted. Start again without a cursor.");
                }

                start = page.CursorAfter(one.Sequence);
            }
        }

        return start;
    }

    /// <summary>Waits for new events, and ends at the key's next deletion. The last batch has the cursor after that.</summary>
    public async IAsyncEnumerable<DikeEventBatch> ReadBatchesAsync(string? start, [EnumeratorCancellation] CancellationToken token)
    {
        await foreach (FeedPage page in _reader.ReadAsync(start, follows: true, token).ConfigureAwait(false))
        {
            EventPage own = page.Page with { Events = [.. page.Page.Events.TakeWhile(one => !one.IsDeletion)] };
            bool isDeleted = own.Events.Length < page.Page.Events.Length;
            long through = isDeleted ? page.Page.Events[own.Events.Length].Sequence : own.Through;
            if (through != own.Start.Sequence)
            {
                yield return new DikeEventBatch([.. decoder.Decode(page with { Page = own }, _reader.Ring)], page.CursorAfter(through));
            }

            if (isDeleted)
            {
                yield break;
            }
        }
    }
}
