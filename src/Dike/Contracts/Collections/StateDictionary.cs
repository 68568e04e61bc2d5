using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Dike;

/// <summary>
/// A dictionary for large state: a command costs only as much as the entries that it reads or writes. It enumerates in the same order on
/// every replica: strings by ordinal; numbers, enums, GUIDs and times ascending; other keys by their serialized bytes.
/// </summary>
/// <remarks>
/// Declare it as a <c>readonly</c> field of a state machine. It is stored like <see cref="Dictionary{TKey, TValue}"/>, and reads that type's data.
/// </remarks>
/// <typeparam name="TKey">The keys, which must be immutable and compare by value.</typeparam>
/// <typeparam name="TValue">The values, which may be mutable.</typeparam>
public sealed class StateDictionary<TKey, TValue> : IDictionary<TKey, TValue>, IReadOnlyDictionary<TKey, TValue>, IStateCollection
    where TKey : notnull
{
    /// <summary>Creates an empty dictionary.</summary>
    public StateDictionary()
        : this(0)
    {
    }

    /// <summary>Creates an empty dictionary that uses <paramref name="comparer"/>.</summary>
    public StateDictionary(IEqualityComparer<TKey>? comparer)
        : this(0, comparer)
    {
    }

    /// <summary>Creates an empty dictionary with room for <paramref name="capacity"/> entries.</summary>
    public StateDictionary(int capacity, IEqualityComparer<TKey>? comparer = null) =>
        Store = new(capacity, comparer ?? EqualityComparer<TKey>.Default);

    /// <summary>Creates a dictionary of the entries of <paramref name="collection"/>.</summary>
    public StateDictionary(IEnumerable<KeyValuePair<TKey, TValue>> collection, IEqualityComparer<TKey>? comparer = null)
        : this(0, comparer) => collection.ToList().ForEach(Add);

    /// <inheritdoc cref="Dictionary{TKey, TValue}.Count"/>
    public int Count => Store.Entries.Count;

    /// <inheritdoc cref="Dictionary{TKey, TValue}.Comparer"/>
    public IEqualityComparer<TKey> Comparer => Store.Comparer;

    /// <summary>A live view of the keys, in order. Enumerating it touches no value.</summary>
    public IReadOnlyCollection<TKey> Keys => new View<TKey>(this, LiveKeys(Store).Where(ContainsKey), ContainsKey);

    /// <summary>A live view of the values, in the order of their keys.</summary>
    public IReadOnlyCollection<TValue> Values => new View<TValue>(this, Entries().Select(static entry => entry.Value), ContainsValue);

    ICollection<TKey> IDictionary<TKey, TValue>.Keys => (ICollection<TKey>)Keys;

    ICollection<TValue> IDictionary<TKey, TValue>.Values => (ICollection<TValue>)Values;

    IEnumerable<TKey> IReadOnlyDictionary<TKey, TValue>.Keys => Keys;

    IEnumerable<TValue> IReadOnlyDictionary<TKey, TValue>.Values => Values;

    bool ICollection<KeyValuePair<TKey, TValue>>.IsReadOnly => false;

    string IStateCollection.Member => Store.KeyCodec!.Member;

    internal DictionaryStore<TKey, TValue> Store { get; set; }

    /// <inheritdoc cref="Dictionary{TKey, TValue}.this[TKey]"/>
    public TValue this[TKey key]
    {
        get => TryGetValue(key, out TValue? value) ? value : throw new KeyNotFoundException($"The key '{key}' is not in the dictionary.");
        set => Store.Put(key, value, overwrites: true);
    }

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
    public bool TryAdd(TKey key, TValue value) => Store.Put(key, value, overwrites: false);

    /// <inheritdoc cref="Dictionary{TKey, TValue}.TryGetValue"/>
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value) => Store.TryGet(key, out value);

    /// <inheritdoc cref="Dictionary{TKey, TValue}.ContainsKey"/>
    public bool ContainsKey(TKey key) => Store.Entries.Contains(DictionaryStore<TKey, TValue>.Probe(key));

    /// <inheritdoc cref="Dictionary{TKey, TValue}.ContainsValue"/>
    public bool ContainsValue(TValue value) => Store.Entries.Any(entry => EqualityComparer<TValue>.Default.Equals(entry.Value, value));

    /// <inheritdoc/>
    public bool Remove(TKey key) => Store.Remove(DictionaryStore<TKey, TValue>.Probe(key));

    /// <inheritdoc cref="Dictionary{TKey, TValue}.Remove(TKey, out TValue)"/>
    public bool Remove(TKey key, [MaybeNullWhen(false)] out TValue value) => TryGetValue(key, out value) && Remove(key);

    /// <inheritdoc/>
    public void Clear() => Store.Clear();

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() => Entries().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    long IStateCollection.Weigh(long most) => Store.Weigh(most);

    CollectionImage IStateCollection.Capture() => Store.Capture();

    bool ICollection<KeyValuePair<TKey, TValue>>.Contains(KeyValuePair<TKey, TValue> item) => Has(item);

    bool ICollection<KeyValuePair<TKey, TValue>>.Remove(KeyValuePair<TKey, TValue> item) => Has(item) && Remove(item.Key);

    void ICollection<KeyValuePair<TKey, TValue>>.CopyTo(KeyValuePair<TKey, TValue>[] array, int arrayIndex) =>
        Entries().ToArray().CopyTo(array, arrayIndex);

    private bool Has(KeyValuePair<TKey, TValue> item) =>
        TryGetValue(item.Key, out TValue? value) && EqualityComparer<TValue>.Default.Equals(value, item.Value);

    private IEnumerable<KeyValuePair<TKey, TValue>> Entries()
    {
        foreach (TKey key in Store.OrderedKeys())
        {
            if (TryGetValue(key, out TValue? value))
            {
                yield return new(key, value);
            }
        }
    }

    /// <summary>A rollback or transaction replaces the store after the machine's constructor, which may have kept this view.</summary>
    private IEnumerable<TKey> LiveKeys(DictionaryStore<TKey, TValue> original)
    {
        foreach (TKey key in (ChangeLog.Current is { IsLegacy: true } ? original : Store).OrderedKeys())
        {
            yield return key;
        }
    }

    private sealed class View<T>(StateDictionary<TKey, TValue> owner, IEnumerable<T> items, Predicate<T> contains)
        : ICollection<T>, IReadOnlyCollection<T>
    {
        public int Count => owner.Count;

        public bool IsReadOnly => true;

        public bool Contains(T item) => contains(item);

        public void CopyTo(T[] array, int arrayIndex) => items.ToArray().CopyTo(array, arrayIndex);

        public IEnumerator<T> GetEnumerator() => items.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        public void Add(T item) => throw ReadOnly();

        public bool Remove(T item) => throw ReadOnly();

        public void Clear() => throw ReadOnly();

        private static NotSupportedException ReadOnly() => new("Keys and Values are read-only views. Change the dictionary itself.");
    }
}
