using Dike.Node;
using Dike.Node.Stored;
using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

public sealed class RocksRecordStoreTests : RecordStoreCompliance, IDisposable
{
    private readonly StoreFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Dispose_DuringCalls_EndsThemAndReleasesTheFolder()
    {
        for (int round = 0; round < Tier.Pick(quick: 5, full: 100); round++)
        {
            RocksRecordStore store = _folder.Reopen();
            Action[] calls = EveryCall(store);
            using var started = new CountdownEvent(calls.Length);
            Task[] callers = [.. calls.Select(call => Task.Factory.StartNew(() => Repeat(call, started), TaskCreationOptions.LongRunning))];
            Assert.True(started.Wait(TimeSpan.FromMinutes(1)));

            store.Dispose();

            await Assert.AllAsync(callers, caller => Assert.ThrowsAsync<ObjectDisposedException>(() => caller));
        }

        static void Repeat(Action call, CountdownEvent started)
        {
            call();
            started.Signal();
            while (true)
            {
                call();
            }
        }
    }

    [SlowTheory]
    [InlineData(1)]
    [InlineData(6)]
    public async Task DeleteRange_IdleStore_FreesTheSpace(int flushes)
    {
        RocksRecordStore store = _folder.Reopen();
        for (int flush = 0; flush < flushes; flush++)
        {
            Save(store, flush * 500, 500);
        }

        store.DeleteRange(Key(10), Key(int.MaxValue));

        await UntilAsync(() => _folder.Files("*.sst").Sum(path => new FileInfo(path) is { Exists: true } file ? file.Length : 0) < 50_000);
        AssertHolds(_folder.Reopen(), 0, 10);
    }

    [Fact]
    public void Cache_IsNotFilledByScansOrMisses_AndIsBounded()
    {
        RocksRecordStore store = _folder.Reopen();
        Save(store, 0, 12_000);

        Assert.Equal(12_000, store.Scan([], [1], int.MaxValue).Count);
        Assert.All(Enumerable.Range(0, 12_000), number => Assert.Null(store.Find([.. Key(number), 0])));
        Assert.InRange(store.Database.Property("rocksdb.block-cache-usage"), 0, 1 << 20);

        AssertHolds(store, 0, 12_000);
        Assert.InRange(store.Database.Property("rocksdb.block-cache-usage"), 4 << 20, 5 << 20);
    }

    [Fact]
    public void Flush_OncePerGroup_NeverSlowsWrites()
    {
        RocksRecordStore store = _folder.Reopen();
        for (int group = 0; group < Tier.Pick(quick: 100, full: 1000); group++)
        {
            Save(store, group, 2);
            Assert.Equal(0, store.Database.Property("rocksdb.actual-delayed-write-rate"));
        }
    }

    [Fact]
    public void UseRocksDb_TooLittleMemory_IsRefused() => Assert.Matches(
        "MemoryBytes is 256.*8 MiB", Assert.Throws<ArgumentException>(() => new DikeNodeOptions().UseRocksDb(new() { MemoryBytes = 256 })).Message);

    private protected override IRecordStore CrashAndOpen() => _folder.Reopen();
}
