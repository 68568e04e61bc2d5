using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Faults;

/// <summary>A process ends before it has synced a name, the next one finds the file, and then the power fails.</summary>
public sealed class InheritedNameTests
{
    [Fact]
    public async Task Segment_KeepsWhatTheNextProcessSyncedIntoIt()
    {
        FaultyFileSystem disk = new();
        WriteAheadLogOptions options = JournalOnFaultyDisk.Options with { PreparesAtOnce = true };
        disk.Plan(operation => operation == "sync-directory journal" && disk.HasDone("rename 0000000001.segment"), FaultKind.Error);
        Assert.ThrowsAny<IOException>(() => JournalOnFaultyDisk.Start(disk, options));
        disk.Plan(_ => false, FaultKind.Error);

        // Too little for another segment, whose name would be synced together with the first.
        disk.Free = 1;
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, options);
        await journal.AppendAsync(LogWrites.Promise(1, 1));

        LogWrites.AssertEqual([LogWrites.Promise(1, 1)], JournalOnFaultyDisk.Recover(disk.AfterCrash()));
    }

    [Theory]
    [InlineData("/data/note.dike")]
    [InlineData("/data/snapshots/1-1.snapshot")]
    public void DocumentOrSnapshot_IsDurableOnceTheNextProcessCanSeeIt(string path)
    {
        FaultyFileSystem disk = new();
        disk.Create(path).Dispose();
        Assert.False(disk.AfterCrash().Exists(path));

        using DataDirectory directory = DataDirectory.Open(JournalOnFaultyDisk.Place, disk);
        SnapshotFiles.Open(directory);

        Assert.True(disk.AfterCrash().Exists(path));
    }
}
