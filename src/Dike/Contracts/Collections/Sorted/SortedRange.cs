namespace Dike;

/// <summary>The entries of a store between two optional, inclusive bounds: a whole sorted collection, or a live view of one.</summary>
internal sealed class SortedRange<TKey, TValue>(SortedStore<TKey, TValue> store)
{
    public SortedStore<TKey, TValue> Store => store;

    public int Count => End - Start;

    private (bool IsSet, TKey Key) Lower { get; init; }

    private (bool IsSet, TKey Key) Upper { get; init; }

    private int Start => Lower.IsSet ? store.CountBefore(Lower.Key) : 0;

    private int End => Upper.IsSet ? store.CountThrough(Upper.Key) : store.Entries.Count;

    public KeyValuePair<TKey, TValue> this[int index] =>
        index >= 0 && index < Count ? store.Entries[Start + index] : throw new ArgumentOutOfRangeException(nameof(index));

    public SortedRange<TKey, TValue> From(TKey lower) => new(store) { Lower = (true, RequireInside(lower)), Upper = Upper };

    public SortedRange<TKey, TValue> To(TKey upper) => new(store) { Lower = Lower, Upper = (true, RequireInside(upper)) };

    public SortedRange<TKey, TValue> Between(TKey lower, TKey upper) => store.Comparer.Compare(lower, upper) <= 0
        ? From(lower).To(upper)
        : throw new ArgumentException("The lower bound must not come after the upper bound in the collection's order.", nameof(lower));

    /// <summary>The index in the store, or a negative number if the range lacks the key.</summary>
    public int Find(TKey key) => IsInside(key) ? store.Find(key) : -1;

    /// <summary>As <see cref="SortedStore{TKey, TValue}.Find"/>, for a key that is about to be written.</summary>
    public int FindPlace(TKey key) => store.Find(RequireInside(key));

    public int IndexOf(TKey key) => Find(key) is >= 0 and var index ? index - Start : -1;

    public void Clear(Action<TValue>? onRemoved = null)
    {
        for (int start = Start, index = End - 1; index >= start; index--)
        {
            TValue removed = store.RemoveAt(index);
            onRemoved?.Invoke(removed);
        }
    }

    /// <summary>The caller may remove entries meanwhile, as with the other state collections.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> Enumerate(bool isReversed = false)
    {
        (int start, int end, int insertions) = (Start, End, store.Insertions);
        while (start < end)
        {
            int count = store.Entries.Count;
            KeyValuePair<TKey, TValue> entry = store.Entries[isReversed ? --end : start++];
            yield return entry;
            if (insertions != store.Insertions)
            {
                throw StateCollections.Modified();
            }

            if (count != store.Entries.Count)
            {
                (start, end) = isReversed ? (Start, store.CountBefore(entry.Key)) : (store.CountThrough(entry.Key), End);
            }
        }
    }

    private bool IsInside(TKey key) =>
        (!Lower.IsSet || store.Comparer.Compare(Lower.Key, key) <= 0) && (!Upper.IsSet || store.Comparer.Compare(key, Upper.Key) <= 0);

    private TKey RequireInside(TKey key) =>
        IsInside(key) ? key : throw new ArgumentOutOfRangeException(nameof(key), "The key is outside the view. Use the whole collection.");
}
