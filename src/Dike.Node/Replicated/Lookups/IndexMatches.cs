using System.Buffers;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Decides which entries of a look-up count, for one answer: each key once, unless it has expired. Counts and offsets take the counts of the
/// pages where every entry counts. Otherwise they walk the entries, and stop when they have done enough for one turn.
/// </summary>
internal sealed class IndexMatches(LocalIndex index, IndexRange range, RecordTable tables, KeyExpiry? expiry, long utcTicks)
{
    // In the steps of MachineType.IndexAnswerWork.
    private const int WorkOnDisk = 4;
    private const int WorkOfExpiry = 3;
    private const int WorkOfState = 16;
    private const int StateBytesPerStep = 16;

    private readonly bool _mayHaveExpired = expiry?.MayHaveExpired(utcTicks) == true;
    private readonly IndexSelection? _selection = range.Selection;
    private readonly IndexFilters? _filters = range.Filters.IsEmpty ? null : new(tables.States.Indexes!, index.Reader, range);
    private ArrayBufferWriter<byte>? _sibling;
    private long _work;

    public IndexRanges Ranges { get; private set; } = new(index.Entries, range.Selection);

    /// <summary>Whether the answer should end. Every walk takes at least one step, so the caller makes progress.</summary>
    public bool IsSpent => _work >= tables.Type.IndexAnswerWork;

    public IndexReader Reader => index.Reader;

    private int WorkOfEntry => WorkOfEntryIn(index.Entries);

    public static int WorkOfEntryIn(IndexEntries entries) => entries.IsInMemory ? 1 : WorkOnDisk;

    /// <summary>For reading a state of so many bytes.</summary>
    public static int WorkOf(long stateBytes) => WorkOfState + (int)(stateBytes / StateBytesPerStep);

    /// <summary>As <see cref="IndexRanges.Read"/>, but it may leave out entries that a filter refuses. Which ones differs among replicas.</summary>
    /// <param name="left">What is left of the look-up.</param>
    /// <param name="isPage">Whether each match brings the end nearer. Only the refused entries then justify work on the filters.</param>
    public IEnumerable<IndexMatch> Read(IndexRange left, bool isPage = false) =>
        _filters is { Narrowed: null } ? ReadUntilNarrowed(left, _filters, isPage) : Ranges.Read(left);

    /// <inheritdoc cref="IndexFilters.TakeReadBytes"/>
    public long TakeFilteredBytes() => _filters?.TakeReadBytes() ?? 0;

    /// <summary>Gives the next part of the answer its own allowance.</summary>
    public void Rest() => _work = 0;

    /// <summary>Whether the caller may see the key, and the filters admit it. An expired key keeps its entries until its timer has run.</summary>
    public bool IsVisible(IndexMatch match)
    {
        _work += WorkOfEntry + (_mayHaveExpired ? WorkOfExpiry : 0);
        return (_selection is not { KeyPrefix.Length: > 0 } || IndexEncoding.KeyBytesOf(match.Entry.Span).StartsWith(_selection.KeyPrefix))
            && (_filters is null || _filters.Admits(IndexEncoding.KeyOf(match.Entry.Span), ref _work))
            && !(_mayHaveExpired && expiry!.IsGone(IndexEncoding.KeyOf(match.Entry.Span), utcTicks));
    }

    /// <summary>Whether the entry stands for its key within the bounds of the whole look-up.</summary>
    public bool Holds(IndexMatch match, IndexRange bounds)
    {
        if (SpansItems(bounds) && !IsFirstOfKey(match, bounds))
        {
            _work += WorkOfEntry;
            return false;
        }

        return IsVisible(match);
    }

    /// <summary>Counts the matches in what is left of a look-up.</summary>
    /// <returns>Their number, and the entry after which the count continues, if it is incomplete.</returns>
    public (long Count, IndexMatch? Last) Count(IndexRange bounds, IndexRange left)
    {
        bool mayRepeatKeys = Ranges.Count > 1 && _selection!.Choice!.Member == Reader.Definition.Collection;
        if (!mayRepeatKeys && IsRanked(bounds))
        {
            _work += WorkOnDisk * Ranges.Count;
            return (Ranges.CountIn(left), null);
        }

        if (HasRuns(bounds))
        {
            (int passed, _, IndexMatch? stop) = PassOnDisk(left, int.MaxValue);
            return (passed, stop);
        }

        long count = 0;
        foreach (IndexMatch match in Read(left))
        {
            count += Holds(match, bounds) ? 1 : 0;
            if (IsSpent)
            {
                return (count, match);
            }
        }

        return (count, null);
    }

    /// <summary>Passes up to so many matches, without running a query.</summary>
    /// <returns>Their number, the last of them, and the entry after which it continues, if it has stopped early.</returns>
    public (int Count, IndexMatch? Last, IndexMatch? Stop) Skip(IndexRange bounds, IndexRange left, int most)
    {
        if (most == 0)
        {
            return default;
        }

        if (Ranges.Count == 1 && IsRanked(bounds))
        {
            int passed = Math.Min(most, Ranges.CountIn(left));
            return (passed, passed == 0 ? null : Ranges.Pass(left, passed), null);
        }

        if (HasRuns(bounds))
        {
            return PassOnDisk(left, most);
        }

        int count = 0;
        IndexMatch? last = null;
        foreach (IndexMatch match in Read(left))
        {
            if (Holds(match, bounds))
            {
                count++;
                last = match;
            }

            if (count == most || IsSpent)
            {
                return (count, last, count == most ? null : match);
            }
        }

        return (count, last, null);
    }

    /// <summary>The packed state of a key that has an entry. Valid until the next read.</summary>
    public ReadOnlySpan<byte> StateOf(string key)
    {
        ReadOnlySpan<byte> state = tables.States.Indexes!.StateOf(key);
        Invariant.Require(!state.IsEmpty, $"the index {Reader.Definition.Name} has an entry of a key without a state");
        _work += WorkOf(state.Length);
        return state;
    }

    private IEnumerable<IndexMatch> ReadUntilNarrowed(IndexRange left, IndexFilters filters, bool isPage)
    {
        foreach (IndexMatch match in Ranges.Read(left))
        {
            (long work, int admitted) = (_work, filters.Admitted);
            yield return match;
            filters.Prepare(isPage && filters.Admitted > admitted ? 0 : _work - work);
            if (filters.Narrowed is { } narrowed)
            {
                Ranges = new(narrowed, _selection);
                foreach (IndexMatch later in Ranges.Read(IndexRanges.After(left, Ranges.BytesOf(match))))
                {
                    yield return later;
                }

                yield break;
            }
        }
    }

    /// <summary>Whether the entries are in memory, and none of them needs a look.</summary>
    private bool IsRanked(IndexRange bounds) => index.Entries.IsInMemory && CountsEveryEntry(bounds);

    /// <summary>The same on disk, for one range.</summary>
    private bool HasRuns(IndexRange bounds) => !index.Entries.IsInMemory && Ranges.Count == 1 && CountsEveryEntry(bounds);

    private (int Count, IndexMatch? Last, IndexMatch? Stop) PassOnDisk(IndexRange left, int most)
    {
        int reads = (int)Math.Max(1, (tables.Type.IndexAnswerWork - _work) / WorkOnDisk);
        (int Count, IndexMatch? Last, IndexMatch? Stop) passed = Ranges.PassOnDisk(left, most, reads);
        _work += (long)WorkOnDisk * Math.Min(passed.Count, reads);
        return passed;
    }

    private bool CountsEveryEntry(IndexRange bounds) =>
        !_mayHaveExpired && !SpansItems(bounds) && _selection is not { KeyPrefix.Length: > 0 } && _filters is null;

    /// <summary>Whether the look-up has no value for the collection, so that a key can have several entries within it.</summary>
    private bool SpansItems(IndexRange bounds) => Reader.Definition.Collection >= (bounds.Selection?.Members ?? 0);

    private bool IsFirstOfKey(IndexMatch match, IndexRange bounds)
    {
        ItemDetails details = match.Source.Details;
        ReadOnlySpan<byte> earlier = bounds.IsDescending ? details.Next : details.Previous;
        if (earlier.IsEmpty || details.Head.Length < match.Head)
        {
            return true;
        }

        _sibling ??= new();
        _sibling.ResetWrittenCount();
        _sibling.Write(details.Head);
        _sibling.Write(earlier);
        return !Ranges.Covers(bounds, match, _sibling.WrittenSpan);
    }
}
