namespace Dike;

/// <summary>The entries of a sorted state collection. It logs its writes by index, so a rollback or commit never calls the comparer.</summary>
/// <typeparam name="TKey">The keys.</typeparam>
/// <typeparam name="TValue">What is stored with each key.</typeparam>
internal sealed class SortedStore<TKey, TValue>(IComparer<TKey>? comparer)
{
    public CountedTree<TKey, TValue> Entries { get; set; } = new();

    public IComparer<TKey> Comparer { get; } = comparer ?? DefaultOrder<TKey>.Instance;

    /// <summary>Null unless the collection is a member of a machine on a node.</summary>
    public StateCodec<TKey>? KeyCodec { get; private set; }

    /// <summary>Lets an enumeration notice an insertion.</summary>
    public int Insertions { get; private set; }

    /// <summary>Describes what is stored with a key that is added, or removed. Null for a set.</summary>
    public Func<TValue, bool, WrittenValue>? WrittenOf { get; set; }

    private ChangeLog? Log => KeyCodec is null ? null : ChangeLog.Current;

    public void Bind(StateCodec<TKey> codec)
    {
        KeyCodec = codec;
        foreach ((TKey key, _) in Entries)
        {
            codec.Check(key);
        }
    }

    /// <summary>The index of the key, or the complement of the index that it would get.</summary>
    public int Find(TKey key) => Entries.Find(key, Comparer);

    public int CountBefore(TKey key) => Find(key) is var index && index < 0 ? ~index : index;

    public int CountThrough(TKey key) => Find(key) is var index && index < 0 ? ~index : index + 1;

    public void Insert(int index, TKey key, TValue value)
    {
        TKey restored = key;
        if (Log is not null)
        {
            KeyCodec!.Check(key);
            restored = KeyCodec.Copy(key);
        }

        // A restore compares other pairs than the search did. This runs every tie-breaker on the key while the command can still fail.
        if (Comparer.Compare(key, restored) != 0)
        {
            throw new InvalidOperationException(
                $"The comparer of '{KeyCodec?.Member ?? "a sorted state collection"}' must return 0 for a key and its copy, "
                + "or a restore would change the order. To keep duplicates, add a sequence number to the key.");
        }

        Insertions++;
        Apply(new Change(this, index, new(key, value), inserts: true));
    }

    public TValue RemoveAt(int index)
    {
        KeyValuePair<TKey, TValue> entry = Entries[index];
        Apply(new Change(this, index, entry, inserts: false));
        return entry.Value;
    }

    /// <inheritdoc cref="IStateCollection.Weigh"/>
    public long Weigh(long most, Func<TValue, int> lengthOfValue)
    {
        long work = (long)Entries.Count * CollectionImage.WorkPerEntry;
        for (int index = 0; index < Entries.Count && work <= most; index++)
        {
            (TKey key, TValue value) = Entries[index];
            work += KeyCodec!.LengthOf(key) + lengthOfValue(value);
        }

        return work;
    }

    private void Apply(Change change)
    {
        if (Log is { } log)
        {
            log.Apply(change);
        }
        else
        {
            change.Swap();
        }
    }

    private sealed class Change(SortedStore<TKey, TValue> store, int index, KeyValuePair<TKey, TValue> entry, bool inserts) : IChange
    {
        public void Swap()
        {
            if (inserts)
            {
                store.Entries.Insert(index, entry);
            }
            else
            {
                store.Entries.RemoveAt(index);
            }

            inserts = !inserts;
        }

        public void List(List<WrittenValue> values, bool isAdded)
        {
            if (!inserts)
            {
                return;
            }

            values.Add(store.KeyCodec!.Written(entry.Key, 0, isAdded));
            if (store.WrittenOf is { } writtenOf)
            {
                values.Add(writtenOf(entry.Value, isAdded));
            }
        }
    }
}
