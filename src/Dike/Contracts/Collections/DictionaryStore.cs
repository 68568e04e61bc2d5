using System.Diagnostics.CodeAnalysis;

namespace Dike;

/// <summary>The entries of a <see cref="StateDictionary{TKey, TValue}"/>, and which values the running command has borrowed.</summary>
internal sealed class DictionaryStore<TKey, TValue>(int capacity, IEqualityComparer<TKey> comparer)
    : KeyedStore<TKey, KeyValuePair<TKey, TValue>>(new(capacity, new ByKey(comparer)), static entry => entry.Key), IBorrowedValues
    where TKey : notnull
{
    private StateCodec<TValue>? _codec;
    private HashSet<TKey>? _borrowed;

    public IEqualityComparer<TKey> Comparer { get; } = comparer;

    /// <summary>An entry to search with.</summary>
    public static KeyValuePair<TKey, TValue> Probe(TKey key) => key is null ? throw new ArgumentNullException(nameof(key)) : new(key, default!);

    public void Bind(StateCodec<TKey> keys, StateCodec<TValue> values)
    {
        Bind(keys);
        _codec = values;
        foreach ((TKey key, TValue value) in Entries.ToArray())
        {
            values.Check(value);
            Write(new(key, values.Copy(value)), isPresent: true, log: null);
        }
    }

    public bool TryGet(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        bool isFound = Entries.TryGetValue(Probe(key), out KeyValuePair<TKey, TValue> entry);
        value = entry.Value;
        if (isFound && _codec is { IsMutable: true } && Log is { } log && _borrowed?.Contains(key) != true)
        {
            value = _codec.Copy(value);
            Write(new(entry.Key, value), isPresent: true, log);
            Borrow(key, log);
        }

        return isFound;
    }

    public bool Put(TKey key, TValue value, bool overwrites)
    {
        bool isFound = Entries.TryGetValue(Probe(key), out KeyValuePair<TKey, TValue> entry);
        if (isFound && !overwrites)
        {
            return false;
        }

        ChangeLog? log = Log;
        if (log is not null && _codec!.Admit(value, log))
        {
            Borrow(key, log);
        }

        if (isFound)
        {
            Write(new(entry.Key, value), isPresent: true, log);
        }
        else
        {
            Add(new(key, value));
        }

        return true;
    }

    public void Settle(ChangeLog log, SharedObjects shared)
    {
        foreach (TKey key in _borrowed!)
        {
            if (Entries.TryGetValue(Probe(key), out KeyValuePair<TKey, TValue> entry))
            {
                Write(new(entry.Key, _codec!.Settle(entry.Value, shared)), isPresent: true, log);
            }
        }
    }

    public void Release() => _borrowed = null;

    public CollectionImage Capture() => CollectionImage.OfDictionary(Entries.ToArray(), KeyCodec!, _codec!);

    protected override int LengthOfValue(KeyValuePair<TKey, TValue> entry) => _codec!.LengthOf(entry.Value);

    protected override void List(KeyValuePair<TKey, TValue> entry, List<WrittenValue> values, bool isAdded)
    {
        base.List(entry, values, isAdded);
        values.Add(_codec!.Written(entry.Value, 1, isAdded));
    }

    private void Borrow(TKey key, ChangeLog log)
    {
        if (_borrowed is null)
        {
            _borrowed = new(Comparer);
            log.Enlist(this);
        }

        _borrowed.Add(key);
    }

    private sealed class ByKey(IEqualityComparer<TKey> keys) : IEqualityComparer<KeyValuePair<TKey, TValue>>
    {
        public bool Equals(KeyValuePair<TKey, TValue> x, KeyValuePair<TKey, TValue> y) => keys.Equals(x.Key, y.Key);

        public int GetHashCode(KeyValuePair<TKey, TValue> obj) => keys.GetHashCode(obj.Key);
    }
}
