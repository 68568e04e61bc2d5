using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// The sorted entries of a collection's index in memory. Each refers to the <see cref="KeyEntries"/> of its key, so the index takes memory in
/// proportion to the states, however long the values are that its entries repeat.
/// </summary>
internal sealed class ItemEntries
{
    private const int MostPerPage = 256;

    /// <summary>A reference and its share of a page's spare room.</summary>
    private const int BytesPerEntry = 24;

    // None is empty.
    private readonly List<List<Reference>> _pages = [];

    public int Count { get; private set; }

    /// <summary>An estimate.</summary>
    public long Bytes { get; private set; }

    /// <summary>Adds an entry, or moves it to its key's new array.</summary>
    public void Put(ReadOnlySpan<byte> entry, KeyEntries owner, int place)
    {
        var reference = new Reference(owner, place);
        if (Seek(entry, out int page, out int index))
        {
            Bytes += reference.Bytes - _pages[page][index].Bytes;
            _pages[page][index] = reference;
            return;
        }

        if (Count == 0)
        {
            _pages.Add([]);
        }

        List<Reference> references = _pages[page];
        references.Insert(index, reference);
        Count++;
        Bytes += reference.Bytes;
        if (references.Count == MostPerPage)
        {
            _pages.Insert(page + 1, references.GetRange(MostPerPage / 2, MostPerPage / 2));
            _pages[page] = references.GetRange(0, MostPerPage / 2);
        }
    }

    public bool Remove(ReadOnlySpan<byte> entry)
    {
        if (!Seek(entry, out int page, out int index))
        {
            return false;
        }

        List<Reference> references = _pages[page];
        Count--;
        Bytes -= references[index].Bytes;
        references.RemoveAt(index);
        if (references.Count == 0)
        {
            _pages.RemoveAt(page);
        }
        else if (references.Count < references.Capacity / 4)
        {
            references.TrimExcess();
        }

        Invariant.Require(Count >= _pages.Count && (Count > 0 || Bytes == 0), $"{Count} entries of {Bytes} bytes in {_pages.Count} pages");
        return true;
    }

    public IndexEntry? Find(ReadOnlySpan<byte> entry) => Seek(entry, out int page, out int index) ? _pages[page][index].Entry : null;

    /// <inheritdoc cref="IndexEntries.Scan"/>
    public IEnumerable<IndexEntry> Scan(byte[] first, byte[] end, bool isDescending)
    {
        Seek(isDescending ? end : first, out int page, out int index);
        for (int distance = isDescending ? -1 : 0; Move(ref page, ref index, distance); distance = isDescending ? -1 : 1)
        {
            Reference reference = _pages[page][index];
            if (isDescending ? reference.CompareTo(first) < 0 : reference.CompareTo(end) >= 0)
            {
                yield break;
            }

            yield return reference.Entry;
        }
    }

    /// <inheritdoc cref="Packed.PackedMap.CountBetween"/>
    public int CountBetween(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end)
    {
        if (first.SequenceCompareTo(end) >= 0)
        {
            return 0;
        }

        Seek(first, out int page, out int before);
        Seek(end, out int last, out int count);
        for (; page < last; page++)
        {
            count += _pages[page].Count;
        }

        return count - before;
    }

    /// <inheritdoc cref="Packed.PackedMap.At"/>
    public IndexEntry At(ReadOnlySpan<byte> bound, int distance)
    {
        Seek(bound, out int page, out int index);
        bool exists = Move(ref page, ref index, distance);
        Invariant.Require(exists, $"no entry at a distance of {distance}");
        return _pages[page][index].Entry;
    }

    /// <returns>False if no entry is there.</returns>
    private bool Move(ref int page, ref int index, int distance)
    {
        index += distance;
        while (index < 0 && page > 0)
        {
            index += _pages[--page].Count;
        }

        while (page < _pages.Count && index >= _pages[page].Count)
        {
            index -= _pages[page++].Count;
        }

        return index >= 0 && page < _pages.Count;
    }

    /// <summary>Finds the entry, or where it belongs.</summary>
    private bool Seek(ReadOnlySpan<byte> entry, out int page, out int index)
    {
        page = 0;
        for (int high = _pages.Count - 1; page < high;)
        {
            int middle = (page + high + 1) >>> 1;
            (page, high) = _pages[middle][0].CompareTo(entry) > 0 ? (page, middle - 1) : (middle, high);
        }

        index = 0;
        for (int end = Count == 0 ? 0 : _pages[page].Count; index < end;)
        {
            int middle = (index + end) >>> 1;
            (index, end) = _pages[page][middle].CompareTo(entry) < 0 ? (middle + 1, end) : (index, middle);
        }

        return Count > 0 && index < _pages[page].Count && _pages[page][index].CompareTo(entry) == 0;
    }

    private readonly struct Reference(KeyEntries owner, int place)
    {
        public IndexEntry Entry => new(owner, place);

        /// <summary>A key's array counts with its first entry.</summary>
        public int Bytes => BytesPerEntry + (place == 0 ? owner.MemoryBytes : 0);

        public int CompareTo(ReadOnlySpan<byte> other) => owner.CompareAt(place, other);
    }
}
