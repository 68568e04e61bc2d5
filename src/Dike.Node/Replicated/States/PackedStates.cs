using System.Text;
using Dike.Node.Packed;

namespace Dike.Node.Replicated;

/// <summary>The keys of a group in ordinal order, each with its last changed slot and its last export in this build's layout.</summary>
internal sealed class PackedStates
{
    private const int KeysAtOnce = 64;
    private const int MaxSlotBytes = 9;

    // UTF-16 sorts U+E000 to U+FFFF after the surrogates, and UTF-8 before. Their two lead bytes are moved to two that UTF-8 never uses.
    private const byte LeadByte = 0xEE;
    private const byte MovedLeadByte = 0xFE;

    private readonly PackedMap _map = new();
    private byte[] _key = [];

    public int Count => _map.Count;

    /// <summary>The state is valid until the next change.</summary>
    public bool TryGet(string key, out ReadOnlyMemory<byte> state, out long changed)
    {
        bool isFound = _map.TryGet(Encode(key), out state);
        ReadOnlySpan<byte> value = state.Span;
        (int length, changed) = (0, 0);
        for (bool hasMore = isFound; hasMore; length++)
        {
            changed |= (value[length] & 0x7FL) << (7 * length);
            hasMore = value[length] >= 0x80;
        }

        state = state[length..];
        return isFound;
    }

    public void Put(string key, ReadOnlySpan<byte> state, long changed)
    {
        Span<byte> slot = stackalloc byte[MaxSlotBytes];
        int length = 0;
        for (; changed >= 0x80; changed >>= 7)
        {
            slot[length++] = (byte)((changed & 0x7F) | 0x80);
        }

        slot[length++] = (byte)changed;
        Span<byte> value = _map.Put(Encode(key), length + state.Length);
        slot[..length].CopyTo(value);
        state.CopyTo(value[length..]);
    }

    public bool Remove(string key) => _map.Remove(Encode(key));

    /// <summary>The keys from one on. Their states may be written meanwhile.</summary>
    public IEnumerable<string> KeysFrom(string first)
    {
        while (_map.From(Encode(first)).Take(KeysAtOnce).Select(Decode).ToArray() is [.., string last] keys)
        {
            foreach (string key in keys)
            {
                yield return key;
            }

            first = last + '\0';
        }
    }

    private static string Decode(PackedRecord record)
    {
        ReadOnlySpan<byte> key = record.Key.Span;
        return Encoding.UTF8.GetString(Ascii.IsValid(key) ? key : Move(key.ToArray(), MovedLeadByte, LeadByte));
    }

    private static Span<byte> Move(Span<byte> key, byte from, byte to)
    {
        key.Replace(from, to);
        key.Replace((byte)(from + 1), (byte)(to + 1));
        return key;
    }

    private Span<byte> Encode(string key)
    {
        if (_key.Length < 3 * key.Length)
        {
            _key = new byte[4 * key.Length];
        }

        Span<byte> bytes = _key.AsSpan(0, Encoding.UTF8.GetBytes(key, _key));
        return bytes.Length == key.Length ? bytes : Move(bytes, LeadByte, MovedLeadByte);
    }
}
