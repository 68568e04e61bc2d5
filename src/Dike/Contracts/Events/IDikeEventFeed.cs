namespace Dike;

/// <summary>
/// The events of one key, <c>dike.AccountEvents("alice")</c>, or of a ring, <c>dike.AccountEvents()</c>: in order for each key, and without gaps.
/// </summary>
/// <typeparam name="TClient">The machine's generated interface.</typeparam>
public interface IDikeEventFeed<out TClient>
{
    /// <summary>Reads events and waits for new ones, through failovers, moves and deploys.</summary>
    /// <param name="cursor">From this feed. Null or empty starts at the oldest retained events.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    /// <returns>The events after the cursor.</returns>
    /// <exception cref="DikeCursorException">The cursor is too old, damaged, of another feed, or from before a restore.</exception>
    IAsyncEnumerable<DikeEvent> ReadAsync(string? cursor = null, CancellationToken cancellationToken = default);

    /// <summary>Like <see cref="ReadAsync"/>, in batches. Store the cursor of an empty one too, so that that of a quiet key stays fresh.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    IAsyncEnumerable<DikeEventBatch> ReadBatchesAsync(string? cursor = null, CancellationToken cancellationToken = default);

    /// <summary>Reads the events that exist now, and ends.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    IAsyncEnumerable<DikeEvent> ReadHistoryAsync(string? cursor = null, CancellationToken cancellationToken = default);

    /// <summary>The cursor after the events that exist now. A value that is read afterwards reflects all events before it.</summary>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The cursor.</returns>
    Task<string> GetCursorAsync(CancellationToken cancellationToken = default);

    /// <summary>Reads a value together with its cursor: <c>StartFromAsync(account => account.BalanceAsync(token))</c>.</summary>
    /// <typeparam name="T">The value's type.</typeparam>
    /// <param name="query">Calls exactly one query.</param>
    /// <returns>Both, from one instant.</returns>
    /// <exception cref="InvalidOperationException">This is the feed of a ring, or <paramref name="query"/> calls something else.</exception>
    Task<DikeFeedStart<T>> StartFromAsync<T>(Func<TClient, Task<T>> query);
}
