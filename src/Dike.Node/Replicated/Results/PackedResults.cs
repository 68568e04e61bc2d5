using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Dike.Node.Packed;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The replicated part of a group's idempotency records, in the order in which they expire, with an index by id.</summary>
/// <param name="byExpiry">From the expiry and the id to the origin and the result.</param>
/// <param name="byId">From a prefix of the id to the expiry of each record with that prefix.</param>
/// <param name="prefixBytes">The length of that prefix.</param>
internal sealed class PackedResults(IOrderedMap byExpiry, IOrderedMap byId, int prefixBytes)
{
    public const int KeyBytes = TimeBytes + IdBytes;
    public const int IdBytes = 16;

    private const int TimeBytes = sizeof(long);
    private const int ScratchBytes = 1024;

    /// <summary>A short prefix saves memory. Ids are cryptographic hashes, so few share it.</summary>
    private const int ShortPrefixBytes = 4;

    /// <summary>The memory of a record's key and index entry, with their share of the pages' headers and free space.</summary>
    private const int BytesPerRecord = KeyBytes + ShortPrefixBytes + TimeBytes + (2 * PackedPage.BytesPerRecord) + 10;

    private ArrayBufferWriter<byte> _scratch = new();

    public int Count => byExpiry.Count;

    /// <summary>The records' size. It depends neither on the order of the writes nor on the store.</summary>
    public long Bytes => byExpiry.ValueBytes + ((long)Count * BytesPerRecord);

    /// <inheritdoc cref="IOrderedMap.View"/>
    public IEnumerable<IdempotencyRecord> All => byExpiry.View().Select(record => Unpack(record.Key.Span, record.Value.Span));

    /// <summary>Each record's share of <see cref="Bytes"/>, the oldest first.</summary>
    public IEnumerable<(UInt128 Id, long Expires, long Bytes)> Sizes =>
        byExpiry.Scan([]).Select(record => (IdOf(record.Key.Span), ExpiryOf(record.Key.Span), (long)BytesPerRecord + record.Value.Length));

    private bool IsIndexUnique => prefixBytes == IdBytes;

    public static PackedResults InMemory() => new(new PackedMap(), new PackedMap(), ShortPrefixBytes);

    public static IdempotencyRecord Unpack(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var reader = new WireReader(value);
        return IdempotencyRecord.ReadCall(IdOf(key), ExpiryOf(key), ref reader);
    }

    public IdempotencyRecord? FirstExpired(long time) =>
        byExpiry.First is { } first && ExpiryOf(first.Key.Span) <= time ? Unpack(first.Key.Span, first.Value.Span) : null;

    public IdempotencyRecord? Find(UInt128 id)
    {
        Span<byte> key = KeyOf(0, id, stackalloc byte[KeyBytes]);
        bool isIndexed = byId.TryGet(PrefixOf(key), out ReadOnlyMemory<byte> expiries);
        for (; !expiries.IsEmpty; expiries = expiries[TimeBytes..])
        {
            expiries.Span[..TimeBytes].CopyTo(key);
            if (byExpiry.TryGet(key, out ReadOnlyMemory<byte> value))
            {
                return Unpack(key, value.Span);
            }
        }

        // A lost record must not look like a new key, or its command would run twice.
        return isIndexed && IsIndexUnique ? throw new InvalidFrameException("an idempotency key is in the index, but has no record") : null;
    }

    /// <summary>Adds a record whose id is new.</summary>
    public void Add(IdempotencyRecord record)
    {
        Span<byte> key = KeyOf(record.Expires, record.Id, stackalloc byte[KeyBytes]);
        _scratch.ResetWrittenCount();
        record.WriteCall(new WireWriter(_scratch), hasMessages: true);
        byExpiry.Assume(key, []);
        byExpiry.Put(key, _scratch.WrittenSpan);
        byId.Put(PrefixOf(key), CopyExpiries(key), key[..TimeBytes]);
        if (_scratch.Capacity > ScratchBytes)
        {
            _scratch = new();
        }

        Invariant.Require(byId.Count <= Count, $"{byId.Count} index entries for {Count} idempotency keys");
    }

    public void Remove(IdempotencyRecord record)
    {
        Span<byte> key = KeyOf(record.Expires, record.Id, stackalloc byte[KeyBytes]);
        if (IsIndexUnique)
        {
            byId.Assume(PrefixOf(key), key[..TimeBytes]);
        }

        int count = Count;
        ReadOnlySpan<byte> expiries = CopyExpiries(key);
        int at = TimeBytes * MemoryMarshal.Cast<byte, long>(expiries).IndexOf(MemoryMarshal.Read<long>(key));
        byExpiry.Remove(key);
        Invariant.Require(at >= 0 && Count == count - 1, $"an idempotency key that expires at {record.Expires} is not among the {count}");
        if (expiries.Length == TimeBytes)
        {
            byId.Remove(PrefixOf(key));
        }
        else
        {
            byId.Put(PrefixOf(key), expiries[..at], expiries[(at + TimeBytes)..]);
        }
    }

    /// <summary>The key is big-endian with the sign flipped, so that the bytes sort as the numbers do.</summary>
    private static Span<byte> KeyOf(long expires, UInt128 id, Span<byte> key)
    {
        BinaryPrimitives.WriteInt64BigEndian(key, expires ^ long.MinValue);
        BinaryPrimitives.WriteUInt128BigEndian(key[TimeBytes..], id);
        return key;
    }

    private static long ExpiryOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadInt64BigEndian(key) ^ long.MinValue;

    private static UInt128 IdOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt128BigEndian(key[TimeBytes..]);

    private ReadOnlySpan<byte> PrefixOf(ReadOnlySpan<byte> key) => key.Slice(TimeBytes, prefixBytes);

    /// <summary>Copies a key's index entry to the scratch buffer, because its new value must not point into the map.</summary>
    private ReadOnlySpan<byte> CopyExpiries(ReadOnlySpan<byte> key)
    {
        byId.TryGet(PrefixOf(key), out ReadOnlyMemory<byte> expiries);
        _scratch.ResetWrittenCount();
        _scratch.Write(expiries.Span);
        return _scratch.WrittenSpan;
    }
}
