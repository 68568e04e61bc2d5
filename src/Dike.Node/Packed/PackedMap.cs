using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Packed;

/// <summary>
/// An ordered map of byte keys and values, in pages without references, so that millions of records cost the garbage collector little.
/// A change allocates before it writes, so a lack of memory loses nothing. Even reads are for one thread at a time.
/// </summary>
/// <remarks>A restart calls some methods millions of times before the runtime would optimize them, so those are optimized at once.</remarks>
internal sealed class PackedMap : IOrderedMap
{
    /// <summary>An array's header and its entries in the lists.</summary>
    private const int BytesPerPage = 48;

    /// <summary>After a page of so many records, appended records are likely to fill the next page too.</summary>
    private const int ManyRecords = 8;

    // None is empty.
    private readonly List<PackedPage> _pages = [];

    // The first 16 bytes of each page's first key, side by side, so that a search reads few pages.
    private readonly List<UInt128> _heads = [];
    private int _epoch;
    private long _keyBytes;

    // Where the last search ended. Most records are written just after they were looked for, or in key order.
    private int _page;
    private int _index;

    public int Count { get; private set; }

    /// <summary>The memory that it takes.</summary>
    public long Bytes { get; private set; }

    public long ValueBytes { get; private set; }

    public long RecordBytes => _keyBytes + ValueBytes;

    public PackedRecord? First => Count == 0 ? null : _pages[0].RecordAt(0);

    /// <summary>The record at or after the position of the last search.</summary>
    private PackedRecord? Current => Count > 0 && _index < _pages[_page].Count ? _pages[_page].RecordAt(_index)
        : _page + 1 < _pages.Count ? _pages[_page + 1].RecordAt(0)
        : null;

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
    {
        bool isFound = Seek(key);
        value = isFound ? _pages[_page].RecordAt(_index).Value : default;
        return isFound;
    }

    /// <summary>The first record from a key on, or after it. A walk in key order needs no search. Valid until the map changes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool TryNext(ReadOnlySpan<byte> from, bool isAfter, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        key = default;
        value = default;
        if (Seek(from) && isAfter)
        {
            _index++;
        }

        if (Count == 0 || _index == _pages[_page].Count)
        {
            if (_page + 1 >= _pages.Count)
            {
                return false;
            }

            _page++;
            _index = 0;
        }

        key = _pages[_page].KeyAt(_index);
        value = _pages[_page].ValueAt(_index);
        return true;
    }

    /// <summary>The records from a key on. Valid until the map changes.</summary>
    public IEnumerable<PackedRecord> From(ReadOnlySpan<byte> key)
    {
        Seek(key);
        return Walk(_pages, _page, _index);
    }

    /// <summary>The records before a key, from the last to the first. Valid until the map changes.</summary>
    public IEnumerable<PackedRecord> Before(byte[] end)
    {
        Seek(end);
        int? count = _index;
        for (int page = Math.Min(_page, _pages.Count - 1); page >= 0; page--, count = null)
        {
            for (int index = count ?? _pages[page].Count; index > 0; index--)
            {
                yield return _pages[page].RecordAt(index - 1);
            }
        }
    }

    /// <summary>The number of records from a key on and before another. It reads only the counts of the pages in between.</summary>
    public int CountBetween(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end)
    {
        if (first.SequenceCompareTo(end) >= 0)
        {
            return 0;
        }

        Seek(first);
        int page = _page;
        int count = -_index;
        Seek(end);
        for (; page < _page; page++)
        {
            count += _pages[page].Count;
        }

        return count + _index;
    }

    /// <summary>The record so many places after the first one from a key on, or before it. It must exist.</summary>
    public PackedRecord At(ReadOnlySpan<byte> key, int distance)
    {
        Seek(key);
        int page = _page;
        int index = _index + distance;
        while (index < 0)
        {
            index += _pages[--page].Count;
        }

        while (index >= _pages[page].Count)
        {
            index -= _pages[page++].Count;
        }

        return _pages[page].RecordAt(index);
    }

    public IEnumerable<PackedRecord> Scan(byte[] first)
    {
        List<byte> last = [];
        Seek(first);
        while (Current is { } record)
        {
            last.Clear();
            last.AddRange(record.Key.Span);
            yield return record;

            // The caller's reads and writes may have moved the position.
            if (Seek(CollectionsMarshal.AsSpan(last)))
            {
                _index++;
            }
        }
    }

    /// <summary>Copies the records before <paramref name="end"/>, until they have reached <paramref name="bytes"/>.</summary>
    public List<PackedRecord> Copy(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, int bytes)
    {
        List<PackedRecord> copies = [];
        foreach (PackedRecord record in From(first))
        {
            if (bytes <= 0 || record.Key.Span.SequenceCompareTo(end) >= 0)
            {
                break;
            }

            copies.Add(new PackedRecord(record.Key.ToArray(), record.Value.ToArray()));
            bytes -= record.Length;
        }

        return copies;
    }

    /// <summary>All records as they are now, whatever changes later. Each page is copied before its next change.</summary>
    public IEnumerable<PackedRecord> View()
    {
        _epoch++;
        return Walk([.. _pages], 0, 0);
    }

    /// <summary>The value of an existing key as it is now, whatever changes later.</summary>
    public ReadOnlyMemory<byte> ViewOf(ReadOnlySpan<byte> key)
    {
        bool isFound = TryGet(key, out ReadOnlyMemory<byte> value);
        Invariant.Require(isFound, "a viewed key is missing");
        _pages[_page].Share();
        return value;
    }

    /// <summary>Adds or replaces a record. The key must not point into this map.</summary>
    /// <returns>The place of the value, which the caller fills.</returns>
    public Span<byte> Put(ReadOnlySpan<byte> key, int valueBytes)
    {
        bool isFound = Seek(key);
        int growth = valueBytes + (isFound ? -_pages[_page].ValueAt(_index).Length : key.Length + PackedPage.BytesPerRecord);
        while (Count > 0 && _pages[_page] is { Count: > 1 } full && full.Size + growth > PackedPage.MaxBytes)
        {
            Split(full);
            Seek(key);
        }

        if (isFound && growth == 0)
        {
            Writable(0);
        }
        else if (isFound ? _pages[_page].Count == 1 : Count == 0 || _pages[_page].Size + growth > PackedPage.MaxBytes)
        {
            PutAlone(key, valueBytes, isFound);
        }
        else
        {
            PackedPage page = Writable(growth);
            if (isFound)
            {
                page.Resize(_index, growth);
            }
            else
            {
                page.Insert(_index, key, valueBytes);
                _heads[_page] = _index == 0 ? HeadOf(key) : _heads[_page];
            }
        }

        Count += isFound ? 0 : 1;
        _keyBytes += isFound ? 0 : key.Length;
        ValueBytes += isFound ? growth : valueBytes;
        return _pages[_page].ValueAt(_index);
    }

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ReadOnlySpan<byte> suffix = default)
    {
        Span<byte> place = Put(key, value.Length + suffix.Length);
        value.CopyTo(place);
        suffix.CopyTo(place[value.Length..]);
    }

    /// <summary>Adds a record after all others. Small records fill whole pages, without a search or a copy of a page.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Append(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ReadOnlySpan<byte> suffix)
    {
        int valueBytes = value.Length + suffix.Length;
        int growth = key.Length + valueBytes + PackedPage.BytesPerRecord;
        if (Count == 0 || growth > PackedPage.MaxBytes / ManyRecords)
        {
            Put(key, value, suffix);
            return;
        }

        PackedPage page = _pages[^1];
        Invariant.Require(page.KeyAt(page.Count - 1).SequenceCompareTo(key) < 0, "an appended key is out of order");
        if (page.Epoch == _epoch && page.Size + growth <= page.Capacity)
        {
            page.Insert(page.Count, key, valueBytes);
        }
        else if (page.Count >= ManyRecords && page.Size + growth > PackedPage.MaxBytes)
        {
            page = new PackedPage(PackedPage.MaxBytes, _epoch);
            page.Insert(0, key, valueBytes);
            InsertPage(_pages.Count, page);
        }
        else
        {
            Put(key, value, suffix);
            return;
        }

        Span<byte> place = page.ValueAt(page.Count - 1);
        value.CopyTo(place);
        suffix.CopyTo(place[value.Length..]);
        Count++;
        _keyBytes += key.Length;
        ValueBytes += valueBytes;
    }

    /// <summary>The value of a key that exists, to be changed in place.</summary>
    public Span<byte> Edit(ReadOnlySpan<byte> key)
    {
        bool isFound = Seek(key);
        Invariant.Require(isFound, "an edited key is missing");
        return Writable(0).ValueAt(_index);
    }

    void IOrderedMap.Remove(ReadOnlySpan<byte> key) => Remove(key);

    public bool Remove(ReadOnlySpan<byte> key)
    {
        if (!Seek(key))
        {
            return false;
        }

        int valueBytes = _pages[_page].ValueAt(_index).Length;
        if (_pages[_page].Count > 1)
        {
            Writable(0).Remove(_index);
            _heads[_page] = HeadOf(_pages[_page].FirstKey);
        }
        else
        {
            Bytes -= _pages[_page].Capacity + BytesPerPage;
            _pages.RemoveAt(_page);
            _heads.RemoveAt(_page);
        }

        Count--;
        _keyBytes -= key.Length;
        ValueBytes -= valueBytes;
        Invariant.Require(Count >= _pages.Count && (Count > 0 || Bytes == 0), $"{Count} records in {_pages.Count} pages of {Bytes} bytes");
        return true;
    }

    private static IEnumerable<PackedRecord> Walk(List<PackedPage> pages, int firstPage, int firstIndex)
    {
        for (int page = firstPage; page < pages.Count; page++)
        {
            for (int index = page == firstPage ? firstIndex : 0; index < pages[page].Count; index++)
            {
                yield return pages[page].RecordAt(index);
            }
        }
    }

    private static UInt128 HeadOf(ReadOnlySpan<byte> key)
    {
        Span<byte> head = stackalloc byte[16];
        head.Clear();
        key[..Math.Min(key.Length, head.Length)].CopyTo(head);
        return BinaryPrimitives.ReadUInt128BigEndian(head);
    }

    /// <summary>Moves to the key, or to where it belongs.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool Seek(ReadOnlySpan<byte> key)
    {
        if (Count == 0)
        {
            (_page, _index) = (0, 0);
            return false;
        }

        if (_page >= _pages.Count || _pages[_page].SearchNear(key, _index) is not { } found)
        {
            _page = FindPage(key);
            found = _pages[_page].Search(key);
        }

        _index = found < 0 ? ~found : found;
        return found >= 0;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int FindPage(ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<UInt128> heads = CollectionsMarshal.AsSpan(_heads);
        (int low, int high, UInt128 head) = (0, heads.Length - 1, HeadOf(key));
        while (low < high)
        {
            int middle = (low + high + 1) >>> 1;
            bool isBefore = head == heads[middle] ? key.SequenceCompareTo(_pages[middle].FirstKey) < 0 : head < heads[middle];
            (low, high) = isBefore ? (low, middle - 1) : (middle, high);
        }

        return low;
    }

    /// <summary>Pages grow by a quarter and shrink when half empty, so they stay nearly full in any order of writes.</summary>
    private PackedPage Writable(int growth)
    {
        PackedPage page = _pages[_page];
        int needed = page.Size + Math.Max(growth, 0);
        if (page.Epoch != _epoch || needed > page.Capacity || needed < page.Capacity / 2)
        {
            int capacity = growth > 0 ? Math.Min(needed + (needed / 4), PackedPage.MaxBytes) : needed;
            SetPage(page = page.Copy(0, page.Count, capacity - page.Size, _epoch));
        }

        return page;
    }

    private void Split(PackedPage page)
    {
        // After an append more are likely, so the old page stays full.
        int middle = _index == page.Count ? page.Count - 1 : page.Count / 2;
        PackedPage left = page.Copy(0, middle, 0, _epoch);
        InsertPage(_page + 1, page.Copy(middle, page.Count, 0, _epoch));
        SetPage(left);
    }

    private void PutAlone(ReadOnlySpan<byte> key, int valueBytes, bool replaces)
    {
        var page = new PackedPage(PackedPage.HeaderBytes + PackedPage.BytesPerRecord + key.Length + valueBytes, _epoch);
        page.Insert(0, key, valueBytes);
        if (replaces)
        {
            SetPage(page);
        }
        else
        {
            // The current page has one record, so the index is 0 or 1.
            InsertPage(_page + _index, page);
            (_page, _index) = (_page + _index, 0);
        }
    }

    private void SetPage(PackedPage page)
    {
        Bytes += page.Capacity - _pages[_page].Capacity;
        _pages[_page] = page;
    }

    private void InsertPage(int index, PackedPage page)
    {
        _heads.EnsureCapacity(_heads.Count + 1);
        _pages.Insert(index, page);
        _heads.Insert(index, HeadOf(page.FirstKey));
        Bytes += page.Capacity + BytesPerPage;
    }
}
