using System.Buffers;
using System.Buffers.Binary;
using Dike.Node.Packed;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The replicated part of idempotency records, packed in the order in which they expire, with an index by id.</summary>
internal sealed class PackedResults : IResultMap
{
    public const int TimeBytes = sizeof(long);
    public const int KeyBytes = TimeBytes + 16;

    /// <summary>Ids are cryptographic hashes, so few share this much.</summary>
    private const int PrefixBytes = 4;

    private const int IndexBytes = PrefixBytes + TimeBytes;

    /// <summary>What the keys of one record take in both maps, with their share of the pages' headers and free space.</summary>
    public const int BytesPerRecord = KeyBytes + IndexBytes + (2 * PackedPage.BytesPerRecord) + 10;

    private const int ScratchBytes = 1024;

    // From the expiry and the id to the origin and the result.
    private readonly PackedMap _byExpiry = new();

    // The id's prefix and the expiry, without a value. Records that agree in both share an entry.
    private readonly PackedMap _byId = new();
    private ArrayBufferWriter<byte> _value = new();

    public int Count => _byExpiry.Count;

    public long Bytes { get; private set; }

    public IEnumerable<IdempotencyRecord> All => _byExpiry.View().Select(record => Unpack(record.Key.Span, record.Value.Span));

    public IEnumerable<(UInt128 Id, long Expires, long Bytes)> Sizes =>
        _byExpiry.From([]).Select(record => (IdOf(record.Key.Span), ExpiryOf(record.Key.Span), (long)BytesPerRecord + record.Value.Length));

    public IdempotencyRecord? FirstExpired(long time) =>
        _byExpiry.First is { } first && ExpiryOf(first.Key.Span) <= time ? Unpack(first.Key.Span, first.Value.Span) : null;

    public IdempotencyRecord? Find(UInt128 id)
    {
        Span<byte> key = KeyOf(0, id, stackalloc byte[KeyBytes]);
        ReadOnlySpan<byte> prefix = key.Slice(TimeBytes, PrefixBytes);
        foreach (PackedRecord entry in _byId.HasPrefix(prefix) ? _byId.From(prefix) : [])
        {
            if (!entry.Key.Span.StartsWith(prefix))
            {
                break;
            }

            entry.Key.Span[PrefixBytes..].CopyTo(key);
            if (_byExpiry.TryGet(key, out ReadOnlyMemory<byte> value))
            {
                return Unpack(key, value.Span);
            }
        }

        return null;
    }

    public void Add(IdempotencyRecord record)
    {
        Span<byte> key = KeyOf(record.Expires, record.Id, stackalloc byte[KeyBytes]);
        _value.ResetWrittenCount();
        record.WriteCall(new WireWriter(_value), hasMessages: true);
        _value.WrittenSpan.CopyTo(_byExpiry.Put(key, _value.WrittenCount));
        _byId.Put(IndexKeyOf(key, stackalloc byte[IndexBytes]), 0);
        Bytes += BytesPerRecord + _value.WrittenCount;
        _value = _value.Capacity > ScratchBytes ? new() : _value;
        Invariant.Require(_byId.Count <= Count, $"{_byId.Count} index entries for {Count} idempotency keys");
    }

    public void Remove(IdempotencyRecord record)
    {
        Span<byte> key = KeyOf(record.Expires, record.Id, stackalloc byte[KeyBytes]);
        bool wasThere = _byExpiry.TryGet(key, out ReadOnlyMemory<byte> value) && _byExpiry.Remove(key)
            && (_byExpiry.HasPrefix(key[..IndexBytes]) || _byId.Remove(IndexKeyOf(key, stackalloc byte[IndexBytes])));
        Bytes -= BytesPerRecord + value.Length;
        Invariant.Require(wasThere && _byId.Count <= Count && (Count > 0 || Bytes == 0), $"{Count} idempotency keys with {Bytes} bytes");
    }

    /// <summary>Big-endian with the sign flipped, so that the bytes sort as the numbers do.</summary>
    public static Span<byte> KeyOf(long expires, UInt128 id, Span<byte> key)
    {
        BinaryPrimitives.WriteInt64BigEndian(key, expires ^ long.MinValue);
        BinaryPrimitives.WriteUInt128BigEndian(key[TimeBytes..], id);
        return key;
    }

    private static Span<byte> IndexKeyOf(scoped ReadOnlySpan<byte> key, Span<byte> index)
    {
        key.Slice(TimeBytes, PrefixBytes).CopyTo(index);
        key[..TimeBytes].CopyTo(index[PrefixBytes..]);
        return index;
    }

    public static long ExpiryOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadInt64BigEndian(key) ^ long.MinValue;

    public static UInt128 IdOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt128BigEndian(key[TimeBytes..]);

    public static IdempotencyRecord Unpack(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var reader = new WireReader(value);
        return IdempotencyRecord.ReadCall(IdOf(key), ExpiryOf(key), ref reader);
    }
}
