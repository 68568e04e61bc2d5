using Dike.Node.Packed;
using Dike.Storage;

namespace Dike.Node.Stored;

/// <summary>Reports each failure of a store but a full disk, whoever meets it and whatever that caller makes of it.</summary>
internal sealed class WatchedStore(IRecordStore store, Action<Exception> onFailed) : IRecordStore
{
    public string? Shortage => store.Shortage;

    public byte[]? Find(ReadOnlySpan<byte> key) => Watch(key, [], store, static (key, _, store) => store.Find(key));

    public List<PackedRecord> Scan(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, int bytes) => Watch(first, end, bytes, store.Scan);

    public void Write(ReadOnlySpan<byte> prefix, IEnumerable<PackedRecord> records, bool deletesEmpty) =>
        Watch(prefix, [], (prefix, _) => store.Write(prefix, records, deletesEmpty));

    public void DeleteRange(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end) => Watch(first, end, store.DeleteRange);

    public void Flush() => Watch([], [], (_, _) => store.Flush());

    public void Dispose() => store.Dispose();

    private void Watch(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>> change) =>
        Watch(first, end, change, static (first, end, change) =>
        {
            change(first, end);
            return true;
        });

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
