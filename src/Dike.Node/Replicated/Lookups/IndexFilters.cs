using System.Buffers;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Tests keys against the <see cref="IndexRange.Filters"/> of a look-up, for one answer. A test reads the key's state. To spare that, it lists the
/// keys of the smallest filter meanwhile, and then indexes just those. That preparation gets as much work as the look-up has done itself, so it
/// costs little where it does not pay.
/// </summary>
internal sealed class IndexFilters
{
    private const int WorkOfItem = 2;

    /// <summary>A larger state is read only if the filter has too many entries to search for its key.</summary>
    private const int LargeStateBytes = 16 << 10;
    private const int StateBytesPerEntry = 256;

    private readonly IndexTable _indexes;
    private readonly Filter[] _filters;
    private readonly IEnumerator<int> _preparation;
    private readonly ArrayBufferWriter<byte> _entry = new();
    private long _credit;
    private long _readBytes;

    // The filter whose keys are all listed, or null.
    private Filter? _listed;

    /// <param name="indexes">It has built all indexes of the look-up.</param>
    /// <param name="first">The index that gives the order.</param>
    /// <param name="range">The look-up.</param>
    public IndexFilters(IndexTable indexes, IndexReader first, IndexRange range)
    {
        _indexes = indexes;
        _filters = [.. range.Filters.Select(filter => new Filter(indexes.Built(filter), filter))];
        _preparation = ListSmallest().Concat(IndexListed(first)).GetEnumerator();
    }

    /// <summary>The first index with only the keys of the smallest filter. Null until the preparation has ended.</summary>
    public IndexEntries? Narrowed { get; private set; }

    /// <summary>How many keys have passed the test.</summary>
    public int Admitted { get; private set; }

    /// <summary>Whether the key has an entry within each filter. The answer does not depend on how far the preparation is.</summary>
    /// <param name="key">A key that has a state.</param>
    /// <param name="work">Grows by the steps that the test takes.</param>
    public bool Admits(string key, ref long work)
    {
        if (_listed?.Keys.Contains(key) == false)
        {
            return false;
        }

        foreach (Filter filter in _filters)
        {
            if (filter != _listed && !HasEntry(filter, key, ref work))
            {
                return false;
            }
        }

        Admitted++;
        return true;
    }

    /// <summary>Continues the preparation by about so many steps.</summary>
    public void Prepare(long work)
    {
        _credit += work;
        while (_credit > 0 && _preparation.MoveNext())
        {
            _credit -= _preparation.Current;
        }
    }

    /// <summary>The bytes of the large states that tests have read since the last call.</summary>
    public long TakeReadBytes()
    {
        long bytes = _readBytes;
        _readBytes = 0;
        return bytes;
    }

    /// <returns>Whether the key is among the filter's entries; null if it has more than so many, and the key is not among the first.</returns>
    private static bool? Search(Filter filter, string key, int most, ref long work)
    {
        foreach (IndexMatch match in filter.Ranges.Read(filter.Range))
        {
            work += IndexMatches.WorkOfEntryIn(filter.Index.Entries);
            if (IndexEncoding.KeyOf(match.Entry.Span) == key)
            {
                return true;
            }

            if (--most == 0)
            {
                return null;
            }
        }

        return false;
    }

    private bool HasEntry(Filter filter, string key, ref long work)
    {
        if (filter.Index.Followed.TryGetValue(key, out IndexEntries? own))
        {
            return new IndexRanges(own, filter.Range.Selection).Read(filter.Range).Any();
        }

        IndexReader reader = filter.Index.Reader;
        ReadOnlySpan<byte> state = _indexes.StateOf(key);
        if (state.Length > LargeStateBytes)
        {
            if (Search(filter, key, state.Length / StateBytesPerEntry, ref work) is { } isFound)
            {
                return isFound;
            }

            state = _indexes.StateOf(key);
            _readBytes += state.Length;
        }

        work += IndexMatches.WorkOf(state.Length);
        if (reader.Definition.Collection < 0)
        {
            return filter.Ranges.Contains(filter.Range, reader.EntryOf(key, state, _entry));
        }

        KeyEntries entries = reader.EntriesOf(key, state);
        work += WorkOfItem * entries.Count;
        for (int place = 0; place < entries.Count; place++)
        {
            if (filter.Ranges.Contains(filter.Range, entries.EntryAt(place, _entry)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Reads the filters side by side, until one ends.</summary>
    /// <returns>The work of each step.</returns>
    private IEnumerable<int> ListSmallest()
    {
        IEnumerator<IndexMatch>[] readers = Array.ConvertAll(_filters, filter => filter.Ranges.Read(filter.Range).GetEnumerator());

        // A filter's first step seeks each of its values, so that is paid beforehand.
        yield return _filters.Sum(filter => filter.Ranges.Count * IndexMatches.WorkOfEntryIn(filter.Index.Entries));
        for (int next = 0; _listed is null; next = (next + 1) % _filters.Length)
        {
            Filter filter = _filters[next];
            if (readers[next].MoveNext())
            {
                filter.Keys.Add(IndexEncoding.KeyOf(readers[next].Current.Entry.Span));
            }
            else
            {
                _listed = filter;
            }

            yield return IndexMatches.WorkOfEntryIn(filter.Index.Entries);
        }
    }

    /// <returns>The work of each step.</returns>
    private IEnumerable<int> IndexListed(IndexReader first)
    {
        var narrowed = new LocalIndex(first, new IndexEntries(null));
        foreach (string key in _listed!.Keys)
        {
            long before = narrowed.Entries.MemoryBytes;
            ReadOnlySpan<byte> state = _indexes.StateOf(key);
            narrowed.Update(key, [], state);
            yield return IndexMatches.WorkOf(state.Length + Math.Max(0, narrowed.Entries.MemoryBytes - before));
        }

        Narrowed = narrowed.Entries;
    }

    private sealed class Filter(LocalIndex index, IndexRange range)
    {
        public LocalIndex Index => index;

        public IndexRange Range => range;

        public IndexRanges Ranges { get; } = new(index.Entries, range.Selection);

        /// <summary>Those that are listed so far.</summary>
        public HashSet<string> Keys { get; } = new(StringComparer.Ordinal);
    }
}
