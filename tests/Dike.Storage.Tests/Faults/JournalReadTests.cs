using System.Runtime.InteropServices;
using Dike.Paxos;
using Dike.Storage.Files;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Faults;

/// <summary>Entries are read back from a journal that runs, on a disk that has changed meanwhile.</summary>
public sealed class JournalReadTests
{
    private static readonly GroupId Group = new(1);

    /// <summary>Behind another group's record of every length, so that its own begins and ends at every place of a block; and longer than what is read at once.</summary>
    [Fact]
    public async Task Read_RecordsAnywhereInTheirBlocks_GivesThemBackAlsoAfterAStart()
    {
        var disk = new FaultyFileSystem();
        WriteAheadLogOptions options = JournalOnFaultyDisk.Options with { SegmentBytes = 256 * BlockFormat.BlockBytes };
        List<EntryBatch> log = [];
        await using (JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, options))
        {
            for (int before = 3_760; before < 3_940; before += 8)
            {
                LogRecord own = LogWrites.Accept(1, (2 * log.Count) + 1, LogWrites.Payload(log.Count == 3 ? 150_000 : 16, before));
                log.AddRange(RecordFormat.BatchesOf(own.Write));
                await journal.Watcher.SyncedAsync(journal.Log.Append([LogWrites.Accept(2, 1, new byte[before]), own]));
            }

            Assert.Equal(log, journal.Log.Read(Group, Slot.First, log[^1].Last));
        }

        await using JournalOnFaultyDisk next = JournalOnFaultyDisk.Start(disk, options);
        Assert.Equal(log, next.Log.Read(Group, Slot.First, log[^1].Last));
    }

    /// <summary>As a follower writes it that has caught up.</summary>
    [Fact]
    public async Task Read_OneBatchOfARecordWithAWholeLog_TakesMemoryForThatAlone()
    {
        var disk = new FaultyFileSystem();
        LogRecord record = LogWrites.Accept(1, 1, [.. Enumerable.Range(0, 100).Select(static seed => LogWrites.Payload(30_000, seed))]);
        await using (JournalOnFaultyDisk written = JournalOnFaultyDisk.Start(disk))
        {
            await written.AppendAsync(record);
        }

        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk);
        long before = GC.GetAllocatedBytesForCurrentThread();
        IReadOnlyList<EntryBatch> found = journal.Log.Read(Group, new Slot(101), new Slot(102));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 200_000);
        Assert.Equal([RecordFormat.BatchesOf(record.Write)[50]], found);
        Assert.True(MemoryMarshal.TryGetArray(RecordFormat.BatchesOf(journal.Recovered[0].Write)[^1].Payload, out ArraySegment<byte> last));
        Assert.Equal(30_000, last.Array!.Length);
    }

    [Fact]
    public async Task Read_AnyByteOfTheBlockIsChanged_GivesWhatWasWrittenOrEndsBefore()
    {
        var disk = new FaultyFileSystem();
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk);
        LogRecord record = LogWrites.Accept(1, 1, LogWrites.Payload(40, 1), LogWrites.Payload(40, 2));
        await journal.AppendAsync(record);
        string path = JournalOnFaultyDisk.SegmentPath(1);
        byte[] whole = disk.BytesOf(path);
        int[] cases = new int[3];
        for (int at = 2 * BlockFormat.BlockBytes; at < 3 * BlockFormat.BlockBytes; at++)
        {
            byte[] damaged = [.. whole];
            damaged[at] ^= 1;
            disk.Damage(path, damaged);
            IReadOnlyList<EntryBatch> found = journal.Log.Read(Group, Slot.First, new Slot(4));
            Assert.Equal(RecordFormat.BatchesOf(record.Write).Take(found.Count), found);
            cases[found.Count]++;
        }

        Assert.Equal((RecordHeader.Bytes + (2 * BatchLine.Bytes) + 40, 40), (cases[0], cases[1]));
        disk.Damage(path, null);
        Assert.Empty(journal.Log.Read(Group, Slot.First, new Slot(4)));
    }
}
