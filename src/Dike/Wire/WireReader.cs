using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Text;

namespace Dike.Wire;

/// <summary>Reads what <see cref="WireWriter"/> wrote. Every length is checked against the bytes that remain before anything is allocated.</summary>
/// <remarks>Throws <see cref="InvalidFrameException"/> where the bytes do not fit; never anything else.</remarks>
internal ref struct WireReader(ReadOnlySpan<byte> input)
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private ReadOnlySpan<byte> _rest = input;

    public readonly int Remaining => _rest.Length;

    public byte Byte() => Take(1)[0];

    /// <summary>The next byte, without taking it.</summary>
    public readonly byte Peek() => _rest.IsEmpty ? throw new InvalidFrameException("the frame ends before its fields do") : _rest[0];

    public bool Bool()
    {
        byte value = Byte();
        return value <= 1 ? value == 1 : throw Invalid($"a truth value is {value}, expected 0 or 1");
    }

    public ushort UInt16() => BinaryPrimitives.ReadUInt16LittleEndian(Take(sizeof(ushort)));

    public int Int32() => BinaryPrimitives.ReadInt32LittleEndian(Take(sizeof(int)));

    public uint UInt32() => BinaryPrimitives.ReadUInt32LittleEndian(Take(sizeof(uint)));

    public long Int64() => BinaryPrimitives.ReadInt64LittleEndian(Take(sizeof(long)));

    public ulong UInt64() => BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(ulong)));

    public UInt128 UInt128() => new(UInt64(), UInt64());

    public Guid Guid() => new(Take(16), bigEndian: true);

    public string String(int maxBytes) => Take(Length(maxBytes)) is { IsEmpty: false } bytes ? TextOf(bytes) : "";

    /// <summary>A string that is likely to equal another, which saves making it.</summary>
    public string String(int maxBytes, string likely) => Take(Length(maxBytes)) is var bytes && Ascii.Equals(bytes, likely) ? likely : TextOf(bytes);

    /// <summary>A string. A short ASCII one is taken from <paramref name="known"/> if it is there.</summary>
    public string String(int maxBytes, IKnownStrings? known)
    {
        ReadOnlySpan<byte> bytes = Take(Length(maxBytes));
        Span<char> text = stackalloc char[64];
        return known is not null && Ascii.ToUtf16(bytes, text, out int length) == OperationStatus.Done
            ? known.Find(text[..length]) ?? new string(text[..length])
            : TextOf(bytes);
    }

    /// <summary>A name that is likely to be the last one again, which saves making it.</summary>
    public string Name(ref string last)
    {
        ReadOnlySpan<byte> bytes = Take(Length(FrameLimits.MaxNameBytes));
        string known = last;
        return Ascii.Equals(bytes, known) ? known : last = TextOf(bytes);
    }

    public byte[] Bytes(int maxBytes) => Take(Length(maxBytes)).ToArray();

    /// <summary>Bytes or a string, without a copy.</summary>
    public ReadOnlySpan<byte> Span() => Take(Length(int.MaxValue));

    public void Skip(int bytes) => Take(bytes);

    /// <summary>A count of items that take at least <paramref name="minItemBytes"/> each.</summary>
    public int Count(int minItemBytes)
    {
        uint count = UInt32();
        return count * (ulong)minItemBytes <= (ulong)_rest.Length
            ? (int)count
            : throw Invalid($"{count} items of at least {minItemBytes} bytes announced, {_rest.Length} bytes remain");
    }

    /// <summary>A count of at most <paramref name="maxItems"/> items that take at least <paramref name="minItemBytes"/> each.</summary>
    public int Count(int minItemBytes, int maxItems)
    {
        int count = Count(minItemBytes);
        return count <= maxItems ? count : throw Invalid($"{count} items announced, at most {maxItems} are allowed here");
    }

    /// <summary>Refuses bytes behind the last field.</summary>
    public readonly void End()
    {
        if (_rest.Length != 0)
        {
            throw Invalid($"{_rest.Length} bytes remain behind the last field");
        }
    }

    private static string TextOf(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return StrictUtf8.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            throw new InvalidFrameException("a text is not UTF-8");
        }
    }

    // Formatted apart: otherwise each field that is read would pay for the room of a message.
    private static InvalidFrameException Invalid(FormattableString reason) => new(FormattableString.Invariant(reason));

    private static InvalidFrameException TooShort(int count, int left) => Invalid($"{count} bytes expected, {left} remain");

    private int Length(int maxBytes)
    {
        uint length = UInt32();
        return length <= (uint)maxBytes ? (int)length : throw Invalid($"{length} bytes announced, at most {maxBytes} are allowed here");
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> Take(int count)
    {
        if (count > _rest.Length)
        {
            throw TooShort(count, _rest.Length);
        }

        ReadOnlySpan<byte> taken = _rest[..count];
        _rest = _rest[count..];
        return taken;
    }
}
