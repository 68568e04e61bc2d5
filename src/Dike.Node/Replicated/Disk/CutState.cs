using System.Buffers.Binary;
using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Stands in the record of a large state, whose bytes are in <see cref="RecordSpace.Pieces"/>. The store reads, copies and compacts a value
/// only as a whole, and all groups would wait for that. It never leaves the node.
/// </summary>
/// <param name="Side">Which of the key's two sets of pieces it has. The next state goes to the other, so this one stays whole meanwhile.</param>
/// <param name="Pieces">How many there are.</param>
/// <param name="Changed">The key's last changed slot.</param>
/// <param name="Length">The bytes of the state.</param>
/// <param name="Sum">The hash of the whole record.</param>
internal readonly record struct CutState(byte Side, int Pieces, long Changed, int Length, UInt128 Sum)
{
    /// <summary>No slot has these bytes, so a reader that takes it for a whole state fails.</summary>
    private static ReadOnlySpan<byte> Start => [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF];

    /// <summary>Null for any other record.</summary>
    public static CutState? Of(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (!value.StartsWith(Start) || key[0] != RecordSpace.States)
        {
            return null;
        }

        var reader = new WireReader(value[Start.Length..]);
        return new CutState(reader.Byte(), reader.Int32(), reader.Int64(), reader.Int32(), reader.UInt128());
    }

    /// <summary>The bytes of the state in a stored value of <see cref="RecordSpace.States"/>.</summary>
    public static int LengthOf(ReadOnlySpan<byte> value) =>
        Of([RecordSpace.States], value)?.Length ?? value.Length - RecordSlot.Read(value, out _);

    /// <summary>The whole form of a record that <paramref name="layer"/> shows.</summary>
    public static PackedRecord Join(Layer layer, PackedRecord record) =>
        Of(record.Key.Span, record.Value.Span) is { } cut ? record with { Value = cut.Read(layer, record.Key.Span) } : record;

    /// <summary>The whole records of a sealed layer, from a space on.</summary>
    public static IEnumerable<PackedRecord> Scan(Layer layer, byte[] first) =>
        layer.Scan(first, [RecordSpace.End]).Select(record => Join(layer, record));

    /// <summary>The share of the whole record. Its pieces count for nothing.</summary>
    public RecordTotals Weigh(ReadOnlySpan<byte> key) =>
        new(1, 0, 0, (long)key.Length + RecordSlot.Write(stackalloc byte[RecordSlot.MaxBytes], Changed).Length + Length, Sum);

    public byte[] KeyOf(ReadOnlySpan<byte> key, int piece)
    {
        byte[] whole = [RecordSpace.Pieces, 0, 0, 0, 0, .. key[1..], Side, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32BigEndian(whole.AsSpan(1), key.Length - 1);
        BinaryPrimitives.WriteInt32BigEndian(whole.AsSpan(^sizeof(int)), piece);
        return whole;
    }

    public ReadOnlyMemory<byte> Encode()
    {
        CutState cut = this;
        return Payloads.Encode(writer =>
        {
            writer.Raw(Start);
            writer.Byte(cut.Side);
            writer.Int32(cut.Pieces);
            writer.Int64(cut.Changed);
            writer.Int32(cut.Length);
            writer.UInt128(cut.Sum);
        });
    }

    public void DeletePieces(Layer layer, ReadOnlySpan<byte> key)
    {
        for (int piece = 0; piece < Pieces; piece++)
        {
            layer.Buffer!.Put(KeyOf(key, piece), valueBytes: 0);
        }
    }

    private byte[] Read(Layer layer, ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<byte> slot = RecordSlot.Write(stackalloc byte[RecordSlot.MaxBytes], Changed);
        byte[] value = GC.AllocateUninitializedArray<byte>(slot.Length + Length);
        slot.CopyTo(value);
        int filled = slot.Length;
        for (int piece = 0; piece < Pieces; piece++)
        {
            byte[] bytes = layer.Find(KeyOf(key, piece));
            bytes.CopyTo(value, filled);
            filled += bytes.Length;
        }

        Invariant.Require(filled == value.Length, $"the {Pieces} pieces of a state have {filled} of {value.Length} bytes");
        return value;
    }
}
