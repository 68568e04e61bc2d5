using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A reusable buffer for one key of the <see cref="PackedStates"/>, whose bytes sort in the ordinal order of strings.</summary>
internal sealed class PackedKey
{
    // UTF-16 sorts U+E000 to U+FFFF after the surrogates, and UTF-8 before. Their two lead bytes are moved to two that UTF-8 never uses.
    private const byte LeadByte = 0xEE;
    private const byte MovedLeadByte = 0xFE;

    private byte[] _bytes = [];
    private int _length = -1;

    public bool IsSet => _length >= 0;

    public ReadOnlySpan<byte> Bytes => new(_bytes, 0, _length);

    public static ReadOnlySpan<byte> Utf8Of(ReadOnlySpan<byte> key) => Ascii.IsValid(key) ? key : Move(key.ToArray(), MovedLeadByte, LeadByte);

    /// <summary>A buffer that was never set is before every key.</summary>
    public bool IsBefore(ReadOnlySpan<byte> key) => !IsSet || Bytes.SequenceCompareTo(key) < 0;

    public void Set(ReadOnlySpan<byte> key) => key.CopyTo(Resize(key.Length));

    public ReadOnlySpan<byte> Encode(string key)
    {
        _length = Encoding.UTF8.GetBytes(key, Resize(3 * key.Length));
        return _length == key.Length ? Bytes : Move(_bytes.AsSpan(0, _length), LeadByte, MovedLeadByte);
    }

    /// <exception cref="InvalidFrameException">The bytes are not UTF-8.</exception>
    public ReadOnlySpan<byte> Encode(ReadOnlySpan<byte> utf8)
    {
        if (Ascii.IsValid(utf8))
        {
            return utf8;
        }

        if (!Utf8.IsValid(utf8))
        {
            throw new InvalidFrameException("a key is not UTF-8");
        }

        Set(utf8);
        return Move(_bytes.AsSpan(0, _length), LeadByte, MovedLeadByte);
    }

    private static Span<byte> Move(Span<byte> key, byte from, byte to)
    {
        key.Replace(from, to);
        key.Replace((byte)(from + 1), (byte)(to + 1));
        return key;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Resize(int length)
    {
        if (_bytes.Length < length)
        {
            _bytes = new byte[length + 32];
        }

        _length = length;
        return new Span<byte>(_bytes, 0, length);
    }
}
