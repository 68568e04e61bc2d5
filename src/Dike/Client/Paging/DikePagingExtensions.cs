using Dike.Client;

namespace Dike;

/// <summary>Reads a scan page by page, in key order over the whole ring. A look-up keeps the order of its index.</summary>
/// <remarks>Any other sequence, such as a test double or a scan after <c>Where</c>, is read whole for each page.</remarks>
public static class DikePagingExtensions
{
    private const int MaxLimit = 10_000;

    /// <summary>Reads one page of keys. A key that exists throughout is on exactly one page.</summary>
    /// <param name="scan">What <see cref="IKeyListing.KeysAsync"/> returned.</param>
    /// <param name="limit">The size of the page: 1 to 10,000.</param>
    /// <param name="cursor">The previous page's <see cref="DikeKeyPage{T}.NextCursor"/>; null or empty for the first page.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The page.</returns>
    /// <exception cref="ArgumentException">The limit or the cursor is invalid.</exception>
    /// <exception cref="PartitionsFailedException">A partition could not be read. Try again with the same cursor.</exception>
    public static Task<DikeKeyPage<string>> ToKeyPageAsync(
        this IAsyncEnumerable<string> scan, int limit, string? cursor = null, CancellationToken cancellationToken = default) =>
        ReadAsync(scan, static key => key, (scan as KeyScan<string>)?.Prefix ?? "", cursor, limit, cancellationToken);

    /// <summary>Reads one page of a query's results. Keys for which it rejects are left out.</summary>
    /// <typeparam name="TResult">The query's result.</typeparam>
    /// <param name="scan">What a query over all keys returned.</param>
    /// <param name="limit">The size of the page: 1 to 10,000.</param>
    /// <param name="cursor">The previous page's <see cref="DikeKeyPage{T}.NextCursor"/>; null or empty for the first page.</param>
    /// <param name="prefix">What the keys begin with; empty for all, and for a look-up.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The page.</returns>
    /// <exception cref="ArgumentException">The limit, the cursor or the prefix is invalid.</exception>
    /// <exception cref="PartitionsFailedException">A partition could not be read, or the query threw.</exception>
    public static async Task<DikeKeyPage<KeyValuePair<string, TResult>>> ToKeyPageAsync<TResult>(
        this IAsyncEnumerable<(string Key, TResult Result)> scan,
        int limit,
        string? cursor = null,
        string prefix = "",
        CancellationToken cancellationToken = default)
    {
        DikeKeyPage<(string Key, TResult Result)> page =
            await ReadAsync(scan, static item => item.Key, prefix, cursor, limit, cancellationToken).ConfigureAwait(false);

        // Endpoints return pages, and JSON would write a tuple as an empty object.
        var pairs = new KeyValuePair<string, TResult>[page.Items.Count];
        for (int index = 0; index < pairs.Length; index++)
        {
            (string key, TResult result) = page.Items[index];
            pairs[index] = new(key, result);
        }

        return new(pairs, page.NextCursor);
    }

    private static Task<DikeKeyPage<T>> ReadAsync<T>(
        IAsyncEnumerable<T> scan, Func<T, string> keyOf, string prefix, string? cursor, int limit, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        if (limit is < 1 or > MaxLimit)
        {
            throw PageErrors.Mark(new ArgumentOutOfRangeException(nameof(limit), limit, $"The limit must be from 1 to {MaxLimit}."));
        }

        if (scan is IndexScan<T> lookup)
        {
            return prefix.Length == 0 ? lookup.ReadPageAsync(limit, cursor, token) : throw new ArgumentException(
                "A look-up takes no prefix. Store that part of the key, and make it the index's first member. Nothing was sent.", nameof(prefix));
        }

        return ReadAsync(scan, keyOf, RangeOf(prefix, cursor, limit), token);
    }

    /// <summary>One key more than the page tells whether it is the last.</summary>
    private static KeyRange RangeOf(string prefix, string? cursor, int limit) =>
        prefix.Length > 0 && KeyRing.Invalid(prefix) is string wrong
            ? throw PageErrors.Mark(Fail.BadKey(wrong, nameof(prefix)))
            : new KeyRange(prefix, string.IsNullOrEmpty(cursor) ? "" : PageCursor.KeyOf(cursor, prefix), limit + 1);

    private static async Task<DikeKeyPage<T>> ReadAsync<T>(IAsyncEnumerable<T> scan, Func<T, string> keyOf, KeyRange range, CancellationToken token)
    {
        PageMerge<T>? merge = scan is KeyScan<T> ring ? await ring.ReadAsync(range, token).ConfigureAwait(false) : null;
        List<T> items = merge?.Items
            ?? await scan.Where(IsInRange).OrderBy(keyOf, StringComparer.Ordinal).Take(range.Count).ToListAsync(token).ConfigureAwait(false);
        return (merge?.Missing ?? range.Count - items.Count) > 0 ? new(items, null) : new(items[..^1], PageCursor.Of(keyOf(items[^2])));

        bool IsInRange(T item) =>
            keyOf(item).StartsWith(range.Prefix, StringComparison.Ordinal) && string.CompareOrdinal(keyOf(item), range.After) > 0;
    }
}
