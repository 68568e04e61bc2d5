using Dike.Paxos;
using Dike.Storage.Tests.Faults;
using Dike.Testing;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Files;

/// <summary>The compliance cases on real files; crashes at every operation and damage at every byte on a faulty disk.</summary>
public sealed class SnapshotFilesTests : IDisposable
{
    private static readonly GroupId Group = new(7);
    private readonly TemporaryDirectory _place = new();
    private DataDirectory? _directory;

    public static TheoryData<string> Cases => [.. SnapshotStoreCompliance.Cases.Select(one => one.Name)];

    public void Dispose()
    {
        _directory?.Dispose();
        _place.Dispose();
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public Task Files_Case_KeepsThePromise(string name) => SnapshotStoreCompliance.Cases.Single(one => one.Name == name).RunAsync(Open);

    [Theory]
    [InlineData(0.0, false)]
    [InlineData(0.5, false)]
    [InlineData(0.5, true)]
    [InlineData(1.0, true)]
    public void Save_CrashAtEveryOperation_LeavesTheOldOnesWholeAndTheNewOneWholeOrNot(double written, bool keepNames)
    {
        (SnapshotInfo Info, ReadOnlyMemory<byte>[] Blocks)[] saved = [SnapshotSample.Make(5, 9_000, 4096), SnapshotSample.Make(10, 9_100, 4096), SnapshotSample.Make(15, 9_200, 4096)];
        bool crashed = true;
        int operations = 0;
        for (int at = 0; crashed; at++)
        {
            var disk = new FaultyFileSystem();
            SnapshotFiles store = Open(disk);
            store.Save(Group, saved[0].Info, saved[0].Blocks);
            store.Save(Group, saved[1].Info, saved[1].Blocks);
            int seen = 0;
            int fault = at;
            disk.Plan(_ => seen++ == fault, FaultKind.Crash, (before, after) => after[..(before.Length + (int)((after.Length - before.Length) * written))], keepNames);
            Exception? thrown = Record.Exception(() => store.Save(Group, saved[2].Info, saved[2].Blocks));
            crashed = thrown is IOException;
            operations = at;

            SnapshotFiles reopened = Open(disk.AfterCrash());
            Assert.True(IsWhole(reopened, saved[1]), $"crash at {at}: {string.Join("; ", disk.Operations)}");
            Assert.True(IsWhole(reopened, saved[2]) || (crashed && reopened.List(Group).All(slot => slot != saved[2].Info.Slot)), $"crash at {at}");
            reopened.Save(Group, saved[2].Info, saved[2].Blocks);
            Assert.True(IsWhole(reopened, saved[2]) && IsWhole(reopened, saved[1]), $"after the crash at {at}");
            Assert.Equal(2, reopened.List(Group).Count);
        }

        Tried.CrashPoints(operations);
        Assert.InRange(operations, 7, 20);
    }

    [Fact]
    public void Save_DiskFails_ThrowsAndKeepsWhatWasThere()
    {
        (SnapshotInfo Info, ReadOnlyMemory<byte>[] Blocks) old = SnapshotSample.Make(5, 100, 64);
        (SnapshotInfo Info, ReadOnlyMemory<byte>[] Blocks) next = SnapshotSample.Make(9, 100, 64);
        var disk = new FaultyFileSystem();
        SnapshotFiles store = Open(disk);
        store.Save(Group, old.Info, old.Blocks);
        disk.Plan(operation => operation.StartsWith("write", StringComparison.Ordinal), FaultKind.Error);

        Assert.Throws<IOException>(() => store.Save(Group, next.Info, next.Blocks));

        Assert.True(IsWhole(store, old));
        Assert.Equal([old.Info.Slot], store.List(Group));
        Assert.Equal([old.Info.Slot], Open(disk).List(Group));
    }

    [Fact]
    public void Save_ManyBlocks_LeavesTheDiskToOthersInBetween()
    {
        var disk = new FaultyFileSystem();
        SnapshotFiles store = Open(disk);
        var rests = new List<TimeSpan>();
        store.Rest = rests.Add;
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(5, 16 << 20, 4 << 20);

        store.Save(Group, info, blocks);

        Assert.NotEmpty(rests);
    }

    /// <summary>What is half written would keep the space from those who need it more.</summary>
    [Fact]
    public void Write_DiskFullInTheMiddle_SaysSoAndLeavesNoFile()
    {
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(5, 100, 64);
        var disk = new FaultyFileSystem();
        SnapshotFiles store = Open(disk);
        using (ISnapshotDraft draft = store.Begin(Group, 64))
        {
            draft.Write(0, blocks[0].Span);
            disk.IsFull = true;
            DiskFullException refused = Assert.Throws<DiskFullException>(() => draft.Write(1, blocks[1].Span));
            Assert.Contains("There is no space for a snapshot of group 7", refused.Message, StringComparison.Ordinal);
        }

        Assert.Empty(disk.FileNames("/data/snapshots"));
        disk.IsFull = false;
        store.Save(Group, info, blocks);
        Assert.True(IsWhole(store, (info, blocks)));
    }

    /// <summary>While one is written the journal would otherwise leave space for two, and refuse commands where there is room for one.</summary>
    [Fact]
    public void SnapshotReserve_NextOneIsHalfWritten_IsForTheRest()
    {
        using DataDirectory directory = DataDirectory.Open("/data", new FaultyFileSystem());
        SnapshotFiles store = SnapshotFiles.Open(directory);
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(5, 4 * 4096, 4096);
        store.Save(Group, info, blocks);
        long whole = directory.SnapshotReserve;
        using (ISnapshotDraft draft = store.Begin(Group, 4096))
        {
            draft.Write(0, blocks[0].Span);
            draft.Write(1, blocks[1].Span);
            Assert.Equal(whole - (2 * 4096), directory.SnapshotReserve);
        }

        Assert.Equal((6 * 4096, 6 * 4096), (whole, directory.SnapshotReserve));
    }

    [Fact]
    public void Read_AnyUsedByteChanged_RefusesNamingFileAndBlock()
    {
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(5, 200, 64);
        var disk = new FaultyFileSystem();
        SnapshotFiles store = Open(disk);
        store.Save(Group, info, blocks);
        string path = Path.GetFullPath("/data/snapshots/7-00000000000000000005.snapshot");
        byte[] intact = disk.BytesOf(path);
        int damages = 0;
        for (int offset = 0; offset < intact.Length; offset += offset % 4096 > 250 ? 97 : 1)
        {
            damages++;
            byte[] damaged = [.. intact];
            damaged[offset] ^= 4;
            disk.Damage(path, damaged);
            bool isPadding = offset < 4 * 4096 && offset % 4096 >= (offset < 3 * 4096 ? 64 : 8);
            LogDamagedException? refused = Record.Exception(() => store.Read(Group, info.Slot, info.ContentHash, out _)) as LogDamagedException;
            Assert.True(isPadding == refused is null, $"byte {offset}: {refused?.Message}");
            if (refused is not null)
            {
                Assert.Contains(path, refused.Message, StringComparison.Ordinal);
                Assert.True(offset >= 4 * 4096 || refused.Message.Contains($"block {offset / 4096} of 4", StringComparison.Ordinal), refused.Message);
            }
        }

        Tried.Damages(damages);
        disk.Damage(path, intact[..^4096]);
        Assert.Throws<LogDamagedException>(() => store.Read(Group, info.Slot, info.ContentHash, out _));
        disk.Damage(path, []);
        Assert.Throws<LogDamagedException>(() => store.Read(Group, info.Slot, info.ContentHash, out _));
    }

    [Fact]
    public void Read_UnderAnotherSlotsName_Refuses()
    {
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(5, 200, 64);
        var disk = new FaultyFileSystem();
        SnapshotFiles store = Open(disk);
        store.Save(Group, info, blocks);
        disk.Damage(Path.GetFullPath("/data/snapshots/7-00000000000000000006.snapshot"), disk.BytesOf(Path.GetFullPath("/data/snapshots/7-00000000000000000005.snapshot")));

        LogDamagedException refused = Assert.Throws<LogDamagedException>(() => store.Read(Group, new Slot(6), info.ContentHash, out _));
        Assert.Contains("slot 5 of group 7", refused.Message, StringComparison.Ordinal);
    }

    private SnapshotFiles Open()
    {
        _directory?.Dispose();
        _directory = DataDirectory.Open(_place.Location);
        return SnapshotFiles.Open(_directory);
    }

    private static SnapshotFiles Open(FaultyFileSystem disk)
    {
        using DataDirectory directory = DataDirectory.Open("/data", disk);
        return SnapshotFiles.Open(directory);
    }

    private static bool IsWhole(SnapshotFiles store, (SnapshotInfo Info, ReadOnlyMemory<byte>[] Blocks) saved) =>
        store.Read(Group, saved.Info.Slot, saved.Info.ContentHash, out SnapshotInfo? found)
            .Select(block => Convert.ToHexString(block.Span)).SequenceEqual(saved.Blocks.Select(block => Convert.ToHexString(block.Span))) && saved.Info.Equals(found);
}
