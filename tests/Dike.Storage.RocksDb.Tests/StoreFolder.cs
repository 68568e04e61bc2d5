using System.Buffers.Binary;
using Dike.Node.Packed;
using Dike.Node.Stored;

namespace Dike.Storage.RocksDb.Tests;

/// <summary>A temporary data directory with a store, and numbered incompressible records of 1 KiB to fill it with.</summary>
internal sealed class StoreFolder(string? parent = null) : IDisposable
{
    public static readonly RocksDbOptions Small = new() { MemoryBytes = RocksDbOptions.LeastBytes };
    private RocksRecordStore? _store;

    public DataDirectory Data { get; } = DataDirectory.Open(Path.Combine(parent ?? Path.GetTempPath(), $"dike-rocks-{Guid.NewGuid():N}"));

    public static byte[] Key(int number)
    {
        byte[] key = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(key, number);
        return key;
    }

    public static byte[] Value(int number)
    {
        byte[] value = new byte[1024];
        new Random(number).NextBytes(value);
        return value;
    }

    public static void Save(IRecordStore store, int first, int count)
    {
        store.Write([], Enumerable.Range(first, count).Select(number => new PackedRecord(Key(number), Value(number))), deletesEmpty: false);
        store.Flush();
    }

    public static void AssertHolds(IRecordStore store, int first, int count) =>
        Assert.All(Enumerable.Range(first, count), number => Assert.True(Value(number).SequenceEqual(store.Find(Key(number)))));

    public static void FlipByte(string file, double at)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        stream.Position = (long)(stream.Length * at);
        int old = stream.ReadByte();
        stream.Position--;
        stream.WriteByte((byte)~old);
    }

    public static async Task UntilAsync(Func<bool> isDone)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!isDone())
        {
            await poll.WaitForNextTickAsync(deadline.Token);
        }
    }

    public string[] Files(string pattern) =>
        [.. Directory.GetFiles(Path.Combine(Data.Location, RecordStoreSetup.FolderName), pattern).Order(StringComparer.Ordinal)];

    public RocksRecordStore Reopen()
    {
        _store?.Dispose();
        return _store = RocksRecordStore.Open(Data, Small);
    }

    public void Dispose()
    {
        _store?.Dispose();
        Data.Dispose();
        Directory.Delete(Data.Location, recursive: true);
    }
}
