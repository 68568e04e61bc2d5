using System.Text;
using Dike.Wire;

namespace Dike.Client;

/// <summary>A look-up that has not begun. It merges the partitions' entries, so one partition that fails makes all of it fail.</summary>
internal sealed class IndexScan<T>(
    ClientShell shell, KeyedRequest request, ScanKind kind, IndexQuery query, Func<string, ReadOnlySpan<byte>, T> itemOf,
    CancellationToken scanToken) : IAsyncEnumerable<T>
{
    /// <summary>The pages of an enumeration grow, so that a caller who takes only the first keys pays little.</summary>
    private const int FirstPageKeys = 32;

    private const int MostPageKeys = 4_096;

    /// <summary>An estimate from below, with which a short answer gets a short list.</summary>
    private const int LeastItemBytes = 16;

    private readonly PartitionCalls _calls = new(shell);

    /// <summary>Whether an enumeration leaves out the keys whose query rejects. A page always does.</summary>
    public bool SkipsRejected { get; init; }

    /// <exception cref="ArgumentException">The cursor is invalid.</exception>
    public async Task<DikeKeyPage<T>> ReadPageAsync(int limit, string? cursor, CancellationToken token)
    {
        // One more than the page tells whether it is the last.
        PageMerge<Match> found = await ReadAsync(query.RangeAfter(cursor), limit + 1, skipsRejected: true, token).ConfigureAwait(false);
        List<Match> page = found.Items;
        if (found.Missing > 0)
        {
            return new(page.ConvertAll(match => match.Item), null);
        }

        page.RemoveAt(page.Count - 1);
        return new(page.ConvertAll(match => match.Item), query.CursorOf(page[^1].Entry.Span));
    }

    public async IAsyncEnumerator<T> GetAsyncEnumerator(CancellationToken cancellationToken = default)
    {
        int count = FirstPageKeys;
        for (IndexRange? left = query.Range; left is not null; count = Math.Min(4 * count, MostPageKeys))
        {
            PageMerge<Match> found = await ReadAsync(left, count, SkipsRejected, cancellationToken).ConfigureAwait(false);
            left = found.Missing > 0 ? null : left.Past(found.Items[^1].Entry.ToArray());
            foreach (Match match in found.Items)
            {
                yield return match.Item;
            }
        }
    }

    public Task<long> CountAsync() => _calls.ReadRingAsync(request, CountAsync, scanToken);

    private async Task<long> CountAsync(RingRoute ring)
    {
        var scan = new Scan(ScanKind.IndexCount) { Index = query.Range };
        long total = 0;
        await foreach (PartitionResult<Counted> first in _calls.AskAllAsync(request, ring, scan, ReadCount, scanToken).ConfigureAwait(false))
        {
            Counted part = ValueOf(first, ring);
            for (total += part.Count; part.Last.Length > 0; total += part.Count)
            {
                var aim = new Aim(scan with { Index = query.Range.Past(part.Last) }, first.Partition, null) { Ring = ring };
                part = ValueOf(await _calls.AskPartitionAsync(request, aim, ReadCount, scanToken).ConfigureAwait(false), ring);
            }
        }

        return total;
    }

    private static Counted ReadCount(ReadOnlyMemory<byte> bytes) =>
        Payloads.Decode(bytes, static (ref reader) => new Counted(reader.Int64(), reader.Bytes(IndexEncoding.MaxEntryBytes)));

    private static TValue ValueOf<TValue>(PartitionResult<TValue> result, RingRoute ring) =>
        result.Error is null ? result.Value : throw Fail.ScanFailed(ring, new() { [result.Partition] = result.Error });

    private Task<PageMerge<Match>> ReadAsync(IndexRange range, int count, bool skipsRejected, CancellationToken token)
    {
        if (token.CanBeCanceled && scanToken.CanBeCanceled && token != scanToken)
        {
            return ReadUntilEitherAsync();
        }

        return ReadUntilAsync(token.CanBeCanceled ? token : scanToken);

        Task<PageMerge<Match>> ReadUntilAsync(CancellationToken end) =>
            _calls.ReadRingAsync(request, ring => ReadAsync(ring, range, count, skipsRejected, end), end);

        async Task<PageMerge<Match>> ReadUntilEitherAsync()
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(scanToken, token);
            return await ReadUntilAsync(either.Token).ConfigureAwait(false);
        }
    }

    private async Task<PageMerge<Match>> ReadAsync(RingRoute ring, IndexRange range, int count, bool skipsRejected, CancellationToken token)
    {
        var merge = new PageMerge<Match>(count, ring.Partitions.Length);
        Scan scan = new Scan(kind) { Index = range }.Limited(merge.Share, skipsRejected);
        Func<ReadOnlyMemory<byte>, ScanPage<Match>> read = bytes => ReadPage(bytes, merge);
        if (merge.IsSorting)
        {
            await foreach (PartitionResult<ScanPage<Match>> one in _calls.AskAllAsync(request, ring, scan, read, token).ConfigureAwait(false))
            {
                merge.Add(one.Partition, ValueOf(one, ring));
            }
        }
        else
        {
            var only = new Aim(scan, 0, null) { Ring = ring };
            merge.Add(0, ValueOf(await _calls.AskPartitionAsync(request, only, read, token).ConfigureAwait(false), ring));
        }

        while (merge.Advance() is var (partition, after))
        {
            Scan rest = scan with { Index = range.Past(InOrder(Encoding.Latin1.GetBytes(after))) };
            var aim = new Aim(rest.Limited(merge.Missing, skipsRejected), partition, null) { Ring = ring };
            merge.Add(partition, ValueOf(await _calls.AskPartitionAsync(request, aim, read, token).ConfigureAwait(false), ring));
        }

        return merge;
    }

    private ScanPage<Match> ReadPage(ReadOnlyMemory<byte> bytes, PageMerge<Match> merge)
    {
        var reader = new WireReader(bytes.Span);
        List<(string, Match)> items = new(Math.Min(merge.Share, bytes.Length / LeastItemBytes));
        while (reader.Bool())
        {
            int length = reader.Span().Length;
            ReadOnlyMemory<byte> entry = bytes.Slice(bytes.Length - reader.Remaining - length, length);
            T item = itemOf(IndexEncoding.KeyOf(entry.Span), kind == ScanKind.IndexValues ? reader.Span() : []);
            items.Add((merge.IsSorting ? PlaceOf(entry.Span) : "", new Match(entry, item)));
        }

        return new(items, reader.Span() is { Length: > 0 } last ? PlaceOf(last) : null) { Bytes = bytes.Length };
    }

    /// <summary>An entry as the merge orders it.</summary>
    private string PlaceOf(ReadOnlySpan<byte> entry) => Encoding.Latin1.GetString(query.Range.IsDescending ? InOrder(entry.ToArray()) : entry);

    /// <summary>The merge ascends. No entry begins another, so their complements have the opposite order. It changes the array.</summary>
    private byte[] InOrder(byte[] entry)
    {
        if (query.Range.IsDescending)
        {
            foreach (ref byte one in entry.AsSpan())
            {
                one = (byte)~one;
            }
        }

        return entry;
    }

    private readonly record struct Match(ReadOnlyMemory<byte> Entry, T Item);

    private sealed record Counted(long Count, byte[] Last);
}
