using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Packed;

/// <summary>
/// A slotted page of a <see cref="PackedMap"/>: a header, the records in key order, free space, and the records' offsets from the end backwards.
/// A record is the length of its key, the key and the value. It is never stored, so it has the machine's byte order.
/// </summary>
internal readonly struct PackedPage
{
    /// <summary>Only a page of one record is larger, so an offset fits 16 bits.</summary>
    public const int MaxBytes = 4096;

    public const int HeaderBytes = 3 * sizeof(int);
    public const int BytesPerRecord = 2 * sizeof(ushort);

    private readonly byte[] _bytes;

    public PackedPage(int capacity, int epoch)
    {
        _bytes = GC.AllocateUninitializedArray<byte>(capacity);
        (Count, End, Epoch) = (0, HeaderBytes, epoch);
    }

    public int Count { get => Field(0); private set => Field(0) = value; }

    /// <summary>The map's epoch when the page was made. An older page is shared with a view, and must not change.</summary>
    public int Epoch { get => Field(1); private set => Field(1) = value; }

    public int Capacity => _bytes.Length;

    /// <summary>The least capacity that holds the records.</summary>
    public int Size => End + (Count * sizeof(ushort));

    /// <summary>Reads no offset, which saves a search over pages a cache miss for each.</summary>
    public ReadOnlySpan<byte> FirstKey => KeyFrom(HeaderBytes);

    private int End { get => Field(2); set => Field(2) = value; }

    /// <summary>Makes the page older than any epoch.</summary>
    public void Share() => Epoch = -1;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> KeyAt(int index) => KeyFrom(Offset(index));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> ValueAt(int index) => _bytes.AsSpan((Offset(index) + sizeof(ushort) + KeyAt(index).Length)..StartOf(index + 1));

    public PackedRecord RecordAt(int index)
    {
        int key = Offset(index) + sizeof(ushort);
        int value = key + KeyAt(index).Length;
        return new(_bytes.AsMemory(key..value), _bytes.AsMemory(value..StartOf(index + 1)));
    }

    /// <summary>The index of a key, or the complement of the index where it belongs.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int Search(ReadOnlySpan<byte> key)
    {
        (int low, int high) = (0, Count - 1);
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            int order = KeyAt(middle).SequenceCompareTo(key);
            if (order == 0)
            {
                return middle;
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return ~low;
    }

    /// <summary>The same, if the keys around an index settle it. Otherwise null: the key may even belong to another page.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int? SearchNear(ReadOnlySpan<byte> key, int index)
    {
        if (index >= Count)
        {
            return null;
        }

        int order = Math.Sign(key.SequenceCompareTo(KeyAt(index)));
        if (order == 0)
        {
            return index;
        }

        int neighbor = index + order;
        if (neighbor < 0 || neighbor == Count)
        {
            return null;
        }

        int neighborOrder = Math.Sign(key.SequenceCompareTo(KeyAt(neighbor)));
        if (neighborOrder == 0)
        {
            return neighbor;
        }

        return neighborOrder == order ? null : ~Math.Max(index, neighbor);
    }

    /// <summary>A new page with the records from one index up to another, and some free bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public PackedPage Copy(int from, int until, int freeBytes, int epoch)
    {
        ReadOnlySpan<byte> records = _bytes.AsSpan(StartOf(from)..StartOf(until));
        int end = HeaderBytes + records.Length;
        var copy = new PackedPage(end + ((until - from) * sizeof(ushort)) + freeBytes, epoch) { Count = until - from, End = end };
        records.CopyTo(copy._bytes.AsSpan(HeaderBytes));
        CopyOffsets(Offsets(from, until), copy.Offsets(0, until - from), HeaderBytes - StartOf(from));
        return copy;
    }

    /// <summary>Adds a record whose value is yet to be written.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Insert(int index, ReadOnlySpan<byte> key, int valueBytes)
    {
        (int start, int length) = (StartOf(index), sizeof(ushort) + key.Length + valueBytes);
        int size = Size + length + sizeof(ushort);
        Invariant.Require(size <= Capacity && (Count == 0 || size <= MaxBytes), $"{size} bytes in a page of {Capacity}");
        MoveTail(start, length);
        CopyOffsets(Offsets(index, Count), Offsets(index + 1, Count + 1), length);
        Count++;
        Offset(index) = (ushort)start;
        MemoryMarshal.Write(_bytes.AsSpan(start), checked((ushort)key.Length));
        key.CopyTo(_bytes.AsSpan(start + sizeof(ushort)));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Remove(int index)
    {
        int length = StartOf(index + 1) - Offset(index);
        MoveTail(StartOf(index + 1), -length);
        CopyOffsets(Offsets(index + 1, Count), Offsets(index, Count - 1), -length);
        Count--;
    }

    /// <summary>Changes the length of a value, which is then yet to be written.</summary>
    public void Resize(int index, int growth)
    {
        Invariant.Require(Size + growth <= Math.Min(Capacity, MaxBytes), $"{Size + growth} bytes in a page of {Capacity}");
        MoveTail(StartOf(index + 1), growth);
        CopyOffsets(Offsets(index + 1, Count), Offsets(index + 1, Count), growth);
    }

    /// <summary>Adds a distance to each offset. The two spans may overlap.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void CopyOffsets(ReadOnlySpan<ushort> source, Span<ushort> target, int distance)
    {
        source.CopyTo(target);
        Span<Vector<ushort>> vectors = MemoryMarshal.Cast<ushort, Vector<ushort>>(target);
        foreach (ref Vector<ushort> vector in vectors)
        {
            vector += new Vector<ushort>((ushort)distance);
        }

        foreach (ref ushort offset in target[(vectors.Length * Vector<ushort>.Count)..])
        {
            offset += (ushort)distance;
        }
    }

    /// <summary>Those of the records from one index up to another, the last first.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<ushort> Offsets(int from, int until) =>
        MemoryMarshal.Cast<byte, ushort>(_bytes.AsSpan(_bytes.Length - (until * sizeof(ushort)), (until - from) * sizeof(ushort)));

    private void MoveTail(int start, int distance)
    {
        _bytes.AsSpan(start..End).CopyTo(_bytes.AsSpan(start + distance));
        End += distance;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int StartOf(int index) => index < Count ? Offset(index) : End;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> KeyFrom(int start) => _bytes.AsSpan(start + sizeof(ushort), MemoryMarshal.Read<ushort>(_bytes.AsSpan(start)));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ref int Field(int index) => ref MemoryMarshal.AsRef<int>(_bytes.AsSpan(index * sizeof(int)));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ref ushort Offset(int index) => ref MemoryMarshal.AsRef<ushort>(_bytes.AsSpan(_bytes.Length - ((index + 1) * sizeof(ushort))));
}
