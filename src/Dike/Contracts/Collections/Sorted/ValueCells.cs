namespace Dike;

/// <summary>Reads and writes the values of a sorted state dictionary, and knows which ones the running command has borrowed.</summary>
internal sealed class ValueCells<T> : IBorrowedValues
{
    private List<Cell>? _borrowed;

    /// <summary>Null unless the collection is a member of a machine on a node.</summary>
    public StateCodec<T>? Codec { get; private set; }

    private ChangeLog? Log => Codec is null ? null : ChangeLog.Current;

    /// <summary>The entry was removed, so the command may store its value elsewhere.</summary>
    public static void Detach(Cell cell) => cell.IsBorrowed = false;

    public void Bind(StateCodec<T> codec, IEnumerable<Cell> cells)
    {
        Codec = codec;
        foreach (Cell cell in cells)
        {
            codec.Check(cell.Value);
            cell.Value = codec.Copy(cell.Value);
        }
    }

    /// <inheritdoc cref="StateCodec{T}.Admit"/>
    public bool Admit(T value) => Log is { } log && Codec!.Admit(value, log);

    /// <summary>The value that a cell has now, as its entry comes or goes.</summary>
    public WrittenValue Written(Cell cell, bool isAdded) => Codec!.Written(cell.Value, 1, isAdded);

    public T Read(Cell cell)
    {
        if (Codec is { IsMutable: true } && !cell.IsBorrowed && Log is not null)
        {
            Write(cell, Codec.Copy(cell.Value), borrows: true);
        }

        return cell.Value;
    }

    public void Write(Cell cell, T value, bool borrows)
    {
        if (Log is not { } log)
        {
            cell.Value = value;
            return;
        }

        log.Apply(new Change(Codec!, cell, value));
        if (borrows && !cell.IsBorrowed)
        {
            Borrow(cell, log);
        }
    }

    public void Settle(ChangeLog log, SharedObjects shared)
    {
        foreach (Cell cell in _borrowed!.Where(static cell => cell.IsBorrowed))
        {
            log.Apply(new Change(Codec!, cell, Codec!.Settle(cell.Value, shared)));
        }
    }

    public void Release()
    {
        _borrowed!.ForEach(Detach);
        _borrowed = null;
    }

    private void Borrow(Cell cell, ChangeLog log)
    {
        if (_borrowed is null)
        {
            _borrowed = [];
            log.Enlist(this);
        }

        cell.IsBorrowed = true;
        _borrowed.Add(cell);
    }

    /// <summary>Holds one value, so that replacing it needs no search.</summary>
    internal sealed class Cell
    {
        public T Value { get; set; } = default!;

        public bool IsBorrowed { get; set; }
    }

    private sealed class Change(StateCodec<T> codec, Cell cell, T value) : IChange
    {
        public void Swap() => (cell.Value, value) = (value, cell.Value);

        public void List(List<WrittenValue> values, bool isAdded) => values.Add(codec.Written(value, 1, isAdded));
    }
}
