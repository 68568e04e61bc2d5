using System.Runtime.CompilerServices;
using System.Text;
using DuckDB.NET.Native;
using static DuckDB.NET.Native.NativeMethods.Vectors;

namespace Dike.Sql.Engine;

/// <summary>One column of a chunk, in DuckDB's memory. It is valid as long as its chunk. No other class follows a pointer.</summary>
internal sealed unsafe class ValueVector
{
    private const int BitsPerWord = 64;
    private const int LongestInlineString = 12;

    private readonly nint _handle;
    private readonly bool _isStruct;
    private byte* _data;
    private int _capacity;

    /// <summary>How many items the lists of a vector that is being written have together.</summary>
    private int _items;

    public ValueVector(nint handle, SqlType type, int capacity)
    {
        _handle = handle;
        _isStruct = type.Id == DuckDBType.Struct;
        _data = (byte*)DuckDBVectorGetData(handle);
        _capacity = capacity;
        Children = type.IsList
            ? [new ValueVector(DuckDBListVectorGetChild(handle), type.Item, checked((int)DuckDBListVectorGetSize(handle)))]
            : [.. type.Children.Select((field, index) => new ValueVector(DuckDBStructVectorGetChild(handle, index), field.Type, capacity))];
    }

    /// <summary>The fields of a struct, or the one vector with the items of all lists.</summary>
    public ValueVector[] Children { get; }

    public static ValueVector[] AllOf(DuckDBDataChunk chunk, IEnumerable<SqlType> types, int capacity) =>
        [.. types.Select((type, index) => new ValueVector(NativeMethods.DataChunks.DuckDBDataChunkGetVector(chunk, index), type, capacity))];

    /// <summary>The bytes of a row. The size must be that of the vector's type.</summary>
    public Span<byte> Slot(int row, int size) => new(AddressOf(row, size), size);

    /// <summary>The value must have the size of the vector's type.</summary>
    public void Set<T>(int row, T value)
        where T : unmanaged => Unsafe.WriteUnaligned(AddressOf(row, sizeof(T)), value);

    /// <summary>Sets a blob, or a string that is valid UTF-8.</summary>
    public void SetBytes(int row, ReadOnlySpan<byte> bytes)
    {
        Span<byte> slot = Slot(row, sizeof(DuckDBString));
        if (bytes.Length <= LongestInlineString)
        {
            slot.Clear();
            slot[0] = (byte)bytes.Length;
            bytes.CopyTo(slot[sizeof(int)..]);
            return;
        }

        fixed (byte* start = bytes)
        {
            DuckDBUnsafeVectorAssignStringElementLength(_handle, (ulong)row, start, bytes.Length);
        }
    }

    public void SetText(int row, string text) => SetBytes(row, Encoding.UTF8.GetBytes(text));

    public void SetNull(int row)
    {
        RequireRow(row);
        DuckDBVectorEnsureValidityWritable(_handle);
        DuckDBVectorGetValidity(_handle)[row / BitsPerWord] &= ~(1UL << (row % BitsPerWord));

        // DuckDB reads a field without looking at its struct.
        foreach (ValueVector field in _isStruct ? Children : [])
        {
            field.SetNull(row);
        }
    }

    /// <summary>Makes a row a list, and returns the row of its first item in the child. The caller sets every item.</summary>
    public int SetList(int row, int count)
    {
        int first = _items;
        _items = checked(first + count);
        ValueVector child = Children[0];
        if (_items > child._capacity)
        {
            int capacity = (int)Math.Min(int.MaxValue, Math.Max(_items, 2L * child._capacity));
            if (DuckDBListVectorReserve(_handle, (ulong)capacity) != DuckDBState.Success)
            {
                throw new SqlException("A collection does not fit into memory.");
            }

            child.Follow(capacity);
        }

        Set(row, new ListEntry(first, count));
        return first;
    }

    /// <summary>Ends the writing.</summary>
    public void Seal()
    {
        if (_items > 0)
        {
            _ = DuckDBListVectorSetSize(_handle, (ulong)_items);
        }

        Array.ForEach(Children, child => child.Seal());
    }

    public bool IsNull(int row)
    {
        RequireRow(row);
        ulong* validity = DuckDBVectorGetValidity(_handle);
        return validity is not null && (validity[row / BitsPerWord] & (1UL << (row % BitsPerWord))) == 0;
    }

    /// <summary>The value must have the size of the vector's type.</summary>
    public T Get<T>(int row)
        where T : unmanaged => Unsafe.ReadUnaligned<T>(AddressOf(row, sizeof(T)));

    /// <summary>Of a string or a blob.</summary>
    public ReadOnlySpan<byte> GetBytes(int row)
    {
        byte* slot = AddressOf(row, sizeof(DuckDBString));
        int length = *(int*)slot;
        return new(length <= LongestInlineString ? slot + sizeof(int) : *(byte**)(slot + sizeof(long)), length);
    }

    public string GetText(int row) => Encoding.UTF8.GetString(GetBytes(row));

    /// <summary>The rows of a list's items in the child.</summary>
    public IEnumerable<int> GetList(int row)
    {
        ListEntry list = *(ListEntry*)AddressOf(row, sizeof(ListEntry));
        return Enumerable.Range(checked((int)list.First), checked((int)list.Count));
    }

    /// <summary>Finds the data again after DuckDB has moved it.</summary>
    private void Follow(int capacity)
    {
        _data = (byte*)DuckDBVectorGetData(_handle);
        _capacity = capacity;
        foreach (ValueVector field in _isStruct ? Children : [])
        {
            field.Follow(capacity);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private byte* AddressOf(int row, int size)
    {
        RequireRow(row);
        return _data + ((long)row * size);
    }

    private void RequireRow(int row) => ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)row, (uint)_capacity, nameof(row));

    private readonly record struct ListEntry(long First, long Count);
}
