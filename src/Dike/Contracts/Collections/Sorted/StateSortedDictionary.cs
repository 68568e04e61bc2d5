using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Dike;

/// <summary>
/// A sorted dictionary for large state: a command costs O(log n) for each entry that it reads or writes.
/// Without a comparer, keys are ordered by <see cref="IComparable{T}"/>, and strings by ordinal, also inside tuples.
/// </summary>
/// <remarks>
/// Declare it as a <c>readonly</c> field of a state machine. It is stored like <see cref="SortedDictionary{TKey, TValue}"/>, and reads its data.
/// </remarks>
/// <typeparam name="TKey">The keys, which must be immutable.</typeparam>
/// <typeparam name="TValue">The values, which may be mutable.</typeparam>
public sealed class StateSortedDictionary<TKey, TValue> : IDictionary<TKey, TValue>, IReadOnlyDictionary<TKey, TValue>, IStateCollection
    where TKey : notnull
{
    private readonly SortedRange<TKey, ValueCells<TValue>.Cell> _range;

    /// <summary>Creates an empty dictionary.</summary>
    public StateSortedDictionary()
        : this(comparer: null)
    {
    }

    /// <summary>Creates an empty dictionary that uses <paramref name="comparer"/>, which must depend only on the two keys.</summary>
    public StateSortedDictionary(IComparer<TKey>? comparer) => (_range, Cells) = (new(new(comparer)), new());

    /// <summary>Creates a dictionary of the entries of <paramref name="collection"/>.</summary>
    public StateSortedDictionary(IEnumerable<KeyValuePair<TKey, TValue>> collection, IComparer<TKey>? comparer = null)
        : this(comparer) => collection.ToList().ForEach(Add);

    private StateSortedDictionary(SortedRange<TKey, ValueCells<TValue>.Cell> range, ValueCells<TValue> cells) => (_range, Cells) = (range, cells);

    /// <inheritdoc cref="SortedDictionary{TKey, TValue}.Count"/>
    public int Count => _range.Count;

    /// <inheritdoc cref="SortedDictionary{TKey, TValue}.Comparer"/>
    public IComparer<TKey> Comparer => Store.Comparer;

    /// <summary>The first entry, or the default value if the dictionary is empty.</summary>
    public KeyValuePair<TKey, TValue> Min => Count == 0 ? default : ElementAt(0);

    /// <summary>The last entry, or the default value if the dictionary is empty.</summary>
    public KeyValuePair<TKey, TValue> Max => Count == 0 ? default : Last();

    /// <summary>A live view of the keys, in order. Reading it touches no value.</summary>
    public IReadOnlyList<TKey> Keys => new View<TKey>(_range, static entry => entry.Key, ContainsKey);

    /// <summary>A live view of the values, in the order of their keys.</summary>
    public IReadOnlyList<TValue> Values => new View<TValue>(_range, entry => Cells.Read(entry.Value), ContainsValue);

    ICollection<TKey> IDictionary<TKey, TValue>.Keys => (ICollection<TKey>)Keys;

    ICollection<TValue> IDictionary<TKey, TValue>.Values => (ICollection<TValue>)Values;

    IEnumerable<TKey> IReadOnlyDictionary<TKey, TValue>.Keys => Keys;

    IEnumerable<TValue> IReadOnlyDictionary<TKey, TValue>.Values => Values;

    bool ICollection<KeyValuePair<TKey, TValue>>.IsReadOnly => false;

    string IStateCollection.Member => Store.KeyCodec!.Member;

    internal SortedStore<TKey, ValueCells<TValue>.Cell> Store => _range.Store;

    internal ValueCells<TValue> Cells { get; }

    /// <inheritdoc cref="SortedDictionary{TKey, TValue}.this[TKey]"/>
    public TValue this[TKey key]
    {
        get => TryGetValue(key, out TValue? value) ? value : throw new KeyNotFoundException($"The key '{key}' is not in the dictionary.");
        set => Put(key, value, overwrites: true);
    }

    /// <summary>The entry at a zero-based rank.</summary>
    public KeyValuePair<TKey, TValue> ElementAt(int index) => Read(_range[index]);

    /// <summary>The last entry. It takes the place of LINQ's method, which would read every value.</summary>
    /// <exception cref="InvalidOperationException">The dictionary is empty.</exception>
    public KeyValuePair<TKey, TValue> Last() => Reverse().First();

    /// <summary>The zero-based rank of a key, or -1 if it is absent.</summary>
    public int IndexOfKey(TKey key) => _range.IndexOf(NotNull(key));

    /// <summary>A live view of the entries between two inclusive bounds.</summary>
    public StateSortedDictionary<TKey, TValue> GetViewBetween(TKey lowerKey, TKey upperKey) => new(_range.Between(lowerKey, upperKey), Cells);

    /// <summary>A live view of the entries from an inclusive bound to the end.</summary>
    public StateSortedDictionary<TKey, TValue> GetViewFrom(TKey lowerKey) => new(_range.From(lowerKey), Cells);

    /// <summary>A live view of the entries from the start to an inclusive bound.</summary>
    public StateSortedDictionary<TKey, TValue> GetViewTo(TKey upperKey) => new(_range.To(upperKey), Cells);

    /// <summary>Enumerates the entries from last to first.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> Reverse() => _range.Enumerate(isReversed: true).Select(Read);

    /// <inheritdoc/>
    public void Add(TKey key, TValue value)
    {
        if (!TryAdd(key, value))
        {
            throw new ArgumentException($"The key '{key}' is already in the dictionary.", nameof(key));
        }
    }

    /// <inheritdoc/>
    public void Add(KeyValuePair<TKey, TValue> item) => Add(item.Key, item.Value);

    /// <inheritdoc cref="Dictionary{TKey, TValue}.TryAdd"/>
    public bool TryAdd(TKey key, TValue value) => Put(key, value, overwrites: false);

    /// <inheritdoc cref="SortedDictionary{TKey, TValue}.TryGetValue"/>
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value) => TryRead(Find(key), out value);

    /// <inheritdoc cref="SortedDictionary{TKey, TValue}.ContainsKey"/>
    public bool ContainsKey(TKey key) => Find(key) >= 0;

    /// <inheritdoc cref="SortedDictionary{TKey, TValue}.ContainsValue"/>
    public bool ContainsValue(TValue value) => _range.Enumerate().Any(entry => EqualityComparer<TValue>.Default.Equals(entry.Value.Value, value));

    /// <inheritdoc/>
    public bool Remove(TKey key) => TryRemove(Find(key));

    /// <inheritdoc cref="Dictionary{TKey, TValue}.Remove(TKey, out TValue)"/>
    public bool Remove(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        int index = Find(key);
        return TryRead(index, out value) && TryRemove(index);
    }

    /// <inheritdoc/>
    public void Clear() => _range.Clear(ValueCells<TValue>.Detach);

    /// <inheritdoc/>
    public void CopyTo(KeyValuePair<TKey, TValue>[] array, int arrayIndex) => _range.Enumerate().Select(Read).ToArray().CopyTo(array, arrayIndex);

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() => _range.Enumerate().Select(Read).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    long IStateCollection.Weigh(long most) => Store.Weigh(most, cell => Cells.Codec!.LengthOf(cell.Value));

    CollectionImage IStateCollection.Capture() => CollectionImage.OfDictionary(
        Store.Entries.ToArray(static (key, cell) => KeyValuePair.Create(key, cell.Value)), Store.KeyCodec!, Cells.Codec!);

    bool ICollection<KeyValuePair<TKey, TValue>>.Contains(KeyValuePair<TKey, TValue> item) => Has(item);

    bool ICollection<KeyValuePair<TKey, TValue>>.Remove(KeyValuePair<TKey, TValue> item) => Has(item) && Remove(item.Key);

    private static TKey NotNull(TKey key) => key ?? throw new ArgumentNullException(nameof(key));

    private int Find(TKey key) => _range.Find(NotNull(key));

    private bool Has(KeyValuePair<TKey, TValue> item) =>
        TryGetValue(item.Key, out TValue? value) && EqualityComparer<TValue>.Default.Equals(value, item.Value);

    private KeyValuePair<TKey, TValue> Read(KeyValuePair<TKey, ValueCells<TValue>.Cell> entry) => new(entry.Key, Cells.Read(entry.Value));

    private bool TryRead(int index, [MaybeNullWhen(false)] out TValue value)
    {
        value = index < 0 ? default : Cells.Read(Store.Entries[index].Value);
        return index >= 0;
    }

    private bool TryRemove(int index)
    {
        if (index >= 0)
        {
            ValueCells<TValue>.Detach(Store.RemoveAt(index));
        }

        return index >= 0;
    }

    private bool Put(TKey key, TValue value, bool overwrites)
    {
        int index = _range.FindPlace(NotNull(key));
        if (index >= 0 && !overwrites)
        {
            return false;
        }

        bool borrows = Cells.Admit(value);
        ValueCells<TValue>.Cell cell = index < 0 ? new() : Store.Entries[index].Value;
        if (index < 0)
        {
            Store.Insert(~index, key, cell);
        }

        Cells.Write(cell, value, borrows);
        return true;
    }

    /// <summary>LINQ indexes only an <see cref="IList{T}"/>. Otherwise <c>Last</c> and <c>Skip</c> would read every entry.</summary>
    private sealed class View<T>(
        SortedRange<TKey, ValueCells<TValue>.Cell> range, Func<KeyValuePair<TKey, ValueCells<TValue>.Cell>, T> select, Predicate<T> contains)
        : IList<T>, IReadOnlyList<T>
    {
        public int Count => range.Count;

        public bool IsReadOnly => true;

        public T this[int index] { get => select(range[index]); set => throw ReadOnly(); }

        public int IndexOf(T item) => this.ToList().IndexOf(item);

        public void Insert(int index, T item) => throw ReadOnly();

        public void RemoveAt(int index) => throw ReadOnly();

        public bool Contains(T item) => contains(item);

        public void CopyTo(T[] array, int arrayIndex) => range.Enumerate().Select(select).ToArray().CopyTo(array, arrayIndex);

        public IEnumerator<T> GetEnumerator() => range.Enumerate().Select(select).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        public void Add(T item) => throw ReadOnly();

        public bool Remove(T item) => throw ReadOnly();

        public void Clear() => throw ReadOnly();

        private static NotSupportedException ReadOnly() => new("Keys and Values are read-only views. Change the dictionary itself.");
    }
}
