namespace Dike;

/// <summary>The hash table of a state set or dictionary. It logs its writes, and sorts its keys from the first enumeration on.</summary>
/// <remarks>It is a set of entries because a rollback needs the stored key, which may be spelled differently from an equal one.</remarks>
internal class KeyedStore<TKey, TEntry>(HashSet<TEntry> entries, Func<TEntry, TKey> keyOf)
{
    private KeyOrder<TKey>? _order;
    private long _stamp;
    private int _additions;

    /// <summary>For reading only. Their order differs between replicas.</summary>
    public HashSet<TEntry> Entries => entries;

    /// <summary>Null unless the collection is a member of a machine on a node.</summary>
    public StateCodec<TKey>? KeyCodec { get; private set; }

    protected ChangeLog? Log => KeyCodec is null ? null : ChangeLog.Current;

    public void Bind(StateCodec<TKey> codec)
    {
        KeyCodec = codec;
        foreach (TEntry entry in entries)
        {
            codec.Check(keyOf(entry));
        }
    }

    /// <summary>Adds an entry whose key is absent.</summary>
    public void Add(TEntry entry)
    {
        if (Log is not null)
        {
            KeyCodec!.Check(keyOf(entry));
        }

        _additions++;
        Write(entry, isPresent: true, Log);
    }

    public bool Remove(TEntry entry)
    {
        bool isFound = entries.Contains(entry);
        if (isFound)
        {
            Write(entry, isPresent: false, Log);
        }

        return isFound;
    }

    public void Clear()
    {
        _order = null;
        foreach (TEntry entry in entries.ToArray())
        {
            Write(entry, isPresent: false, Log);
        }
    }

    /// <summary>The keys in order, including those that are removed during the enumeration.</summary>
    public IEnumerable<TKey> OrderedKeys()
    {
        int additions = _additions;
        foreach (TKey key in Sorted())
        {
            yield return key;
            if (additions != _additions)
            {
                throw StateCollections.Modified();
            }
        }
    }

    /// <inheritdoc cref="IStateCollection.Weigh"/>
    public long Weigh(long most)
    {
        long work = (long)entries.Count * CollectionImage.WorkPerEntry;

        // How far the sum has passed the limit depends on the set's order, so that is not told.
        return work > most || entries.Any(IsPassedWith) ? most + 1 : work;

        bool IsPassedWith(TEntry entry)
        {
            work += KeyCodec!.LengthOf(keyOf(entry)) + LengthOfValue(entry);
            return work > most;
        }
    }

    protected virtual int LengthOfValue(TEntry entry) => 0;

    protected virtual void List(TEntry entry, List<WrittenValue> values, bool isAdded) => values.Add(KeyCodec!.Written(keyOf(entry), 0, isAdded));

    protected void Write(TEntry entry, bool isPresent, ChangeLog? log)
    {
        if (log is null)
        {
            Exchange(entry, isPresent);
        }
        else
        {
            log.Apply(new Change(this, entry, isPresent));
        }
    }

    // A reply delegate that wrongly enumerates on another thread must not leave a stale order behind, hence the stamp.
    private KeyOrder<TKey>? CurrentOrder() => _order is { } order && order.Stamp == _stamp ? order : null;

    private IEnumerable<TKey> Sorted()
    {
        if (CurrentOrder() is { } known)
        {
            return known.Snapshot;
        }

        long stamp = _stamp;
        TKey[] keys = Array.ConvertAll(entries.ToArray(), keyOf.Invoke);
        var order = KeyOrder<TKey>.Of(keys, KeyCodec);
        order?.Stamp = stamp;
        _order = order;
        return keys;
    }

    private (TEntry Entry, bool WasPresent) Exchange(TEntry entry, bool isPresent)
    {
        KeyOrder<TKey>? order = CurrentOrder();
        bool wasPresent = entries.TryGetValue(entry, out TEntry? old) && entries.Remove(entry);
        if (isPresent)
        {
            entries.Add(entry);
        }

        _stamp++;
        if (isPresent && !wasPresent)
        {
            order?.Add(keyOf(entry));
        }
        else if (wasPresent && !isPresent)
        {
            order?.Remove(keyOf(old!));
        }

        order?.Stamp = _stamp;
        return (wasPresent ? old! : entry, wasPresent);
    }

    private sealed class Change(KeyedStore<TKey, TEntry> store, TEntry entry, bool isPresent) : IChange
    {
        public void Swap() => (entry, isPresent) = store.Exchange(entry, isPresent);

        public void List(List<WrittenValue> values, bool isAdded)
        {
            if (isPresent)
            {
                store.List(entry, values, isAdded);
            }
        }
    }
}
