using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

public sealed class FullDiskTests
{
    [Fact]
    public Task Store_WarnsThenRefuses_AndResumesWithoutARestart() => SmallDisk.RunAsync(async disk =>
    {
        using var folder = new StoreFolder(disk.Location);
        using (disk.Fill(0))
        {
            Assert.Throws<DiskFullException>(folder.Reopen);
        }

        RocksRecordStore store = folder.Reopen();
        Assert.Null(store.Shortage);
        using (disk.Fill(20 << 20))
        {
            await UntilAsync(() => store.Shortage is not null);
            Save(store, 0, 500);
            using IDisposable rest = disk.Fill(0);
            Assert.Throws<DiskFullException>(() => Save(store, 500, 500));
            Assert.Throws<DiskFullException>(() => Save(store, 1000, 500));
            Assert.Throws<DiskFullException>(store.Flush);
            AssertHolds(store, 0, 1000);
        }

        await UntilAsync(() => Record.Exception(() => Save(store, 1000, 500)) is not DiskFullException && store.Shortage is null);
        store.Dispose();
        using (disk.Fill(0))
        {
            // RocksDB may find room by deleting its old info log.
            Assert.True(Record.Exception(folder.Reopen) is null or DiskFullException);
        }

        AssertHolds(folder.Reopen(), 0, 1500);
    });

    [Fact]
    public Task Store_FilledByItsOwnWrites_KeepsThem()
    {
        Tier.FullOnly();
        return SmallDisk.RunAsync(async disk =>
        {
            using var folder = new StoreFolder(disk.Location);
            RocksRecordStore store = folder.Reopen();
            int saved = 0;
            using (disk.Fill(20 << 20))
            {
                // The batches overlap, so a compaction fails before a flush does.
                Assert.Throws<DiskFullException>(() => SaveUpTo(30_000));
                AssertHolds(store, 0, saved);
            }

            await UntilAsync(() => Record.Exception(() => SaveUpTo(30_000)) is not DiskFullException && store.Shortage is null);
            await UntilAsync(() => folder.Files("*.sst").Length < 15);
            AssertHolds(folder.Reopen(), 0, 30_000);

            void SaveUpTo(int end)
            {
                for (; saved < end; saved += 500)
                {
                    store.Write([], [new(Key(0), Value(0))], deletesEmpty: false);
                    Save(store, saved, 500);
                }
            }
        });
    }
}
