using Dike.Node.Packed;
using Dike.Storage;

namespace Dike.Node.Stored;

/// <summary>Reports each failure of a store but a full disk, whoever meets it and whatever that caller makes of it.</summary>
/// <remarks>
/// Once a compaction has met damage, RocksDB refuses every change. That is passed on as a full disk, so that a node without peers keeps its
/// changes in memory and in the journal, refuses further commands, and still answers queries.
/// </remarks>
internal sealed class WatchedStore(IRecordStore store, Action<Exception> onFailed) : IRecordStore
{
    private volatile LogDamagedException? _damage;

    public string? Shortage => _damage is null ? store.Shortage : NodeStatus.DamagedStore;

    public byte[]? Find(ReadOnlySpan<byte> key) => Watch(key, [], store, static (key, _, store) => store.Find(key));

    public List<PackedRecord> Scan(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, int bytes) => Watch(first, end, bytes, store.Scan);

    public List<PackedRecord> ScanBack(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, int bytes) => Watch(first, end, bytes, store.ScanBack);

    public void Write(ReadOnlySpan<byte> prefix, IEnumerable<PackedRecord> records, bool deletesEmpty) =>
        Watch(prefix, [], (prefix, _) => store.Write(prefix, records, deletesEmpty));

    public void DeleteRange(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end) => Watch(first, end, store.DeleteRange);

    public void Reclaim(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end) => store.Reclaim(first, end);

    public Task PurgeAsync() => store.PurgeAsync();

    public void Flush() => Watch([], [], (_, _) => store.Flush());

    public void Dispose() => store.Dispose();

    private void Watch(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>> change)
    {
        if (_damage is null)
        {
            try
            {
                Watch(first, end, change, static (first, end, change) =>
                {
                    change(first, end);
                    return true;
                });
                return;
            }
            catch (LogDamagedException damage)
            {
                _damage = damage;
            }
        }

        throw new DiskFullException(NodeStatus.DamagedStore, _damage);
    }

    private TResult Watch<T, TResult>(
        ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, T argument, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, T, TResult> call)
    {
        try
        {
            return call(first, end, argument);
        }
        catch (IOException error) when (error is not DiskFullException)
        {
            onFailed(error);
            throw;
        }
    }
}
