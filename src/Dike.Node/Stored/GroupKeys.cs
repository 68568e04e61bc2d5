using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Dike.Node.Packed;

namespace Dike.Node.Stored;

/// <summary>A group's part of the store. A key is the group, a layer's id, and the record's own key. Id 0 holds the manifest.</summary>
internal sealed class GroupKeys(RecordDisk disk, int group)
{
    public const int PrefixBytes = sizeof(int) + sizeof(long);
    private const int StackBytes = 128;

    private long _deletions;

    /// <summary>Greater than the key of any record.</summary>
    public static byte[] End => [byte.MaxValue];

    public RecordDisk Disk => disk;

    /// <summary>Grows before a layer's records are deleted.</summary>
    public long Deletions => Interlocked.Read(ref _deletions);

    /// <summary>All ids that have records, in order.</summary>
    public static IEnumerable<(int Group, long Id)> List(IRecordStore store)
    {
        for (byte[] next = []; store.Scan(next, End, 1) is [var record];)
        {
            int group = BinaryPrimitives.ReadInt32BigEndian(record.Key.Span);
            long id = BinaryPrimitives.ReadInt64BigEndian(record.Key.Span[sizeof(int)..]);
            next = KeyOf(group, id + 1, []);
            yield return (group, id);
        }
    }

    public static byte[] KeyOf(int group, long id, ReadOnlySpan<byte> key)
    {
        byte[] whole = new byte[PrefixBytes + key.Length];
        Fill(whole, group, id, key);
        return whole;
    }

    public byte[]? Find(long id, ReadOnlySpan<byte> key)
    {
        Span<byte> whole = key.Length <= StackBytes ? stackalloc byte[PrefixBytes + StackBytes] : new byte[PrefixBytes + key.Length];
        Fill(whole, group, id, key);
        return disk.Store.Find(whole[..(PrefixBytes + key.Length)]);
    }

    /// <summary>A page of one layer, without the prefix.</summary>
    public LayerScan.Page Scan(long id, byte[] first, byte[] end, int bytes)
    {
        (List<PackedRecord> records, byte[]? next) = LayerScan.Page.Of(disk.Store.Scan(KeyOf(group, id, first), KeyOf(group, id, end), bytes), bytes);
        foreach (ref PackedRecord record in CollectionsMarshal.AsSpan(records))
        {
            record = record with { Key = record.Key[PrefixBytes..] };
        }

        return new LayerScan.Page(records, next?[PrefixBytes..]);
    }

    /// <summary>The last records of a range, backwards and without the prefix, which counts towards <paramref name="bytes"/>.</summary>
    public IEnumerable<PackedRecord> ScanBack(long id, byte[] first, byte[] end, int bytes) =>
        disk.Store.ScanBack(KeyOf(group, id, first), KeyOf(group, id, end), bytes).Select(record => record with { Key = record.Key[PrefixBytes..] });

    public void Write(long id, IEnumerable<PackedRecord> records, bool deletesEmpty) => disk.Store.Write(KeyOf(group, id, []), records, deletesEmpty);

    public void Delete(long id)
    {
        Interlocked.Increment(ref _deletions);
        disk.Store.DeleteRange(KeyOf(group, id, []), KeyOf(group, id + 1, []));
    }

    public void Reclaim(long id) => disk.Store.Reclaim(KeyOf(group, id, []), KeyOf(group, id + 1, []));

    private static void Fill(Span<byte> whole, int group, long id, ReadOnlySpan<byte> key)
    {
        BinaryPrimitives.WriteInt32BigEndian(whole, group);
        BinaryPrimitives.WriteInt64BigEndian(whole[sizeof(int)..], id);
        key.CopyTo(whole[PrefixBytes..]);
    }
}
