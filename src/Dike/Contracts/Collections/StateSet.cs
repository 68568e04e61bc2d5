using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Dike;

/// <summary>
/// A set for large state: a command costs only as much as the items that it reads or writes.
/// It enumerates in the same order on every replica, as the keys of a <see cref="StateDictionary{TKey, TValue}"/> do.
/// </summary>
/// <remarks>Declare it as a <c>readonly</c> field of a state machine. It is stored like <see cref="HashSet{T}"/>, and reads its data.</remarks>
/// <typeparam name="T">The items, which must be immutable and compare by value.</typeparam>
public sealed class StateSet<T> : ISet<T>, IReadOnlySet<T>, IStateCollection
{
    /// <summary>Creates an empty set.</summary>
    public StateSet()
        : this(0)
    {
    }

    /// <summary>Creates an empty set that uses <paramref name="comparer"/>.</summary>
    public StateSet(IEqualityComparer<T>? comparer)
        : this(0, comparer)
    {
    }

    /// <summary>Creates an empty set with room for <paramref name="capacity"/> items.</summary>
    public StateSet(int capacity, IEqualityComparer<T>? comparer = null) => Store = new(new(capacity, comparer), static item => item);

    /// <summary>Creates a set of the items of <paramref name="collection"/>.</summary>
    public StateSet(IEnumerable<T> collection, IEqualityComparer<T>? comparer = null)
        : this(0, comparer) => UnionWith(collection);

    /// <inheritdoc cref="HashSet{T}.Count"/>
    public int Count => Store.Entries.Count;

    /// <inheritdoc cref="HashSet{T}.Comparer"/>
    public IEqualityComparer<T> Comparer => Store.Entries.Comparer;

    bool ICollection<T>.IsReadOnly => false;

    string IStateCollection.Member => Store.KeyCodec!.Member;

    internal KeyedStore<T, T> Store { get; set; }

    /// <inheritdoc/>
    public bool Add(T item)
    {
        bool isNew = !Contains(item);
        if (isNew)
        {
            Store.Add(item);
        }

        return isNew;
    }

    /// <inheritdoc/>
    public bool Remove(T item) => Store.Remove(item);

    /// <inheritdoc cref="HashSet{T}.RemoveWhere"/>
    public int RemoveWhere(Predicate<T> match)
    {
        ArgumentNullException.ThrowIfNull(match);
        return this.Count(item => match(item) && Remove(item));
    }

    /// <inheritdoc/>
    public void Clear() => Store.Clear();

    /// <inheritdoc cref="HashSet{T}.Contains"/>
    public bool Contains(T item) => Store.Entries.Contains(item);

    /// <inheritdoc cref="HashSet{T}.TryGetValue"/>
    public bool TryGetValue(T equalValue, [MaybeNullWhen(false)] out T actualValue) => Store.Entries.TryGetValue(equalValue, out actualValue);

    /// <inheritdoc/>
    public void UnionWith(IEnumerable<T> other)
    {
        ArgumentNullException.ThrowIfNull(other);
        foreach (T item in other)
        {
            Add(item);
        }
    }

    /// <inheritdoc/>
    public void ExceptWith(IEnumerable<T> other)
    {
        ArgumentNullException.ThrowIfNull(other);
        foreach (T item in other)
        {
            Remove(item);
        }
    }

    /// <inheritdoc/>
    public void IntersectWith(IEnumerable<T> other) => ExceptWith([.. Store.Entries.Except(other, Comparer)]);

    /// <inheritdoc/>
    public void SymmetricExceptWith(IEnumerable<T> other) => UnionWith(other.Distinct(Comparer).ToArray().Where(item => !Remove(item)));

    /// <inheritdoc cref="HashSet{T}.IsSubsetOf"/>
    public bool IsSubsetOf(IEnumerable<T> other) => Store.Entries.IsSubsetOf(other);

    /// <inheritdoc cref="HashSet{T}.IsProperSubsetOf"/>
    public bool IsProperSubsetOf(IEnumerable<T> other) => Store.Entries.IsProperSubsetOf(other);

    /// <inheritdoc cref="HashSet{T}.IsSupersetOf"/>
    public bool IsSupersetOf(IEnumerable<T> other) => Store.Entries.IsSupersetOf(other);

    /// <inheritdoc cref="HashSet{T}.IsProperSupersetOf"/>
    public bool IsProperSupersetOf(IEnumerable<T> other) => Store.Entries.IsProperSupersetOf(other);

    /// <inheritdoc cref="HashSet{T}.Overlaps"/>
    public bool Overlaps(IEnumerable<T> other) => Store.Entries.Overlaps(other);

    /// <inheritdoc cref="HashSet{T}.SetEquals"/>
    public bool SetEquals(IEnumerable<T> other) => Store.Entries.SetEquals(other);

    /// <inheritdoc/>
    public void CopyTo(T[] array, int arrayIndex) => Store.OrderedKeys().ToArray().CopyTo(array, arrayIndex);

    /// <inheritdoc/>
    public IEnumerator<T> GetEnumerator() => Store.OrderedKeys().Where(Contains).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    long IStateCollection.Weigh(long most) => Store.Weigh(most);

    CollectionImage IStateCollection.Capture() => CollectionImage.OfSet(Store.Entries.ToArray(), Store.KeyCodec!);

    void ICollection<T>.Add(T item) => Add(item);
}
