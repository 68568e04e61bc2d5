namespace Dike;

/// <summary>The items of a state list or queue, and which of them the running command has borrowed. Every write is a splice.</summary>
internal sealed class SequenceStore<T>(int capacity) : IBorrowedValues
{
    private readonly RingBuffer<T> _items = new(capacity >= 0 ? capacity : throw new ArgumentOutOfRangeException(nameof(capacity)));

    // One flag per item, once any was borrowed. The two fields after it find the set flags without a search of the whole sequence.
    private RingBuffer<bool>? _isBorrowed;
    private List<int>? _borrowedAt;
    private int _shiftedFrom = int.MaxValue;

    // An item's position is its index plus this, so that adding and removing at the front changes no position.
    private int _origin;
    private int _version;

    public int Count => _items.Count;

    /// <summary>Null unless the collection is a member of a machine on a node.</summary>
    public StateCodec<T>? Codec { get; private set; }

    private ChangeLog? Log => Codec is null ? null : ChangeLog.Current;

    public void Bind(StateCodec<T> codec)
    {
        Codec = codec;
        for (int index = 0; index < Count; index++)
        {
            codec.Check(_items[index]);
            _items[index] = codec.Copy(_items[index]);
        }
    }

    public T Get(int index)
    {
        RequireIndex(index, Count);
        if (Codec is { IsMutable: true } && Log is { } log && _isBorrowed?[index] != true)
        {
            log.Apply(new Change(this, index, 1, [Codec.Copy(_items[index])]));
            Borrow(index, log);
        }

        return _items[index];
    }

    public void Splice(int index, int removed, params ReadOnlySpan<T> added)
    {
        RequireIndex(index, Count - removed + 1);
        _version++;
        if (Log is not { } log)
        {
            Replace(index, removed, added);
            return;
        }

        bool borrows = false;
        foreach (T item in added)
        {
            borrows |= Codec!.Admit(item, log);
        }

        NoteShift(index, removed, added.Length);
        log.Apply(new Change(this, index, removed, added.ToArray()));
        for (int offset = 0; borrows && offset < added.Length; offset++)
        {
            Borrow(index + offset, log);
        }
    }

    /// <summary>Borrows nothing, because <c>Equals</c> is trusted to change nothing.</summary>
    public int IndexOf(T item)
    {
        for (int index = 0; index < Count; index++)
        {
            if (EqualityComparer<T>.Default.Equals(_items[index], item))
            {
                return index;
            }
        }

        return -1;
    }

    public T[] ToArray() => [.. Enumerable.Range(0, Count).Select(Get)];

    public IEnumerator<T> GetEnumerator()
    {
        int version = _version;
        for (int index = 0; index < Count; index++)
        {
            yield return Get(index);
            if (version != _version)
            {
                throw StateCollections.Modified();
            }
        }
    }

    /// <inheritdoc cref="IStateCollection.Weigh"/>
    public long Weigh(long most)
    {
        long work = (long)Count * CollectionImage.WorkPerEntry;
        for (int index = 0; index < Count && work <= most; index++)
        {
            work += Codec!.LengthOf(_items[index]);
        }

        return work;
    }

    public CollectionImage Capture() => CollectionImage.OfSequence(_items.ToArray(Count), Codec!);

    public void Settle(ChangeLog log, SharedObjects shared)
    {
        foreach (int index in BorrowedIndices())
        {
            log.Apply(new Change(this, index, 1, [Codec!.Settle(_items[index], shared)]));
        }
    }

    public void Release()
    {
        foreach (int index in BorrowedIndices())
        {
            _isBorrowed![index] = false;
        }

        (_borrowedAt, _shiftedFrom, _origin) = (null, int.MaxValue, 0);
    }

    private static void RequireIndex(int index, int end)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, end);
    }

    private IEnumerable<int> BorrowedIndices()
    {
        foreach (int position in _borrowedAt!)
        {
            if ((uint)(position - _origin) < (uint)Count && _isBorrowed![position - _origin])
            {
                yield return position - _origin;
            }
        }

        for (long index = Math.Max(0, (long)_shiftedFrom - _origin); index < Count; index++)
        {
            if (_isBorrowed![(int)index])
            {
                yield return (int)index;
            }
        }
    }

    private void NoteShift(int index, int removed, int added)
    {
        if (_borrowedAt is not null && index == 0)
        {
            _origin += removed - added;
        }
        else if (_borrowedAt is not null && removed != added)
        {
            _shiftedFrom = Math.Min(_shiftedFrom, _origin + index);
        }
    }

    private void Borrow(int index, ChangeLog log)
    {
        if (_borrowedAt is null)
        {
            _borrowedAt = [];
            log.Enlist(this);
        }

        if (_isBorrowed is null)
        {
            _isBorrowed = new(Count);
            _isBorrowed.Resize(0, 0, Count);
        }

        _isBorrowed[index] = true;
        _borrowedAt.Add(_origin + index);
    }

    private void Replace(int index, int removed, ReadOnlySpan<T> added)
    {
        _items.Resize(index, removed, added.Length);
        _isBorrowed?.Resize(index, removed, added.Length);
        for (int offset = 0; offset < added.Length; offset++)
        {
            _items[index + offset] = added[offset];
            _isBorrowed?[index + offset] = false;
        }
    }

    private sealed class Change(SequenceStore<T> store, int index, int removed, T[] added) : IChange
    {
        public void Swap()
        {
            T[] old = removed == 0 ? [] : new T[removed];
            for (int offset = 0; offset < removed; offset++)
            {
                old[offset] = store._items[index + offset];
            }

            store.Replace(index, removed, added);
            (removed, added) = (added.Length, old);
        }

        public void List(List<WrittenValue> values, bool isAdded) => values.AddRange(added.Select(item => store.Codec!.Written(item, 0, isAdded)));
    }
}
