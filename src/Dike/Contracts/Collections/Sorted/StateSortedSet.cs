using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Dike;

/// <summary>
/// A sorted set for large state: a command costs O(log n) for each item that it reads or writes.
/// Without a comparer, items are ordered by <see cref="IComparable{T}"/>, and strings by ordinal, also inside tuples.
/// </summary>
/// <remarks>Declare it as a <c>readonly</c> field of a state machine. It is stored like <see cref="SortedSet{T}"/>, and reads its data.</remarks>
/// <typeparam name="T">The items, which must be immutable.</typeparam>
public sealed class StateSortedSet<T> : ISet<T>, IReadOnlySet<T>, IStateCollection
{
    private readonly SortedRange<T, ValueTuple> _range;

    /// <summary>Creates an empty set.</summary>
    public StateSortedSet()
        : this(comparer: null)
    {
    }

    /// <summary>Creates an empty set that uses <paramref name="comparer"/>, which must depend only on the two items.</summary>
    public StateSortedSet(IComparer<T>? comparer) => _range = new(new(comparer));

    /// <summary>Creates a set of the items of <paramref name="collection"/>.</summary>
    public StateSortedSet(IEnumerable<T> collection, IComparer<T>? comparer = null)
        : this(comparer) => UnionWith(collection);

    private StateSortedSet(SortedRange<T, ValueTuple> range) => _range = range;

    /// <inheritdoc cref="SortedSet{T}.Count"/>
    public int Count => _range.Count;

    /// <inheritdoc cref="SortedSet{T}.Comparer"/>
    public IComparer<T> Comparer => Store.Comparer;

    /// <summary>The first item, or the default value if the set is empty.</summary>
    public T? Min => Count == 0 ? default : ElementAt(0);

    /// <summary>The last item, or the default value if the set is empty.</summary>
    public T? Max => Count == 0 ? default : ElementAt(Count - 1);

    bool ICollection<T>.IsReadOnly => false;

    string IStateCollection.Member => Store.KeyCodec!.Member;

    internal SortedStore<T, ValueTuple> Store => _range.Store;

    /// <summary>The item at a zero-based rank.</summary>
    public T ElementAt(int index) => _range[index].Key;

    /// <summary>The zero-based rank of an item, or -1 if it is absent.</summary>
    public int IndexOf(T item) => _range.IndexOf(item);

    /// <summary>A live view of the items between two inclusive bounds.</summary>
    public StateSortedSet<T> GetViewBetween(T? lowerValue, T? upperValue) => new(_range.Between(lowerValue!, upperValue!));

    /// <summary>A live view of the items from an inclusive bound to the end.</summary>
    public StateSortedSet<T> GetViewFrom(T lowerValue) => new(_range.From(lowerValue));

    /// <summary>A live view of the items from the start to an inclusive bound.</summary>
    public StateSortedSet<T> GetViewTo(T upperValue) => new(_range.To(upperValue));

    /// <inheritdoc cref="SortedSet{T}.Reverse"/>
    public IEnumerable<T> Reverse() => Items(isReversed: true);

    /// <inheritdoc/>
    public bool Add(T item)
    {
        int index = _range.FindPlace(item);
        if (index < 0)
        {
            Store.Insert(~index, item, default);
        }

        return index < 0;
    }

    /// <inheritdoc/>
    public bool Remove(T item)
    {
        int index = _range.Find(item);
        if (index >= 0)
        {
            Store.RemoveAt(index);
        }

        return index >= 0;
    }

    /// <inheritdoc cref="SortedSet{T}.RemoveWhere"/>
    public int RemoveWhere(Predicate<T> match)
    {
        ArgumentNullException.ThrowIfNull(match);
        return Items().Where(match.Invoke).ToArray().Count(Remove);
    }

    /// <inheritdoc/>
    public void Clear() => _range.Clear();

    /// <inheritdoc cref="SortedSet{T}.Contains"/>
    public bool Contains(T item) => _range.Find(item) >= 0;

    /// <inheritdoc cref="SortedSet{T}.TryGetValue"/>
    public bool TryGetValue(T equalValue, [MaybeNullWhen(false)] out T actualValue)
    {
        int index = _range.Find(equalValue);
        actualValue = index < 0 ? default : Store.Entries[index].Key;
        return index >= 0;
    }

    /// <inheritdoc/>
    public void UnionWith(IEnumerable<T> other) => other.ToList().ForEach(item => Add(item));

    /// <inheritdoc/>
    public void ExceptWith(IEnumerable<T> other) => other.ToList().ForEach(item => Remove(item));

    /// <inheritdoc/>
    public void IntersectWith(IEnumerable<T> other)
    {
        StateSortedSet<T> kept = SetOf(other);
        RemoveWhere(item => !kept.Contains(item));
    }

    /// <inheritdoc/>
    public void SymmetricExceptWith(IEnumerable<T> other) => UnionWith(SetOf(other).Where(item => !Remove(item)));

    /// <inheritdoc cref="SortedSet{T}.IsSubsetOf"/>
    public bool IsSubsetOf(IEnumerable<T> other) => SetOf(other).IsSupersetOf(this);

    /// <inheritdoc cref="SortedSet{T}.IsProperSubsetOf"/>
    public bool IsProperSubsetOf(IEnumerable<T> other) => SetOf(other) is var set && set.Count > Count && set.IsSupersetOf(this);

    /// <inheritdoc cref="SortedSet{T}.IsSupersetOf"/>
    public bool IsSupersetOf(IEnumerable<T> other) => other.All(Contains);

    /// <inheritdoc cref="SortedSet{T}.IsProperSupersetOf"/>
    public bool IsProperSupersetOf(IEnumerable<T> other) => SetOf(other) is var set && set.Count < Count && IsSupersetOf(set);

    /// <inheritdoc cref="SortedSet{T}.Overlaps"/>
    public bool Overlaps(IEnumerable<T> other) => other.Any(Contains);

    /// <inheritdoc cref="SortedSet{T}.SetEquals"/>
    public bool SetEquals(IEnumerable<T> other) => SetOf(other) is var set && set.Count == Count && IsSupersetOf(set);

    /// <inheritdoc/>
    public void CopyTo(T[] array, int arrayIndex = 0) => Items().ToArray().CopyTo(array, arrayIndex);

    /// <inheritdoc/>
    public IEnumerator<T> GetEnumerator() => Items().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    long IStateCollection.Weigh(long most) => Store.Weigh(most, static _ => 0);

    CollectionImage IStateCollection.Capture() => CollectionImage.OfSet(Store.Entries.ToArray(static (item, _) => item), Store.KeyCodec!);

    void ICollection<T>.Add(T item) => Add(item);

    private IEnumerable<T> Items(bool isReversed = false) => _range.Enumerate(isReversed).Select(static entry => entry.Key);

    private StateSortedSet<T> SetOf(IEnumerable<T> other) => new(other, Comparer);
}
