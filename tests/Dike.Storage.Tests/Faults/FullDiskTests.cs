using Dike.Paxos;
using Dike.Storage.Files;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Faults;

/// <summary>A full disk is said before it hurts, costs nothing that was stored, and is over when there is space again.</summary>
public sealed class FullDiskTests
{
    /// <summary>Long enough that what is left of a segment is more than a test writes into it, marks included.</summary>
    private static readonly WriteAheadLogOptions Options = JournalOnFaultyDisk.Options with
    {
        SegmentBytes = 16 * JournalOnFaultyDisk.SegmentBytes,
        IdleMarkDelay = TimeSpan.FromMilliseconds(1),
        FullDiskDelay = TimeSpan.FromMilliseconds(1),
    };

    [Fact]
    public async Task Shortage_NoRoomForTheNextSegment_SaysSoWhileTheJournalGoesOn()
    {
        var disk = new FaultyFileSystem();
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options);
        await Until(() => IsPrepared(disk));
        Assert.Null(journal.Log.Shortage);

        disk.IsFull = true;
        int appended = await FillSegmentAsync(journal, disk);
        await Until(() => journal.Log.Shortage is not null);

        Assert.Contains("0000000004.segment", journal.Log.Shortage, StringComparison.Ordinal);
        Assert.True(disk.HasDone("create 0000000004.segment.new", "delete 0000000004.segment.new"));
        await journal.AppendAsync(LogWrites.Promise(1, ++appended));
        Assert.Equal(0, journal.Watcher.Failures);
    }

    [Fact]
    public async Task Shortage_PartOfAFetchWasLeft_ThatGivesWay()
    {
        const string Snapshots = $"{JournalOnFaultyDisk.Place}/snapshots";
        var disk = new FaultyFileSystem();
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options);
        (SnapshotInfo snapshot, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(20, 2 * SnapshotFileDraft.BlocksPerTable, 1);
        ISnapshotDraft draft = SnapshotFiles.Open(journal.Directory).Begin(new GroupId(1), 1, snapshot);
        Enumerable.Range(0, SnapshotFileDraft.BlocksPerTable).ToList().ForEach(index => draft.Write(index, blocks[index].Span));
        SnapshotFiles.Open(journal.Directory);
        await Until(() => IsPrepared(disk));
        Assert.EndsWith(LeftDrafts.Suffix, Assert.Single(disk.FileNames(Snapshots)), StringComparison.Ordinal);

        disk.IsFull = true;
        await FillSegmentAsync(journal, disk);

        await Until(() => disk.FileNames(Snapshots).Count == 0);
    }

    [Fact]
    public async Task Shortage_SpaceReturns_IsOverAndNothingIsLost()
    {
        var disk = new FaultyFileSystem();
        JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options);
        await Until(() => IsPrepared(disk));
        disk.IsFull = true;
        int appended = await FillSegmentAsync(journal, disk);
        await Until(() => journal.Log.Shortage is not null);

        disk.IsFull = false;
        await Until(() => journal.Log.Shortage is null && disk.Exists(JournalOnFaultyDisk.SegmentPath(4)));
        for (int more = 0; more < 20; more++)
        {
            await journal.AppendAsync(LogWrites.Promise(1, ++appended));
        }

        await journal.DisposeAsync();
        LogWrites.AssertEqual(Enumerable.Range(1, appended).Select(number => LogWrites.Promise(1, number)), JournalOnFaultyDisk.Recover(disk));
    }

    [Fact]
    public async Task Shortage_StartedOnAFullDiskAndNothingIsWritten_IsOverWhenThereIsSpace()
    {
        var disk = new FaultyFileSystem();
        JournalOnFaultyDisk before = JournalOnFaultyDisk.Start(disk, Options);
        await Until(() => IsPrepared(disk));
        disk.IsFull = true;
        await FillSegmentAsync(before, disk);
        before.Kill();
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options);
        await Until(() => journal.Log.Shortage is not null);

        disk.IsFull = false;

        await Until(() => journal.Log.Shortage is null);
    }

    [Fact]
    public async Task Shortage_SpaceReturnsAndTheJournalIsNeverIdle_IsOver()
    {
        var disk = new FaultyFileSystem();
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options with { IdleMarkDelay = Timeout.InfiniteTimeSpan });
        await Until(() => IsPrepared(disk));
        disk.IsFull = true;
        int appended = await FillSegmentAsync(journal, disk);
        await Until(() => journal.Log.Shortage is not null);

        disk.IsFull = false;
        await journal.AppendAsync(LogWrites.Promise(1, ++appended));

        await Until(() => journal.Log.Shortage is null);
    }

    /// <summary>Filling a file to see whether it fits would take the space from everybody else meanwhile.</summary>
    [Fact]
    public async Task Shortage_DiskSaysThatItIsNearlyFull_NothingIsTried()
    {
        var disk = new FaultyFileSystem();
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options);
        await Until(() => IsPrepared(disk));
        disk.Free = 4 << 20;
        await FillSegmentAsync(journal, disk);

        await Until(() => journal.Log.Shortage is not null);

        Assert.False(disk.HasDone("create 0000000004.segment"));
        disk.Free = long.MaxValue;
        await Until(() => journal.Log.Shortage is null);
    }

    /// <summary>What the next snapshot needs is left to it: without one no segment may ever be given up.</summary>
    [Fact]
    public async Task Shortage_SpaceForASegmentButNotForASnapshotBesides_IsSaid()
    {
        var disk = new FaultyFileSystem();
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options);
        await Until(() => IsPrepared(disk));
        SnapshotFiles snapshots = SnapshotFiles.Open(journal.Directory);
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(1, 3 << 20, 1 << 20);
        snapshots.Save(new GroupId(1), info, blocks);

        disk.Free = 7 << 20;
        await FillSegmentAsync(journal, disk);
        await Until(() => journal.Log.Shortage is not null);
        Assert.Throws<DiskFullException>(() => snapshots.Save(new GroupId(1), SnapshotSample.Make(2, 4 << 20, 1 << 20).Info, SnapshotSample.Make(2, 4 << 20, 1 << 20).Blocks));
        snapshots.Save(new GroupId(1), SnapshotSample.Make(3, 2 << 20, 1 << 20).Info, SnapshotSample.Make(3, 2 << 20, 1 << 20).Blocks);

        disk.Free = 8 << 20;
        await Until(() => journal.Log.Shortage is null);
    }

    /// <summary>The node's own files are space as well: nobody has to free the disk.</summary>
    [Fact]
    public async Task Shortage_CheckpointsMakeSegmentsUnnecessary_IsOver()
    {
        var disk = new FaultyFileSystem();
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options);
        await Until(() => IsPrepared(disk));
        disk.Free = 4 << 20;
        int appended = await FillSegmentAsync(journal, disk);
        await Until(() => journal.Log.Shortage is not null);
        List<GroupId> asked = [];
        await Until(() => Collect(asked, journal).Count > 0);

        await journal.AppendAsync(LogWrites.Checkpoint(Assert.Single(asked).Value, ++appended, [1]));

        await Until(() => journal.Log.Shortage is null);
        Assert.True(disk.HasDone("rename 0000000004.segment.new", "rename 0000000004.segment"));
        Assert.Equal(0, journal.Watcher.Failures);
    }

    /// <summary>A group that could not write a checkpoint when it was asked may be able to by now, and nothing else gives up the oldest segment.</summary>
    [Fact]
    public void RetryPreparation_DiskStaysFull_AsksTheSameGroupsAgainAfterTenLooks()
    {
        var disk = new FaultyFileSystem();
        using DataDirectory directory = DataDirectory.Open(JournalOnFaultyDisk.Place, disk);
        JournalFiles files = JournalFiles.Open(directory, JournalOnFaultyDisk.Identity, JournalOnFaultyDisk.SegmentBytes);
        (JournalWriter begun, long position) = JournalWriter.Begin(files, JournalRecovery.Run(files, static _ => { }), JournalOnFaultyDisk.Options with { PreparesAtOnce = true });
        using JournalWriter writer = begun;
        disk.IsFull = true;
        while (writer.Shortage is null)
        {
            writer.Write([LogWrites.Promise(7, 1)], ++position, BatchKind.Records);
        }

        List<int> asked = [];
        for (int look = 1; look <= 30; look++)
        {
            writer.RetryPreparation();
            asked.AddRange(writer.TakeOverdue().Select(group => group.Value == 7 ? look : -look));
        }

        Assert.Equal([1, 11, 21], asked);
    }

    [Fact]
    public async Task Shortage_Begins_TwoSegmentsAreLeft()
    {
        var disk = new FaultyFileSystem();
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options with { IdleMarkDelay = Timeout.InfiniteTimeSpan });
        await Until(() => IsPrepared(disk));
        disk.IsFull = true;
        int appended = await FillSegmentAsync(journal, disk);
        await Until(() => journal.Log.Shortage is not null);

        int left = 0;
        while (await journal.Watcher.EndAsync(journal.Log.Append([LogWrites.Promise(1, appended + left + 1)])))
        {
            left++;
        }

        // One block is the header, and the first of them was filled when the shortage began.
        Assert.Equal(2 * ((Options.SegmentBytes / BlockFormat.BlockBytes) - 1), left + 1);
    }

    [Fact]
    public async Task Append_FullToTheEndOfTheLastSegment_FailsWithTheReason()
    {
        var disk = new FaultyFileSystem();
        JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options with { IdleMarkDelay = Timeout.InfiniteTimeSpan });
        await Until(() => IsPrepared(disk));
        disk.IsFull = true;
        int synced = 0;
        while (await journal.Watcher.EndAsync(journal.Log.Append([LogWrites.Promise(1, synced + 1)])))
        {
            synced++;
        }

        Assert.Contains("no space", (await journal.Watcher.FailedAsync()).Message, StringComparison.Ordinal);
        await journal.DisposeAsync();
        Assert.Equal(synced, JournalOnFaultyDisk.Recover(disk).Count);
    }

    /// <summary>Appends until the journal has begun its second segment.</summary>
    private static async Task<int> FillSegmentAsync(JournalOnFaultyDisk journal, FaultyFileSystem disk)
    {
        int appended = 0;
        while (!disk.HasDone("write 0000000002.segment "))
        {
            await journal.AppendAsync(LogWrites.Promise(1, ++appended));
        }

        return appended;
    }

    private static List<GroupId> Collect(List<GroupId> asked, JournalOnFaultyDisk journal)
    {
        asked.AddRange(journal.Log.TakeCheckpointRequests());
        return asked;
    }

    /// <summary>Whether the second and third segment are named and noted.</summary>
    private static bool IsPrepared(FaultyFileSystem disk) => disk.HasDone("rename 0000000003.segment", "rename journal.dike", "sync-directory data");

    private static async Task Until(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!condition())
        {
            limit.Token.ThrowIfCancellationRequested();
            await Task.Yield();
        }
    }
}
