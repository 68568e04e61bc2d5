namespace Dike;

/// <summary>One write to a state collection. It holds whichever side, old or new, is not in the collection.</summary>
internal interface IChange
{
    /// <summary>Undoes the write, or redoes it if it is undone.</summary>
    void Swap();

    /// <summary>Lists the side that it holds.</summary>
    void List(List<WrittenValue> values, bool isAdded);
}

/// <summary>A collection that has given mutable values to the running command, or taken some from it.</summary>
internal interface IBorrowedValues
{
    /// <summary>Checks those values and replaces them with copies.</summary>
    void Settle(ChangeLog log, SharedObjects shared);

    /// <summary>The command is over, so no value is borrowed.</summary>
    void Release();
}

/// <summary>The undo and redo log of one machine's state collections.</summary>
/// <remarks>
/// A command never sees a stored mutable value. Its first read writes a copy into the entry, and that copy is copied again when it succeeds.
/// So the log needs only references, and nothing outside a collection, not even a static, can change an entry later.
/// </remarks>
internal sealed class ChangeLog
{
    private const int KeptCapacity = 1_024;

    private readonly List<IChange> _changes = [];
    private readonly List<IBorrowedValues> _borrowed = [];

    /// <summary>The log of the command that runs on this thread. Null in queries, restores and unit tests.</summary>
    [field: ThreadStatic]
    public static ChangeLog? Current { get; set; }

    /// <summary>Whether the command was logged below feature level 4, and so must get the result that release 0.2 gave it.</summary>
    public bool IsLegacy { get; set; }

    /// <summary>Set when the command serializes a value that it could still dispose.</summary>
    public bool SawDisposable { get; set; }

    /// <summary>Whether every value that a command stored has been checked or rolled back.</summary>
    public bool IsSettled => _borrowed.Count == 0;

    /// <summary>Whether an exception has interrupted the last write, so that an undo may miss a part of it.</summary>
    public bool IsTorn { get; private set; }

    /// <summary>Takes both sides of each write, unless it is null.</summary>
    public List<WrittenValue>? Written { get; set; }

    public void Apply(IChange change)
    {
        IsTorn = true;
        List(change, isAdded: true);
        change.Swap();
        _changes.Add(change);
        List(change, isAdded: false);
        IsTorn = false;
    }

    public void Enlist(IBorrowedValues collection) => _borrowed.Add(collection);

    /// <summary>Ends a successful command. Throws if a value cannot be restored or is stored twice.</summary>
    public void Settle(SharedObjects shared)
    {
        foreach (IBorrowedValues collection in _borrowed)
        {
            collection.Settle(this, shared);
        }

        Release();
    }

    public void Undo()
    {
        Release();
        for (int index = _changes.Count - 1; index >= 0; index--)
        {
            _changes[index].Swap();
        }
    }

    public void Redo() => _changes.ForEach(static change => change.Swap());

    public void Clear()
    {
        Release();
        IsTorn = false;
        _changes.Clear();
        _changes.Capacity = Math.Min(_changes.Capacity, KeptCapacity);
    }

    private void List(IChange change, bool isAdded)
    {
        if (Written is not null)
        {
            change.List(Written, isAdded);
        }
    }

    private void Release()
    {
        _borrowed.ForEach(static collection => collection.Release());
        _borrowed.Clear();
    }
}
