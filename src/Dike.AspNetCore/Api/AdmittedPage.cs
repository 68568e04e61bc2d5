using Dike.Client;

namespace Dike.AspNetCore.Api;

/// <summary>
/// Reads a page of the keys that a policy admits. It reads on past refused keys, because a short page, or a cursor that leads to nothing,
/// would tell the caller that those exist.
/// </summary>
/// <param name="policy">The route's policy.</param>
/// <param name="scope">What precedes the caller's keys.</param>
/// <param name="token">Ends the reading.</param>
internal sealed class AdmittedPage(KeyPolicy policy, string scope, CancellationToken token)
{
    /// <summary>Bounds the work of one request. The page then ends early.</summary>
    private const int MaxRefused = 10_000;

    private const int MaxBytes = 8 << 20;

    /// <param name="scan">A look-up, or a scan of all keys.</param>
    /// <param name="read">Reads a page of a scan of all keys, from a limit and a cursor.</param>
    /// <param name="measure">The key of an item, and the size of its value.</param>
    /// <param name="limit">The most items.</param>
    /// <param name="cursor">Where the page starts, or null.</param>
    public async Task<DikeKeyPage<T>> ReadAsync<T>(
        IAsyncEnumerable<T> scan, Func<int, string?, Task<DikeKeyPage<T>>> read, Func<T, (string Key, int Bytes)> measure, int limit, string? cursor)
    {
        List<T> admitted = [];
        string? afterLast = null;
        long bytes = 0;
        int refused = 0;
        do
        {
            DikeKeyPage<(T Item, string Cursor)> batch = await ReadBatchAsync(refused == 0 ? limit + 1 : PageRoute.MaxLimit).ConfigureAwait(false);
            foreach ((T item, string after) in batch.Items)
            {
                (string key, int size) = measure(item);
                if (!key.StartsWith(scope, StringComparison.Ordinal) || !await policy.AdmitsAsync(key[scope.Length..]).ConfigureAwait(false))
                {
                    refused++;
                    continue;
                }

                bytes += size;
                if (admitted.Count == limit || (bytes > MaxBytes && admitted.Count > 0))
                {
                    return new(admitted, afterLast);
                }

                admitted.Add(item);
                afterLast = after;
            }

            cursor = batch.NextCursor;
        }
        while (cursor is not null && refused < MaxRefused);

        return new(admitted, cursor);

        async Task<DikeKeyPage<(T Item, string Cursor)>> ReadBatchAsync(int count)
        {
            if (scan is IndexScan<T> lookup)
            {
                return await lookup.ReadWithCursorsAsync(count, cursor, token).ConfigureAwait(false);
            }

            DikeKeyPage<T> page = await read(count, cursor).ConfigureAwait(false);
            return new([.. page.Items.Select(item => (item, PageCursor.Of(measure(item).Key)))], page.NextCursor);
        }
    }
}
