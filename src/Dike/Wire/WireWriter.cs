using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Dike.Wire;

/// <summary>
/// Writes the primitive forms that every frame, peer message and log payload is made of: little-endian integers, length-prefixed UTF-8 and bytes.
/// The format's single definition; <see cref="WireReader"/> is its mirror.
/// </summary>
internal readonly struct WireWriter(IBufferWriter<byte> output)
{
    public void Byte(byte value)
    {
        output.GetSpan(1)[0] = value;
        output.Advance(1);
    }

    public void Bool(bool value) => Byte(value ? (byte)1 : (byte)0);

    public void UInt16(ushort value)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(output.GetSpan(sizeof(ushort)), value);
        output.Advance(sizeof(ushort));
    }

    public void Int32(int value)
    {
        BinaryPrimitives.WriteInt32LittleEndian(output.GetSpan(sizeof(int)), value);
        output.Advance(sizeof(int));
    }

    public void UInt32(uint value)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(output.GetSpan(sizeof(uint)), value);
        output.Advance(sizeof(uint));
    }

    public void Int64(long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(output.GetSpan(sizeof(long)), value);
        output.Advance(sizeof(long));
    }

    public void UInt64(ulong value)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(output.GetSpan(sizeof(ulong)), value);
        output.Advance(sizeof(ulong));
    }

    /// <summary>Session start, nonce and sequence, then the sequence up to which the session is answered.</summary>
    public void Command(in CommandId id, ulong answeredUpTo)
    {
        Span<byte> span = output.GetSpan(32);
        BinaryPrimitives.WriteInt64LittleEndian(span, id.SessionStart);
        BinaryPrimitives.WriteUInt64LittleEndian(span[8..], id.SessionNonce);
        BinaryPrimitives.WriteUInt64LittleEndian(span[16..], id.Sequence);
        BinaryPrimitives.WriteUInt64LittleEndian(span[24..], answeredUpTo);
        output.Advance(32);
    }

    /// <summary>16 bytes in the order in which a GUID is printed.</summary>
    public void Guid(Guid value)
    {
        Span<byte> span = output.GetSpan(16);
        bool fits = value.TryWriteBytes(span, bigEndian: true, out int written);
        WireFormat.Require(fits && written == 16);
        output.Advance(16);
    }

    /// <summary>Length in bytes as UInt32, then UTF-8.</summary>
    public void String(string value)
    {
        // Nearly all are ASCII, whose length need not be counted first.
        Span<byte> span = output.GetSpan(sizeof(uint) + value.Length);
        if (Ascii.FromUtf16(value, span[sizeof(uint)..], out int length) != OperationStatus.Done)
        {
            span = output.GetSpan(sizeof(uint) + Encoding.UTF8.GetByteCount(value));
            length = Encoding.UTF8.GetBytes(value, span[sizeof(uint)..]);
        }

        BinaryPrimitives.WriteInt32LittleEndian(span, length);
        output.Advance(sizeof(uint) + length);
    }

    /// <summary>Length as UInt32, then the bytes.</summary>
    public void Bytes(ReadOnlySpan<byte> value)
    {
        Span<byte> span = output.GetSpan(sizeof(uint) + value.Length);
        BinaryPrimitives.WriteInt32LittleEndian(span, value.Length);
        value.CopyTo(span[sizeof(uint)..]);
        output.Advance(sizeof(uint) + value.Length);
    }

    /// <summary>Bytes that another writer made, without a length: their own form says where they end.</summary>
    public void Raw(ReadOnlySpan<byte> value) => output.Write(value);

    public void UInt128(UInt128 value)
    {
        UInt64((ulong)(value >> 64));
        UInt64((ulong)(value & ulong.MaxValue));
    }
}
