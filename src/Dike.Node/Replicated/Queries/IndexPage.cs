using System.Buffers;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Writes one page of a look-up. The queries leave the entries as they are, because every key is packed.</summary>
internal sealed class IndexPage(IndexMatches matches, Call call, AppliedRing applier, long utcTicks)
{
    /// <summary>A page may have far fewer entries than its limit.</summary>
    private const int MostReservedBytes = 4 << 10;

    private readonly Scan _scan = call.Scan!;
    private readonly IndexRange _bounds = call.Scan!.Index!;
    private List<(int Place, byte[] Entry)>? _rejected;
    private IndexMatch? _last;

    /// <returns>The result of a query that fails the look-up, or null.</returns>
    public StoredResult? Write(ArrayBufferWriter<byte> output)
    {
        var writer = new WireWriter(output);
        IndexSelection? selection = _bounds.Selection;
        IndexRange left = IndexRanges.After(_bounds, selection?.After);
        (int skipped, IndexMatch? lastSkipped, _last) = matches.Skip(_bounds, left, selection?.Skip ?? 0);
        Invariant.Require(skipped > 0 == lastSkipped is not null && skipped <= (selection?.Skip ?? 0), $"a look-up has skipped {skipped} matches");
        matches.Rest();
        if (_last is null && WriteItems(IndexRanges.After(left, BytesOf(lastSkipped)), output) is { } failure)
        {
            return failure;
        }

        writer.Bool(false);
        writer.Bytes(BytesOf(_last));
        if (selection is null)
        {
            return null;
        }

        writer.Int64(skipped);
        writer.Bytes(BytesOf(lastSkipped));
        matches.Rest();
        (long total, IndexMatch? lastCounted) = selection.Counts ? matches.Count(_bounds, _bounds) : default;
        writer.Int64(total);
        writer.Bytes(BytesOf(lastCounted));
        writer.Int32(_rejected?.Count ?? 0);
        foreach ((int place, byte[] entry) in _rejected ?? [])
        {
            writer.Int32(place);
            writer.Bytes(entry);
        }

        return null;
    }

    private ReadOnlySpan<byte> BytesOf(IndexMatch? match) => match is { } known ? matches.Ranges.BytesOf(known) : [];

    private StoredResult? WriteItems(IndexRange left, ArrayBufferWriter<byte> output)
    {
        // Otherwise each query would switch the culture.
        using CultureScope culture = applier.States.EnterCulture();
        long importLimit = applier.States.ImportedBytes + Scans.ImportBytes;
        int listed = 0;
        int seen = 0;
        foreach (IndexMatch match in matches.Read(left, isPage: true))
        {
            if (matches.Holds(match, _bounds))
            {
                seen++;
                StoredResult? result = _scan.NamesMethod ? applier.Query(call, IndexEncoding.KeyOf(match.Entry.Span), utcTicks) : null;
                if (result is null or { Status: CallStatus.Done })
                {
                    WriteItem(match, result, ++listed, output);
                }
                else if (result.Status != CallStatus.Rejected || !_scan.SkipsRejected)
                {
                    return Scans.OfKey(IndexEncoding.KeyOf(match.Entry.Span), result);
                }
                else if (_bounds.Selection is { ListsRejected: true })
                {
                    (_rejected ??= []).Add((listed++, BytesOf(match).ToArray()));
                }
            }

            bool isLarge = output.WrittenCount >= Scans.PageBytes || applier.States.ImportedBytes >= importLimit;
            if (listed >= _scan.Limit || seen > Scans.PageKeys || isLarge || matches.IsSpent)
            {
                _last = match;
                break;
            }
        }

        return null;
    }

    private void WriteItem(IndexMatch match, StoredResult? result, int listed, ArrayBufferWriter<byte> output)
    {
        var writer = new WireWriter(output);
        writer.Bool(true);
        writer.Bytes(BytesOf(match));
        if (result is not null)
        {
            writer.Bytes(result.Value.Span);
        }

        if (listed == 2)
        {
            // Growing step by step would allocate the page twice over.
            output.GetSpan((int)Math.Min((long)_scan.Limit * output.WrittenCount / listed, MostReservedBytes));
        }
    }
}
