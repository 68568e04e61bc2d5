using System.Collections.Immutable;
using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Storage;

namespace Dike.Testing.Virtual;

/// <summary>A virtual node's store for records. A crash loses any number of its last unflushed changes.</summary>
internal sealed class VirtualRecords : IRecordStore
{
    private static readonly Comparer<PackedRecord> ByKey = Comparer<PackedRecord>.Create((a, b) => a.Key.Span.SequenceCompareTo(b.Key.Span));

    // The content at the last flush, and after each later change.
    private ImmutableList<ImmutableSortedSet<PackedRecord>> _versions = [ImmutableSortedSet.Create<PackedRecord>(ByKey)];
    private bool _isDisposed;

    public Func<bool> IsFull { get; set; } = static () => false;

    /// <summary>Called before each change and flush. The process may die there.</summary>
    public Action Changing { get; set; } = static () => { };

    /// <summary>The bytes that were read so far.</summary>
    public long ReadBytes { get; private set; }

    /// <summary>The bytes that were written so far.</summary>
    public long WrittenBytes { get; private set; }

    public string? Shortage => IsFull() ? "The disk is full." : null;

    private ImmutableSortedSet<PackedRecord> Content => _isDisposed ? throw new ObjectDisposedException(nameof(VirtualRecords)) : _versions[^1];

    /// <summary>The store as the next process finds it.</summary>
    public VirtualRecords AfterCrash(DeterministicRandom random) => new() { _versions = [_versions[random.Next(_versions.Count)]] };

    public byte[]? Find(ReadOnlySpan<byte> key)
    {
        bool isFound = Content.TryGetValue(new PackedRecord(key.ToArray(), default), out PackedRecord found);
        ReadBytes += found.Length;
        return isFound ? found.Value.ToArray() : null;
    }

    public List<PackedRecord> Scan(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, int bytes)
    {
        (List<PackedRecord> records, ImmutableSortedSet<PackedRecord> content) = ([], Content);
        int index = content.IndexOf(new PackedRecord(first.ToArray(), default));
        for (index = index < 0 ? ~index : index; bytes > 0 && index < content.Count && content[index].Key.Span.SequenceCompareTo(end) < 0; index++)
        {
            records.Add(content[index]);
            (bytes, ReadBytes) = (bytes - records[^1].Length, ReadBytes + records[^1].Length);
        }

        return records;
    }

    public List<PackedRecord> ScanBack(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, int bytes)
    {
        List<PackedRecord> records = [];
        int found = Content.IndexOf(new PackedRecord(end.ToArray(), default));
        for (int at = (found < 0 ? ~found : found) - 1; bytes > 0 && at >= 0 && Content[at].Key.Span.SequenceCompareTo(first) >= 0; at--)
        {
            records.Add(Content[at]);
            bytes -= records[^1].Length;
            ReadBytes += records[^1].Length;
        }

        return records;
    }

    public void Write(ReadOnlySpan<byte> prefix, IEnumerable<PackedRecord> records, bool deletesEmpty)
    {
        var content = Content.ToBuilder();
        foreach ((ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value) in records)
        {
            var record = new PackedRecord((byte[])[.. prefix, .. key.Span], value.ToArray());
            WrittenBytes += record.Length;
            content.Remove(record);
            if (!deletesEmpty || !value.IsEmpty)
            {
                content.Add(record);
            }
        }

        Change(_versions.Add(content.ToImmutable()));
    }

    public void DeleteRange(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end) =>
        Change(_versions.Add(Content.Except(Scan(first, end, int.MaxValue))));

    public Task PurgeAsync()
    {
        Flush();
        return Task.CompletedTask;
    }

    public void Flush() => Change([Content]);

    public void Dispose() => _isDisposed = true;

    private void Change(ImmutableList<ImmutableSortedSet<PackedRecord>> versions)
    {
        Changing();
        _versions = IsFull() ? throw new DiskFullException(Shortage!) : versions;
    }
}
