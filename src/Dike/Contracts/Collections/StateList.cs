using System.Collections;

namespace Dike;

/// <summary>A list for large state: a command costs only as much as the items that it reads or writes.</summary>
/// <remarks>Declare it as a <c>readonly</c> field of a state machine. It is stored like <see cref="List{T}"/>, and reads its data.</remarks>
/// <typeparam name="T">The items, which may be mutable.</typeparam>
public sealed class StateList<T> : IList<T>, IReadOnlyList<T>, IStateCollection
{
    /// <summary>Creates an empty list.</summary>
    public StateList() => Store = new(0);

    /// <summary>Creates an empty list with room for <paramref name="capacity"/> items.</summary>
    public StateList(int capacity) => Store = new(capacity);

    /// <summary>Creates a list of the items of <paramref name="collection"/>.</summary>
    public StateList(IEnumerable<T> collection)
        : this() => AddRange(collection);

    /// <inheritdoc cref="List{T}.Count"/>
    public int Count => Store.Count;

    bool ICollection<T>.IsReadOnly => false;

    string IStateCollection.Member => Store.Codec!.Member;

    internal SequenceStore<T> Store { get; set; }

    /// <inheritdoc cref="List{T}.this[int]"/>
    public T this[int index]
    {
        get => Store.Get(index);
        set => Store.Splice(index, 1, [value]);
    }

    /// <inheritdoc/>
    public void Add(T item) => Insert(Count, item);

    /// <inheritdoc cref="List{T}.AddRange"/>
    public void AddRange(IEnumerable<T> collection) => InsertRange(Count, collection);

    /// <inheritdoc/>
    public void Insert(int index, T item) => Store.Splice(index, 0, [item]);

    /// <inheritdoc cref="List{T}.InsertRange"/>
    public void InsertRange(int index, IEnumerable<T> collection) => Store.Splice(index, 0, collection.ToArray());

    /// <inheritdoc/>
    public bool Remove(T item)
    {
        int index = IndexOf(item);
        if (index >= 0)
        {
            RemoveAt(index);
        }

        return index >= 0;
    }

    /// <inheritdoc/>
    public void RemoveAt(int index) => Store.Splice(index, 1);

    /// <inheritdoc cref="List{T}.RemoveRange"/>
    public void RemoveRange(int index, int count)
    {
        RequireRange(index, count);
        Store.Splice(index, count);
    }

    /// <inheritdoc cref="List{T}.RemoveAll"/>
    public int RemoveAll(Predicate<T> match)
    {
        ArgumentNullException.ThrowIfNull(match);
        T[] kept = [.. this.Where(item => !match(item))];
        int removed = Count - kept.Length;
        if (removed > 0)
        {
            Store.Splice(0, Count, kept);
        }

        return removed;
    }

    /// <inheritdoc/>
    public void Clear() => Store.Splice(0, Count);

    /// <inheritdoc cref="List{T}.Reverse()"/>
    public void Reverse() => Reorder(Array.Reverse);

    /// <inheritdoc cref="List{T}.Sort()"/>
    public void Sort() => Reorder(Array.Sort);

    /// <inheritdoc cref="List{T}.Sort(IComparer{T})"/>
    public void Sort(IComparer<T>? comparer) => Reorder(items => Array.Sort(items, comparer));

    /// <inheritdoc cref="List{T}.Sort(Comparison{T})"/>
    public void Sort(Comparison<T> comparison) => Reorder(items => Array.Sort(items, comparison));

    /// <inheritdoc/>
    public bool Contains(T item) => IndexOf(item) >= 0;

    /// <inheritdoc/>
    public int IndexOf(T item) => Store.IndexOf(item);

    /// <inheritdoc cref="List{T}.Exists"/>
    public bool Exists(Predicate<T> match) => FindIndex(match) >= 0;

    /// <inheritdoc cref="List{T}.Find"/>
    public T? Find(Predicate<T> match) => FindIndex(match) is >= 0 and int index ? this[index] : default;

    /// <inheritdoc cref="List{T}.FindIndex(Predicate{T})"/>
    public int FindIndex(Predicate<T> match)
    {
        ArgumentNullException.ThrowIfNull(match);
        return Enumerable.Range(0, Count).FirstOrDefault(index => match(this[index]), -1);
    }

    /// <inheritdoc cref="List{T}.GetRange"/>
#pragma warning disable CA1002 // Code that was written for List<T> expects one.
    public List<T> GetRange(int index, int count)
#pragma warning restore CA1002
    {
        RequireRange(index, count);
        return [.. Enumerable.Range(index, count).Select(Store.Get)];
    }

    /// <inheritdoc cref="List{T}.ToArray"/>
    public T[] ToArray() => Store.ToArray();

    /// <inheritdoc/>
    public void CopyTo(T[] array, int arrayIndex) => ToArray().CopyTo(array, arrayIndex);

    /// <inheritdoc/>
    public IEnumerator<T> GetEnumerator() => Store.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    long IStateCollection.Weigh(long most) => Store.Weigh(most);

    CollectionImage IStateCollection.Capture() => Store.Capture();

    private void Reorder(Action<T[]> reorder)
    {
        T[] items = ToArray();
        reorder(items);
        Store.Splice(0, Count, items);
    }

    private void RequireRange(int index, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        if (count > Count - index)
        {
            throw new ArgumentException("The range ends after the last item of the list.", nameof(count));
        }
    }
}
