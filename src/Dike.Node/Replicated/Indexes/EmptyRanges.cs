using Dike.Node.Packed;
using Dike.Node.Stored;

namespace Dike.Node.Replicated;

/// <summary>
/// Where scans have found an index on disk to have no entry. A removed entry stays there as a deletion for a while, so a loop that takes the
/// first entry of a range and removes it would pass all earlier ones in each round. Not replicated.
/// </summary>
/// <param name="read">Gives the records from a first key and before an end, deletions included, and in descending order if asked to.</param>
internal sealed class EmptyRanges(Func<byte[], byte[], bool, IEnumerable<PackedRecord>> read)
{
    /// <summary>Each range that a long scan jumps over costs it a seek.</summary>
    private const int MostRanges = 64;

    // In order. No two overlap or touch.
    private readonly List<EmptyRange> _ranges = [];
    private long _additions;

    /// <summary>The entries from <paramref name="first"/> on and before <paramref name="end"/>.</summary>
    public IEnumerable<PackedRecord> Scan(byte[] first, byte[] end, bool isDescending)
    {
        long additions = _additions;
        PackedRecord? previous = null;
        long deletions = 0;
        foreach (PackedRecord record in PartsOf(first, end, isDescending).SelectMany(part => read(part.First, part.End, isDescending)))
        {
            if (record.Value.IsEmpty)
            {
                deletions++;
                continue;
            }

            NoteEmptyUpTo(record);
            (previous, deletions) = (record, 0);
            yield return record;
        }

        NoteEmptyUpTo(null);

        // The store passes the deletions of the lowest layer unseen, so the start of a scan is noted even without any.
        void NoteEmptyUpTo(PackedRecord? next)
        {
            if (additions == _additions && (deletions > 0 || previous is null))
            {
                (PackedRecord? below, PackedRecord? above) = isDescending ? (next, previous) : (previous, next);
                Add(new EmptyRange(below is { } lower ? LayerScan.After(lower) : first, above?.Key.ToArray() ?? end, deletions));
            }
        }
    }

    public void NoteAdded(ReadOnlySpan<byte> entry)
    {
        _additions++;
        for (int place = 0; place < _ranges.Count; place++)
        {
            EmptyRange range = _ranges[place];
            if (entry.SequenceCompareTo(range.First) >= 0 && entry.SequenceCompareTo(range.End) < 0)
            {
                _ranges.RemoveAt(place);
                Add(range with { End = entry.ToArray() });
                Add(range with { First = [.. entry, 0] });
                return;
            }
        }
    }

    private static bool IsBefore(byte[] one, byte[] other) => one.AsSpan().SequenceCompareTo(other) < 0;

    /// <summary>What is left of a range without the empty ones.</summary>
    private List<(byte[] First, byte[] End)> PartsOf(byte[] first, byte[] end, bool isDescending)
    {
        List<(byte[] First, byte[] End)> parts = [];
        foreach (EmptyRange range in _ranges)
        {
            if (IsBefore(first, range.End) && IsBefore(range.First, end))
            {
                parts.Add((first, range.First));
                first = range.End;
            }
        }

        parts.Add((first, end));
        parts.RemoveAll(static part => !IsBefore(part.First, part.End));
        if (isDescending)
        {
            parts.Reverse();
        }

        return parts;
    }

    private void Add(EmptyRange added)
    {
        if (!IsBefore(added.First, added.End))
        {
            return;
        }

        int place = 0;
        while (place < _ranges.Count && IsBefore(_ranges[place].End, added.First))
        {
            place++;
        }

        while (place < _ranges.Count && !IsBefore(added.End, _ranges[place].First))
        {
            EmptyRange met = _ranges[place];
            added = new EmptyRange(
                IsBefore(met.First, added.First) ? met.First : added.First,
                IsBefore(added.End, met.End) ? met.End : added.End,
                added.Deletions + met.Deletions);
            _ranges.RemoveAt(place);
        }

        _ranges.Insert(place, added);
        if (_ranges.Count > MostRanges)
        {
            _ranges.Remove(_ranges.MinBy(static range => range.Deletions));
        }
    }

    /// <param name="First">Its first key.</param>
    /// <param name="End">The key after it.</param>
    /// <param name="Deletions">About how many a scan saves by it.</param>
    private readonly record struct EmptyRange(byte[] First, byte[] End, long Deletions);
}
