using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Wire;
using static Dike.Node.Replicated.PackedResults;

namespace Dike.Node.Replicated;

/// <summary>Idempotency records on disk.</summary>
internal sealed class DiskResults(DiskRecords disk) : IResultMap
{
    private const int ReadAheadBytes = 2 << 10;

    // Every batch asks for the oldest record. These are all records before the key.
    private readonly Queue<PackedRecord> _oldest = new();
    private byte[] _unread = [RecordSpace.Results];

    public int Count => disk.Totals.Results;

    public long Bytes => disk.Totals.ResultBytes + ((long)Count * BytesPerRecord);

    public IEnumerable<IdempotencyRecord> All => Records.Select(Read);

    public IEnumerable<(UInt128 Id, long Expires, long Bytes)> Sizes =>
        Records.Select(record => (IdOf(record.Key.Span[1..]), ExpiryOf(record.Key.Span[1..]), (long)BytesPerRecord + record.Value.Length));

    /// <summary>No record is before it. A scan from the very start would step over all that have expired since the last merge.</summary>
    private byte[] Start => _oldest.TryPeek(out PackedRecord first) ? first.Key.ToArray() : _unread;

    private IEnumerable<PackedRecord> Records => disk.Top.Scan(Start, [RecordSpace.ResultIds]);

    /// <summary>Decodes a record of <see cref="RecordSpace.Results"/>.</summary>
    public static IdempotencyRecord Read(PackedRecord record) => Unpack(record.Key.Span[1..], record.Value.Span);

    public IdempotencyRecord? FirstExpired(long time)
    {
        if (_oldest.Count == 0 && Count > 0)
        {
            ReadAhead();
        }

        return _oldest.TryPeek(out PackedRecord first) && ExpiryOf(first.Key.Span[1..]) <= time ? Read(first) : null;
    }

    public IdempotencyRecord? Find(UInt128 id)
    {
        byte[] key = ResultKey(0, id);
        ReadOnlyMemory<byte> expiry = disk.Find(IdKey(key));
        expiry.CopyTo(key.AsMemory(1));
        return expiry.IsEmpty ? null : Read(new PackedRecord(key, disk.Find(key)));
    }

    public void Add(IdempotencyRecord record)
    {
        byte[] key = ResultKey(record.Expires, record.Id);
        Unread(key);
        disk.Remember(new PackedRecord(key, default));
        disk.Put(key, Payloads.Encode(writer => record.WriteCall(writer, hasMessages: true)).Span);
        disk.Put(IdKey(key), key.AsSpan(1, TimeBytes));
    }

    public void Remove(IdempotencyRecord record)
    {
        (byte[] key, int count) = (ResultKey(record.Expires, record.Id), Count);
        if (_oldest.TryPeek(out PackedRecord first) && first.Key.Span.SequenceEqual(key))
        {
            disk.Remember(_oldest.Dequeue());
        }
        else
        {
            Unread(key);
        }

        disk.Remember(new PackedRecord(IdKey(key), key.AsMemory(1, TimeBytes)));
        disk.Put(IdKey(key), []);
        disk.Put(key, []);
        Invariant.Require(Count == count - 1, $"an idempotency key that expires at {record.Expires} is not among the {count} on disk");
    }

    private static byte[] ResultKey(long expires, UInt128 id) => [RecordSpace.Results, .. KeyOf(expires, id, stackalloc byte[KeyBytes])];

    private static byte[] IdKey(byte[] resultKey) => [RecordSpace.ResultIds, .. resultKey.AsSpan(1 + TimeBytes)];

    private void ReadAhead()
    {
        int left = ReadAheadBytes;
        foreach (PackedRecord record in Records.TakeWhile(_ => left > 0))
        {
            _oldest.Enqueue(record);
            (_unread, left) = (LayerScan.After(record), left - record.Length);
        }

        Invariant.Require(_oldest.Count > 0, $"none of {Count} idempotency keys is on disk");
    }

    /// <summary>Forgets what was read ahead, if a record among it changes.</summary>
    private void Unread(byte[] key)
    {
        if (key.AsSpan().SequenceCompareTo(_unread) < 0)
        {
            _unread = key.AsSpan().SequenceCompareTo(Start) < 0 ? key : Start;
            _oldest.Clear();
        }
    }
}
