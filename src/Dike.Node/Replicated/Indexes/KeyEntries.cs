using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// The entries of one key in the index of a collection, in order. They differ only in their item, so one array holds each item and a single copy
/// of the rest. Immutable. The default has no entries.
/// </summary>
internal readonly struct KeyEntries
{
    // The header, the head, the tail, where each item starts, where the last one ends, and the items.
    // An item is the length of its encoded value (2), that value, and its spelling.
    private readonly byte[]? _bytes;

    private KeyEntries(byte[] bytes) => _bytes = bytes;

    public int Count => _bytes is null ? 0 : Sizes.Count;

    public int MemoryBytes => _bytes?.Length ?? 0;

    /// <summary>The values before the item.</summary>
    public ReadOnlySpan<byte> Head => _bytes.AsSpan(Header.Bytes, Sizes.Head);

    /// <summary>The values after the item, and the key.</summary>
    private ReadOnlySpan<byte> Tail => _bytes.AsSpan(Header.Bytes + Sizes.Head, Sizes.Tail);

    private Header Sizes => MemoryMarshal.Read<Header>(_bytes);

    public bool IsSame(KeyEntries other) => _bytes.AsSpan().SequenceEqual(other._bytes);

    /// <summary>Whether equal items give equal entries in both.</summary>
    public bool SharesRestWith(KeyEntries other) => Count > 0 && other.Count > 0 && Head.SequenceEqual(other.Head) && Tail.SequenceEqual(other.Tail);

    /// <summary>The place of an encoded item, or -1.</summary>
    public int Find(ReadOnlySpan<byte> item)
    {
        for (int low = 0, high = Count - 1; low <= high;)
        {
            int middle = (low + high) >>> 1;
            int order = ItemAt(middle).SequenceCompareTo(item);
            if (order == 0)
            {
                return middle;
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return -1;
    }

    public ReadOnlySpan<byte> ItemAt(int place) => Split(place, out _);

    public ItemDetails DetailsAt(int place) => new()
    {
        Head = Head,
        Item = Split(place, out ReadOnlySpan<byte> spelling),
        Spelling = spelling,
        Previous = place > 0 ? ItemAt(place - 1) : [],
        Next = place + 1 < Count ? ItemAt(place + 1) : [],
    };

    public byte[] EntryAt(int place) => [.. Head, .. ItemAt(place), .. Tail, .. KeyOffsetAt(place, stackalloc byte[IndexEncoding.KeyOffsetBytes])];

    /// <summary>Valid until <paramref name="scratch"/> is used again.</summary>
    public ReadOnlySpan<byte> EntryAt(int place, ArrayBufferWriter<byte> scratch)
    {
        scratch.ResetWrittenCount();
        scratch.Write(Head);
        scratch.Write(ItemAt(place));
        scratch.Write(Tail);
        scratch.Write(KeyOffsetAt(place, stackalloc byte[IndexEncoding.KeyOffsetBytes]));
        return scratch.WrittenSpan;
    }

    /// <summary>Compares an entry with other bytes, without assembling it.</summary>
    public int CompareAt(int place, ReadOnlySpan<byte> other)
    {
        int order = ComparePart(Head, ref other);
        order = order != 0 ? order : ComparePart(ItemAt(place), ref other);
        order = order != 0 ? order : ComparePart(Tail, ref other);
        return order != 0 ? order : KeyOffsetAt(place, stackalloc byte[IndexEncoding.KeyOffsetBytes]).SequenceCompareTo(other);
    }

    private static int ComparePart(ReadOnlySpan<byte> part, ref ReadOnlySpan<byte> other)
    {
        int length = Math.Min(part.Length, other.Length);
        int order = part.SequenceCompareTo(other[..length]);
        other = other[length..];
        return order;
    }

    private ReadOnlySpan<byte> KeyOffsetAt(int place, Span<byte> output)
    {
        BinaryPrimitives.WriteUInt16BigEndian(output, (ushort)(Sizes.Head + ItemAt(place).Length + Sizes.KeyInTail));
        return output;
    }

    private ReadOnlySpan<byte> Split(int place, out ReadOnlySpan<byte> spelling)
    {
        Header sizes = Sizes;
        ReadOnlySpan<byte> edges = _bytes.AsSpan(Header.Bytes + sizes.Head + sizes.Tail + (place * sizeof(int)));
        ReadOnlySpan<byte> whole = _bytes.AsSpan(MemoryMarshal.Read<int>(edges)..MemoryMarshal.Read<int>(edges[sizeof(int)..]));
        int end = sizeof(ushort) + MemoryMarshal.Read<ushort>(whole);
        spelling = whole[end..];
        return whole[sizeof(ushort)..end];
    }

    [StructLayout(LayoutKind.Sequential, Pack = 2)]
    private readonly record struct Header(int Count, ushort Head, ushort Tail, ushort KeyInTail)
    {
        public const int Bytes = sizeof(int) + (3 * sizeof(ushort));
    }

    /// <summary>Gathers a key's items in the order of its state. Of equal items, the first gives the spelling.</summary>
    internal sealed class Builder
    {
        private readonly ArrayBufferWriter<byte> _values = new();
        private readonly List<Gathered> _items = [];

        /// <summary>The single entry of a state whose members cannot be found.</summary>
        public static KeyEntries Unreadable(string key)
        {
            var builder = new Builder();
            builder._items.Add(default);
            return builder.Build([IndexEncoding.Unreadable], [], key);
        }

        public void Add(IndexMember member, ReadOnlySpan<byte> stored)
        {
            int start = _values.WrittenCount;
            IndexEncoding.WriteValue(_values, member, stored);
            int length = _values.WrittenCount - start;
            ReadOnlySpan<byte> spelling = ItemDetails.SpellingOf(_values.WrittenSpan[start..], stored);
            _values.Write(spelling);
            _items.Add(new Gathered(start, (ushort)length, length + spelling.Length));
        }

        /// <summary>The other values are those of <paramref name="like"/>.</summary>
        public KeyEntries Build(KeyEntries like, string key) => Build(like.Head, like.Tail[..like.Sizes.KeyInTail], key);

        /// <param name="head">The encoded values before the item.</param>
        /// <param name="after">Those after it.</param>
        /// <param name="key">The key.</param>
        public KeyEntries Build(ReadOnlySpan<byte> head, ReadOnlySpan<byte> after, string key)
        {
            Invariant.Require(_items.Count > 0, "a collection without items has no null item");
            ReadOnlySpan<Gathered> items = SortDistinct();
            byte[] tail = [.. after, .. IndexEncoding.PrefixOf(key), 0];
            int edge = Header.Bytes + head.Length + tail.Length;
            int at = edge + ((items.Length + 1) * sizeof(int));
            int size = at;
            foreach (Gathered item in items)
            {
                size += sizeof(ushort) + item.Length;
            }

            byte[] bytes = new byte[size];
            MemoryMarshal.Write(bytes, new Header(items.Length, (ushort)head.Length, (ushort)tail.Length, (ushort)after.Length));
            head.CopyTo(bytes.AsSpan(Header.Bytes));
            tail.CopyTo(bytes.AsSpan(Header.Bytes + head.Length));
            foreach (Gathered item in items)
            {
                BitConverter.TryWriteBytes(bytes.AsSpan(edge), at);
                BitConverter.TryWriteBytes(bytes.AsSpan(at), item.EncodedLength);
                _values.WrittenSpan.Slice(item.Start, item.Length).CopyTo(bytes.AsSpan(at + sizeof(ushort)));
                edge += sizeof(int);
                at += sizeof(ushort) + item.Length;
            }

            BitConverter.TryWriteBytes(bytes.AsSpan(edge), at);
            return new KeyEntries(bytes);
        }

        private Span<Gathered> SortDistinct()
        {
            Span<Gathered> items = CollectionsMarshal.AsSpan(_items);
            items.Sort((one, other) => Compare(one, other) is not 0 and int order ? order : one.Start.CompareTo(other.Start));
            int count = 1;
            foreach (Gathered item in items[1..])
            {
                if (Compare(items[count - 1], item) != 0)
                {
                    items[count++] = item;
                }
            }

            return items[..count];
        }

        private int Compare(Gathered one, Gathered other) =>
            _values.WrittenSpan.Slice(one.Start, one.EncodedLength).SequenceCompareTo(_values.WrittenSpan.Slice(other.Start, other.EncodedLength));

        private readonly record struct Gathered(int Start, ushort EncodedLength, int Length);
    }
}
