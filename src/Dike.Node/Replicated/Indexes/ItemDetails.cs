using System.Buffers;
using System.Buffers.Binary;

namespace Dike.Node.Replicated;

/// <summary>
/// What an index knows about the entry of an item, so that a look-up need not read the key's other items. On disk it is the entry's value; see
/// docs/internals/indexes.md.
/// </summary>
internal readonly ref struct ItemDetails
{
    private const int LengthsBytes = 4 * sizeof(ushort);

    /// <summary>The encoded values before the item.</summary>
    public ReadOnlySpan<byte> Head { get; init; }

    /// <summary>The encoded item.</summary>
    public ReadOnlySpan<byte> Item { get; init; }

    /// <summary>The key's next lower item, or no bytes.</summary>
    public ReadOnlySpan<byte> Previous { get; init; }

    /// <summary>The key's next higher item, or no bytes.</summary>
    public ReadOnlySpan<byte> Next { get; init; }

    /// <summary>The item as the state has it, or no bytes if that follows from <see cref="Item"/>.</summary>
    public ReadOnlySpan<byte> Spelling { get; init; }

    /// <summary>Most strings are ASCII, and are encoded as they are stored.</summary>
    public static ReadOnlySpan<byte> SpellingOf(ReadOnlySpan<byte> item, ReadOnlySpan<byte> stored)
    {
        bool isPlainText = BinaryPrimitives.TryReadInt32LittleEndian(stored, out int length)
            && length == item.Length - 2 && item[1..^1].SequenceEqual(stored[sizeof(int)..]);
        return isPlainText ? [] : stored;
    }

    public static ItemDetails Read(ReadOnlySpan<byte> entry, ReadOnlySpan<byte> value)
    {
        int head = BinaryPrimitives.ReadUInt16BigEndian(value);
        int item = BinaryPrimitives.ReadUInt16BigEndian(value[2..]);
        int previous = BinaryPrimitives.ReadUInt16BigEndian(value[4..]);
        int next = BinaryPrimitives.ReadUInt16BigEndian(value[6..]);
        return new()
        {
            Head = entry[..head],
            Item = entry.Slice(head, item),
            Previous = value.Slice(LengthsBytes, previous),
            Next = value.Slice(LengthsBytes + previous, next),
            Spelling = value[(LengthsBytes + previous + next)..],
        };
    }

    /// <summary>Valid until <paramref name="scratch"/> is used again.</summary>
    public ReadOnlySpan<byte> ToValue(ArrayBufferWriter<byte> scratch)
    {
        scratch.ResetWrittenCount();
        Span<byte> lengths = scratch.GetSpan(LengthsBytes);
        BinaryPrimitives.WriteUInt16BigEndian(lengths, (ushort)Head.Length);
        BinaryPrimitives.WriteUInt16BigEndian(lengths[2..], (ushort)Item.Length);
        BinaryPrimitives.WriteUInt16BigEndian(lengths[4..], (ushort)Previous.Length);
        BinaryPrimitives.WriteUInt16BigEndian(lengths[6..], (ushort)Next.Length);
        scratch.Advance(LengthsBytes);
        scratch.Write(Previous);
        scratch.Write(Next);
        scratch.Write(Spelling);
        return scratch.WrittenSpan;
    }

    /// <summary>The item as the state has it. No bytes stand for null.</summary>
    public byte[] ToStored()
    {
        if (!Spelling.IsEmpty || Item.Length < 2)
        {
            return Spelling.ToArray();
        }

        byte[] stored = [0, 0, 0, 0, .. Item[1..^1]];
        BinaryPrimitives.WriteInt32LittleEndian(stored, Item.Length - 2);
        return stored;
    }

    /// <summary>Compares the details of two equal entries.</summary>
    public bool IsSame(ItemDetails other) =>
        Previous.SequenceEqual(other.Previous) && Next.SequenceEqual(other.Next) && Spelling.SequenceEqual(other.Spelling);
}
