using System.Buffers;
using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>One <see cref="RecordSpace"/> as an ordered map. After a call of <see cref="First"/>, only this map may write that space.</summary>
/// <param name="disk">The group's records.</param>
/// <param name="space">The first byte of the stored keys, which callers do not see.</param>
/// <param name="frozen">The layer that takes the writes; see <see cref="DiskRecords.Put"/>.</param>
internal sealed class DiskMap(DiskRecords disk, byte space, Layer? frozen = null) : IOrderedMap
{
    private const int ReadAheadBytes = 2 << 10;

    // Every batch asks for the first idempotency record. The queue holds all records before the unread key.
    private readonly Queue<PackedRecord> _readAhead = new();
    private byte[] _unread = [];
    private byte[] _key = [space];

    public int Count => space switch
    {
        RecordSpace.States => disk.Totals.States,
        RecordSpace.Results or RecordSpace.ResultIds => disk.Totals.Results,
        _ => throw NoTotal(),
    };

    public long Bytes => 0;

    public long ValueBytes => space == RecordSpace.Results ? disk.Totals.ResultBytes : throw NoTotal();

    /// <summary>The totals have one sum for all spaces. An idempotency record has a key in two of them, and its expiry as a second value.</summary>
    public long RecordBytes => space == RecordSpace.States
        ? disk.Totals.Bytes - disk.Totals.States - disk.Totals.ResultBytes - (2L * (1 + PackedResults.KeyBytes) * disk.Totals.Results)
        : throw NoTotal();

    public PackedRecord? First
    {
        get
        {
            if (_readAhead.Count == 0 && Count > 0)
            {
                ReadAhead();
            }

            return _readAhead.TryPeek(out PackedRecord first) ? first : null;
        }
    }

    /// <summary>No record is before this key. A scan from an earlier key would step over all deletions since the last merge.</summary>
    private ReadOnlySpan<byte> Start => _readAhead.TryPeek(out PackedRecord first) ? first.Key.Span : _unread;

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
    {
        value = disk.Find(StoredKey(key));
        return !value.IsEmpty;
    }

    /// <summary>A cut state is read anew, because its pieces may have been replaced since its page was read.</summary>
    public IEnumerable<PackedRecord> Scan(byte[] first) => WithoutSpace(ScanTop(first))
        .Select(record => CutState.Of([space], record.Value.Span) is null ? record : record with { Value = disk.Find(StoredKey(record.Key.Span)) });

    public ReadOnlyMemory<byte> FindStored(ReadOnlySpan<byte> key) => disk.FindStored(StoredKey(key));

    public IEnumerable<PackedRecord> ScanStored(byte[] first) => WithoutSpace(disk.Remembering(ScanTop(first)));

    public IEnumerable<PackedRecord> View() => Scan([]);

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ReadOnlySpan<byte> suffix = default)
    {
        Invalidate(key);
        byte[] joined = ArrayPool<byte>.Shared.Rent(value.Length + suffix.Length);
        value.CopyTo(joined);
        suffix.CopyTo(joined.AsSpan(value.Length));
        disk.Put(StoredKey(key), joined.AsSpan(0, value.Length + suffix.Length), frozen);
        ArrayPool<byte>.Shared.Return(joined);
    }

    /// <summary>Begins a state that is written piece by piece.</summary>
    public StateCutter BeginCut(ReadOnlySpan<byte> key, long changed, int length) => new(disk, StoredKey(key), frozen!, changed, length);

    public void Remove(ReadOnlySpan<byte> key)
    {
        if (_readAhead.Count > 0 && key.SequenceEqual(Start))
        {
            disk.Remember(_readAhead.Dequeue() with { Key = StoredKey(key).ToArray() });
        }
        else
        {
            Invalidate(key);
        }

        disk.Put(StoredKey(key), [], frozen);
    }

    public void Assume(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => disk.Remember(new(StoredKey(key).ToArray(), value.ToArray()));

    private static IEnumerable<PackedRecord> WithoutSpace(IEnumerable<PackedRecord> records) =>
        records.Select(record => record with { Key = record.Key[1..] });

    /// <summary>Reads the layer that is on top now, so a <see cref="View"/> stays as it is once that is frozen.</summary>
    private IEnumerable<PackedRecord> ScanTop(byte[] first) =>
        disk.Top.Scan([space, .. Start.SequenceCompareTo(first) > 0 ? Start : first], [(byte)(space + 1)]);

    private NotSupportedException NoTotal() => new($"{nameof(RecordTotals)} has no such total for record space {space}.");

    private ReadOnlySpan<byte> StoredKey(ReadOnlySpan<byte> key)
    {
        Array.Resize(ref _key, Math.Max(_key.Length, 1 + key.Length));
        key.CopyTo(_key.AsSpan(1));
        return _key.AsSpan(0, 1 + key.Length);
    }

    private void ReadAhead()
    {
        int left = ReadAheadBytes;
        foreach (PackedRecord record in Scan([]).TakeWhile(_ => left > 0))
        {
            _readAhead.Enqueue(record);
            _unread = LayerScan.After(record);
            left -= record.Length;
        }

        Invariant.Require(_readAhead.Count > 0, $"none of the {Count} records of space {space} is on disk");
    }

    /// <summary>Drops the records that were read ahead, if a key in their range changes.</summary>
    private void Invalidate(ReadOnlySpan<byte> key)
    {
        if (key.SequenceCompareTo(_unread) < 0)
        {
            _unread = (key.SequenceCompareTo(Start) < 0 ? key : Start).ToArray();
            _readAhead.Clear();
        }
    }
}
