using Dike.Node.Packed;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Decides which entries of a look-up count, for one answer: each key once, unless it has expired. Counts and offsets take the counts of the
/// pages where every entry counts. Otherwise they walk the entries, and stop when they have done enough for one turn.
/// </summary>
internal sealed class IndexMatches(LocalIndex index, IndexSelection? selection, Applier applier, long utcTicks)
{
    // In the steps of MachineType.IndexAnswerWork.
    private const int WorkOnDisk = 4;
    private const int WorkOfExpiry = 3;
    private const int WorkOfState = 16;
    private const int StateBytesPerStep = 16;

    private readonly bool _mayHaveExpired = applier.Expiry?.MayHaveExpired(Math.Max(applier.LogTime, utcTicks)) == true;
    private Dictionary<string, List<byte[]>>? _entriesByKey;
    private long _work;

    public IndexRanges Ranges { get; } = new(index.Entries, selection);

    /// <summary>Whether the answer should end. Every walk takes at least one step, so the caller makes progress.</summary>
    public bool IsSpent => _work >= applier.Type.IndexAnswerWork;

    public IndexReader Reader => index.Reader;

    /// <summary>Gives the next part of the answer its own allowance.</summary>
    public void Rest() => _work = 0;

    /// <summary>Whether the caller may see the key at all. An expired key keeps its entries until its timer has run.</summary>
    public bool IsVisible(IndexMatch match)
    {
        _work += (index.Entries.Pages is null ? WorkOnDisk : 1) + (_mayHaveExpired ? WorkOfExpiry : 0);
        return (selection is not { KeyPrefix.Length: > 0 } || IndexEncoding.KeyBytesOf(match.Entry.Span).StartsWith(selection.KeyPrefix))
            && !(_mayHaveExpired && applier.IsGone(IndexEncoding.KeyOf(match.Entry.Span), utcTicks));
    }

    /// <summary>Whether the entry stands for its key within the bounds of the whole look-up.</summary>
    public bool Holds(IndexMatch match, IndexRange bounds) => IsVisible(match) && (!SpansItems(bounds) || IsFirstOfKey(match, bounds));

    /// <summary>Counts the matches in what is left of a look-up.</summary>
    /// <returns>Their number, and the entry after which the count continues, if it is incomplete.</returns>
    public (long Count, IndexMatch? Last) Count(IndexRange bounds, IndexRange left)
    {
        bool mayRepeatKeys = Ranges.Count > 1 && selection!.Choice!.Member == Reader.Definition.Collection;
        if (!mayRepeatKeys && RankedPages(bounds) is { } pages)
        {
            _work += WorkOnDisk * Ranges.Count;
            return (Ranges.CountIn(left, pages), null);
        }

        long count = 0;
        foreach (IndexMatch match in Ranges.Read(left))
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

        if (Ranges.Count == 1 && RankedPages(bounds) is { } pages)
        {
            int passed = Math.Min(most, Ranges.CountIn(left, pages));
            return (passed, passed == 0 ? null : Ranges.Pass(left, passed, pages), null);
        }

        int count = 0;
        IndexMatch? last = null;
        foreach (IndexMatch match in Ranges.Read(left))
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
        ReadOnlySpan<byte> state = applier.States.Indexes!.StateOf(key);
        Invariant.Require(!state.IsEmpty, $"the index {Reader.Definition.Name} has an entry of a key without a state");
        _work += WorkOfState + (state.Length / StateBytesPerStep);
        return state;
    }

    /// <summary>The entries in memory, unless each of them needs a look.</summary>
    private PackedMap? RankedPages(IndexRange bounds) =>
        _mayHaveExpired || SpansItems(bounds) || selection is { KeyPrefix.Length: > 0 } ? null : index.Entries.Pages;

    /// <summary>Whether the look-up has no value for the collection, so that a key can have several entries within it.</summary>
    private bool SpansItems(IndexRange bounds) => Reader.Definition.Collection >= (bounds.Selection?.Members ?? 0);

    private bool IsFirstOfKey(IndexMatch match, IndexRange bounds)
    {
        string key = IndexEncoding.KeyOf(match.Entry.Span);
        _entriesByKey ??= new(StringComparer.Ordinal);
        if (!_entriesByKey.TryGetValue(key, out List<byte[]>? entries))
        {
            entries = Reader.EntriesOf(key, StateOf(key));
            _entriesByKey.Add(key, entries);
        }

        int place = IndexReader.Search(entries, match.Entry.ToArray());
        Invariant.Require(place >= 0, $"the index {Reader.Definition.Name} has an entry that its key's state does not give");
        byte[]? earlier = entries.ElementAtOrDefault(bounds.IsDescending ? place + 1 : place - 1);
        return earlier is null || earlier.Length < match.Head || !Ranges.Covers(bounds, match, earlier);
    }
}
