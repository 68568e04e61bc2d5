using System.Buffers;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Writes the distinct values of a look-up's next member, with their counts. An entry loses the case of a string, the end of a long one and
/// the offset of a time, so each value is taken from its first key.
/// </summary>
internal sealed class DistinctValues(IndexMatches matches, Scan scan)
{
    private readonly IndexSelection _selection = scan.Index!.Selection!;

    public void Write(ArrayBufferWriter<byte> output)
    {
        var writer = new WireWriter(output);
        IndexRange? left = (scan.Index! with { IsDescending = false }).From(_selection.Equal).Before(IndexEncoding.After(_selection.Equal));
        for (int listed = 0; left is not null && (listed == 0 || !IsFull(listed, output)); listed++)
        {
            left = WriteNext(left, writer);
        }

        writer.Bool(false);
        writer.Bytes(left is null ? [] : left.First);
    }

    private bool IsFull(int listed, ArrayBufferWriter<byte> output) =>
        listed >= scan.Limit || output.WrittenCount >= Scans.PageBytes || matches.IsSpent;

    /// <returns>What is left of the look-up, or null.</returns>
    private IndexRange? WriteNext(IndexRange left, WireWriter writer)
    {
        foreach (IndexMatch match in matches.Read(left))
        {
            if (matches.IsVisible(match))
            {
                return WriteValue(match, left, writer);
            }

            if (matches.IsSpent)
            {
                return IndexRanges.After(left, matches.Ranges.BytesOf(match));
            }
        }

        return null;
    }

    private IndexRange? WriteValue(IndexMatch first, IndexRange left, WireWriter writer)
    {
        (byte[] encoded, byte[] stored) = _selection.Members == matches.Reader.Definition.Collection
            ? (first.Source.Details.Item.ToArray(), first.Source.Details.ToStored())
            : matches.Reader.ValueOf(_selection.Members, matches.StateOf(IndexEncoding.KeyOf(first.Entry.Span)));
        if (!matches.Ranges.BytesOf(first)[_selection.Equal.Length..].StartsWith(encoded))
        {
            // Only a caller whose leading values are malformed gets here.
            return null;
        }

        byte[] start = [.. _selection.Equal, .. encoded];
        IndexSelection withValue = _selection with { Members = _selection.Members + 1 };
        IndexRange alike = left with { First = start, End = IndexEncoding.After(start), Selection = withValue };
        (long count, IndexMatch? last) = matches.Count(alike, alike.From(left.First));
        if (count > 0)
        {
            writer.Bool(true);
            writer.Bytes(encoded);
            writer.Bytes(stored);
            writer.Int64(count);
        }

        return last is { } stop ? IndexRanges.After(left, matches.Ranges.BytesOf(stop)) : left.From(alike.End);
    }
}
