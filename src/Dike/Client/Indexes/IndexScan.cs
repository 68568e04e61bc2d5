using System.Text;
using Dike.Wire;

namespace Dike.Client;

/// <summary>A look-up that has not begun. It merges the partitions' entries, so one partition that fails makes all of it fail.</summary>
internal sealed class IndexScan<T>(
    ClientShell shell, KeyedRequest request, ScanKind kind, IndexQuery query, Func<string, byte[], T> itemOf, CancellationToken scanToken)
    : IAsyncEnumerable<T>
{
    /// <summary>The pages of an enumeration grow, so that a caller who takes only the first keys pays little.</summary>
    private const int FirstPageKeys = 32;

    private const int MostPageKeys = 4_096;

    private readonly PartitionCalls _calls = new(shell);

    /// <summary>Whether an enumeration leaves out the keys whose query rejects. A page always does.</summary>
    public bool SkipsRejected { get; init; }

    /// <exception cref="ArgumentException">The cursor is invalid.</exception>
    public async Task<DikeKeyPage<T>> ReadPageAsync(int limit, string? cursor, CancellationToken token)
    {
        // One more than the page tells whether it is the last.
        PageMerge<Match> found = await ReadAsync(query.RangeAfter(cursor), limit + 1, skipsRejected: true, token).ConfigureAwait(false);
        List<Match> page = found.Missing > 0 ? found.Items : found.Items[..^1];
        return new(page.ConvertAll(match => match.Item), found.Missing > 0 ? null : query.CursorOf(page[^1].Entry));
    }

    public async IAsyncEnumerator<T> GetAsyncEnumerator(CancellationToken cancellationToken = default)
    {
        int count = FirstPageKeys;
        for (IndexRange? left = query.Range; left is not null; count = Math.Min(4 * count, MostPageKeys))
        {
            PageMerge<Match> found = await ReadAsync(left, count, SkipsRejected, cancellationToken).ConfigureAwait(false);
            left = found.Missing > 0 ? null : left.Past(found.Items[^1].Entry);
            foreach (Match match in found.Items)
            {
                yield return match.Item;
            }
        }
    }

    public async Task<long> CountAsync()
    {
        RingRoute ring = await RingChannel.RingAsync(shell, request, scanToken).ConfigureAwait(false);
        var scan = new Scan(ScanKind.IndexCount) { Index = query.Range };
        long total = 0;
        await foreach (PartitionResult<Counted> first in _calls.AskAllAsync(request, ring, scan, ReadCount, scanToken).ConfigureAwait(false))
        {
            Counted part = ValueOf(first, ring);
            for (total += part.Count; part.Last.Length > 0; total += part.Count)
            {
                var aim = new Aim(scan with { Index = query.Range.Past(part.Last) }, first.Partition, null);
                part = ValueOf(await _calls.AskPartitionAsync(request, aim, ReadCount, scanToken).ConfigureAwait(false), ring);
            }
        }

        return total;
    }

    private static Counted ReadCount(ReadOnlyMemory<byte> bytes) =>
        Payloads.Decode(bytes, static (ref reader) => new Counted(reader.Int64(), reader.Bytes(IndexEncoding.MaxEntryBytes)));

    private static TValue ValueOf<TValue>(PartitionResult<TValue> result, RingRoute ring) =>
        result.Error is null ? result.Value : throw Fail.ScanFailed(ring, new() { [result.Partition] = result.Error });

    private async Task<PageMerge<Match>> ReadAsync(IndexRange range, int count, bool skipsRejected, CancellationToken token)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(scanToken, token);
        RingRoute ring = await RingChannel.RingAsync(shell, request, either.Token).ConfigureAwait(false);
        var merge = new PageMerge<Match>(count, ring.Partitions.Length);
        Scan scan = new Scan(kind) { Index = range }.Limited(merge.Share, skipsRejected);
        await foreach (PartitionResult<ScanPage<Match>> one in _calls.AskAllAsync(request, ring, scan, ReadPage, either.Token).ConfigureAwait(false))
        {
            merge.Add(one.Partition, ValueOf(one, ring));
        }

        while (merge.Advance() is var (partition, after))
        {
            Scan rest = scan with { Index = range.Past(InOrder(Encoding.Latin1.GetBytes(after))) };
            var aim = new Aim(rest.Limited(merge.Missing, skipsRejected), partition, null);
            merge.Add(partition, ValueOf(await _calls.AskPartitionAsync(request, aim, ReadPage, either.Token).ConfigureAwait(false), ring));
        }

        return merge;
    }

    private ScanPage<Match> ReadPage(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes.Span);
        List<(string, Match)> items = [];
        while (reader.Bool())
        {
            byte[] entry = reader.Bytes(IndexEncoding.MaxEntryBytes);
            T item = itemOf(IndexEncoding.KeyOf(entry), kind == ScanKind.IndexValues ? reader.Bytes(int.MaxValue) : []);
            items.Add((Encoding.Latin1.GetString(InOrder(entry)), new Match(entry, item)));
        }

        return new(items, reader.Bytes(IndexEncoding.MaxEntryBytes) is { Length: > 0 } last ? Encoding.Latin1.GetString(InOrder(last)) : null)
        {
            Bytes = bytes.Length,
        };
    }

    /// <summary>The merge ascends. No entry begins another, so their complements have the opposite order.</summary>
    private byte[] InOrder(byte[] entry) => query.Range.IsDescending ? Array.ConvertAll(entry, one => (byte)~one) : entry;

    private sealed record Match(byte[] Entry, T Item);

    private sealed record Counted(long Count, byte[] Last);
}
