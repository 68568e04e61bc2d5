using System.Buffers;
using System.Text;
using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The keys of a group in ordinal order, each with its last changed slot and its last export in this build's layout.</summary>
internal sealed class PackedStates
{
    private const int KeysAtOnce = 64;
    private const int MaxSlotBytes = 9;

    // UTF-16 sorts U+E000 to U+FFFF after the surrogates, and UTF-8 before. Their two lead bytes are moved to two that UTF-8 never uses.
    private const byte LeadByte = 0xEE;
    private const byte MovedLeadByte = 0xFE;

    private PackedMap _map = new();
    private DiskRecords? _disk;
    private byte[] _key = [RecordSpace.States];

    public int Count => _disk?.Totals.States ?? _map.Count;

    public long MemoryBytes => _map.Bytes;

    /// <returns>Where the state starts.</returns>
    public static int ReadSlot(ReadOnlySpan<byte> value, out long changed)
    {
        changed = 0;
        for (int index = 0; index < Math.Min(value.Length, MaxSlotBytes); index++)
        {
            changed |= (value[index] & 0x7FL) << (7 * index);
            if (value[index] < 0x80)
            {
                return index + 1;
            }
        }

        throw new InvalidFrameException("a key's record has no slot");
    }

    public static ReadOnlySpan<byte> Utf8Of(ReadOnlySpan<byte> key) => Ascii.IsValid(key) ? key : Move(key.ToArray(), MovedLeadByte, LeadByte);

    /// <summary>Decodes a record of <see cref="RecordSpace.States"/>.</summary>
    public static KeyRecord Unpack(PackedRecord record, uint layout) =>
        new(Decode(record.Key.Span[1..]), record.Value[ReadSlot(record.Value.Span, out long changed)..], layout, changed);

    /// <summary>Keeps all keys on disk from now on.</summary>
    public void MoveTo(DiskRecords disk)
    {
        foreach (PackedRecord record in _map.From([]))
        {
            disk.Put([RecordSpace.States, .. record.Key.Span], record.Value.Span);
        }

        (_disk, _map) = (disk, new());
    }

    /// <summary>The state is valid until the next change.</summary>
    public bool TryGet(string key, out ReadOnlyMemory<byte> state, out long changed)
    {
        bool isFound = _disk is null ? _map.TryGet(Encode(key), out state) : !(state = _disk.Find(Encode(key))).IsEmpty;
        changed = 0;
        state = isFound ? state[ReadSlot(state.Span, out changed)..] : default;
        return isFound;
    }

    /// <summary>The hash of a key's record on disk.</summary>
    public UInt128 HashOf(string key) => _disk!.HashOf(Encode(key));

    public void Put(string key, ReadOnlySpan<byte> state, long changed, Layer? frozen = null)
    {
        Span<byte> slot = stackalloc byte[MaxSlotBytes];
        int length = 0;
        for (; changed >= 0x80; changed >>= 7)
        {
            slot[length++] = (byte)((changed & 0x7F) | 0x80);
        }

        slot[length++] = (byte)changed;
        byte[]? rented = _disk is null ? null : ArrayPool<byte>.Shared.Rent(length + state.Length);
        Span<byte> value = rented is null ? _map.Put(Encode(key), length + state.Length) : rented.AsSpan(0, length + state.Length);
        slot[..length].CopyTo(value);
        state.CopyTo(value[length..]);
        if (rented is not null)
        {
            _disk!.Put(Encode(key), value, frozen);
            ArrayPool<byte>.Shared.Return(rented);
        }
    }

    public void Remove(string key)
    {
        _map.Remove(Encode(key));
        _disk?.Put(Encode(key), []);
    }

    /// <summary>The keys from one on. Their states may be written meanwhile.</summary>
    public IEnumerable<string> KeysFrom(string first) =>
        _disk?.Top.Scan(Encode(first).ToArray(), [RecordSpace.End]).Select(record => Decode(record.Key.Span[1..])) ?? KeysInMemory(first);

    private static string Decode(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(Utf8Of(key));

    private static Span<byte> Move(Span<byte> key, byte from, byte to)
    {
        key.Replace(from, to);
        key.Replace((byte)(from + 1), (byte)(to + 1));
        return key;
    }

    private IEnumerable<string> KeysInMemory(string first)
    {
        while (_map.From(Encode(first)).Take(KeysAtOnce).Select(record => Decode(record.Key.Span)).ToArray() is [.., string last] keys)
        {
            foreach (string key in keys)
            {
                yield return key;
            }

            first = last + '\0';
        }
    }

    /// <summary>On disk a key starts with its space.</summary>
    private Span<byte> Encode(string key)
    {
        if (_key.Length <= 3 * key.Length)
        {
            Array.Resize(ref _key, 4 * key.Length);
        }

        int length = Encoding.UTF8.GetBytes(key, _key.AsSpan(1));
        Span<byte> bytes = _disk is null ? _key.AsSpan(1, length) : _key.AsSpan(0, 1 + length);
        return length == key.Length ? bytes : Move(bytes, LeadByte, MovedLeadByte);
    }
}
