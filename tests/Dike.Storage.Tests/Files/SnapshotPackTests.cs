using Dike.Paxos;
using Dike.Storage.Files;
using Dike.Storage.Tests.Faults;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Files;

/// <summary>Many small snapshots share files, whatever happens to the disk while they are moved there.</summary>
public sealed class SnapshotPackTests
{
    private static readonly string Place = Path.GetFullPath("/data/snapshots");
    private const int FewLoose = 4;

    [SlowFact]
    public void Save_ThousandGroupsAgainAndAgain_FilesAndBytesStayFew()
    {
        const int Groups = 1_000;
        const int MaxLoose = 32;
        var disk = new FaultyFileSystem();
        SnapshotFiles store = Open(disk, MaxLoose);
        var random = new Random(1);
        int[] slots = new int[Groups];
        for (int saved = 0; saved < 10 * Groups; saved++)
        {
            int group = saved < Groups ? saved : random.Next(Groups);
            Save(store, group, ++slots[group]);
        }

        Assert.InRange(disk.FileNames(Place).Count, 1, MaxLoose + 16);
        long kept = store.ListAll().Sum(name => store.Describe(name.Group, name.Slot).Bytes);
        Assert.InRange(Packs(disk).Sum(pack => (long)disk.BytesOf(pack).Length), kept / 2, 5 * kept / 2);
        SnapshotFiles reopened = Open(disk.AfterCrash());
        for (int group = 0; group < Groups; group++)
        {
            reopened.DropBehind(new GroupId(group), new Slot(slots[group]));
            Assert.Equal(store.List(new GroupId(group)), reopened.List(new GroupId(group)));
            Assert.True(IsWhole(reopened, group, slots[group]), $"group {group}");
        }

        Array.ForEach([.. Enumerable.Range(0, Groups)], group => store.DropBehind(new GroupId(group), Slot.None));
        Assert.Empty(disk.FileNames(Place));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Save_CrashAtEveryOperationWithSomeNamesLost_KeepsTheLastOfEveryGroup(int seed)
    {
        var random = new Random(seed);
        int points = TryEverywhere((disk, _) => disk.Operations.Count, (disk, at) =>
        {
            int seen = 0;
            disk.Plan(_ => seen++ == at, FaultKind.Crash, (before, after) => after[..((before.Length + after.Length) / 2)], () => random.Next(3) < seed);
        });
        Tried.CrashPoints(points);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Save_EveryCallFails_KeepsTheLastOfEveryGroup(bool isDone) =>
        Tried.FailedCalls(TryEverywhere((disk, before) => disk.Calls - before, (disk, at) => disk.FailCall(disk.Calls + at + 1, isDone)));

    [Fact]
    public void Save_NoSpaceForThePack_SnapshotIsSavedAndPackedLater()
    {
        var disk = new FaultyFileSystem();
        SnapshotFiles store = Open(disk);
        disk.Plan(
            operation =>
            {
                disk.IsFull |= operation.StartsWith("create 0000000001.pack", StringComparison.Ordinal);
                return false;
            },
            FaultKind.Error);
        SaveEach(store, 0, FewLoose + 1);

        Assert.True(disk.IsFull);
        Assert.Equal(FewLoose + 1, disk.FileNames(Place).Count);
        disk.IsFull = false;
        Save(store, 9, 1);
        Assert.Single(Packs(disk));
        Assert.True(IsWhole(store, 0, 1));
    }

    [Fact]
    public void Read_AnyByteOfAPackChanged_GivesWhatWasSavedOrNamesThePack()
    {
        var disk = new FaultyFileSystem();
        SaveEach(Open(disk), 0, FewLoose + 1);
        string path = Assert.Single(Packs(disk));
        byte[] intact = disk.BytesOf(path);
        long content = Enumerable.Range(0, 3).Sum(group => Sample(group, 1).Info.Bytes);
        int damages = 0;
        for (int offset = 0; offset < intact.Length; offset += offset % 4096 > 500 ? 97 : 1, damages++)
        {
            byte[] damaged = [.. intact];
            damaged[offset] ^= 4;
            disk.Damage(path, damaged);
            SnapshotFiles store = Open(disk);
            Exception[] refusals = [.. Enumerable.Range(0, FewLoose + 1).Select(group => Record.Exception(() => Assert.True(IsWhole(store, group, 1)))).OfType<Exception>()];

            Assert.Equal(offset < content ? 1 : offset < 4096 ? 0 : 3, refusals.Length);
            Assert.All(refusals, refusal => Assert.Equal(path, Assert.IsType<LogDamagedException>(refusal).Path));
        }

        Tried.Damages(damages);
    }

    [Fact]
    public void Save_LooseOneIsDamaged_StaysWhereItIsAndTheOthersArePacked()
    {
        var disk = new FaultyFileSystem();
        SnapshotFiles store = Open(disk);
        Save(store, 0, 1);
        string path = store.PathOf(new GroupId(0), Slot.First);
        disk.Damage(path, [(byte)~disk.BytesOf(path)[0], .. disk.BytesOf(path)[1..]]);

        SaveEach(store, 1, 20);

        Assert.Equal(path, Assert.Throws<LogDamagedException>(() => IsWhole(store, 0, 1)).Path);
        Assert.Contains(store.PathOf(new GroupId(1), Slot.First), Packs(disk));
    }

    /// <summary>A group that has lost entries comes to a slot again, with another state.</summary>
    [Fact]
    public void Save_SlotOfOneThatWasDroppedFromAPack_TheNewOneCountsAtEveryStart()
    {
        var disk = new FaultyFileSystem();
        SnapshotFiles store = Open(disk);
        SaveEach(store, 0, 50);
        store.DropBehind(new GroupId(0), Slot.None);
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = Sample(77, 1);
        store.Save(new GroupId(0), info, blocks);
        for (int other = 50; other < 120; other++)
        {
            store = Open(disk = disk.AfterCrash());
            Assert.Equal(info, store.Describe(new GroupId(0), Slot.First));
            Save(store, other, 1);
        }
    }

    [Fact]
    public void Save_LargeOnes_KeepTheirFiles()
    {
        var disk = new FaultyFileSystem();
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(1, PackDraft.LargestSnapshot + 1, 1 << 20);
        for (int group = 0; group < 2 * FewLoose; group++)
        {
            Open(disk).Save(new GroupId(group), info, blocks);
        }

        Assert.Empty(Packs(disk));
    }

    /// <summary>Runs a script that makes packs, merges and empties them, with one fault at each of its places in turn.</summary>
    /// <returns>How many places there were.</returns>
    private static int TryEverywhere(Func<FaultyFileSystem, int, int> places, Action<FaultyFileSystem, int> plan)
    {
        const int Groups = 6;
        for (int at = 0; ; at += Tried.Stride)
        {
            var disk = new FaultyFileSystem();
            SnapshotFiles store = Open(disk);
            int callsBefore = disk.Calls;
            plan(disk, at);
            int[] slots = new int[Groups];
            Exception? thrown = Record.Exception(() =>
            {
                for (int saved = 0; saved < 4 * Groups; saved++)
                {
                    Save(store, saved % Groups, slots[saved % Groups] + 1);
                    slots[saved % Groups]++;
                }
            });
            if (thrown is null && at >= places(disk, callsBefore))
            {
                Assert.True(disk.HasDone("rename 0000000002.pack", "delete 0000000001.pack"));
                return at / Tried.Stride;
            }

            // What cannot be read is left where it is, and no snapshot fails for it.
            Assert.True(thrown is null or IOException, $"fault at {at}: {thrown}");
            store = Open(disk.AfterCrash());
            for (int group = 0; group < Groups; group++)
            {
                store.DropBehind(new GroupId(group), new Slot(slots[group]));
                Save(store, group, slots[group] + 1);
                Assert.True(slots[group] == 0 || IsWhole(store, group, slots[group]), $"group {group}, fault at {at}: {string.Join("; ", disk.Operations)}");
            }
        }
    }

    private static string[] Packs(FaultyFileSystem disk) => [.. disk.FileNames(Place).Where(name => name.EndsWith(".pack", StringComparison.Ordinal)).Select(name => Path.Combine(Place, name))];

    private static (SnapshotInfo Info, ReadOnlyMemory<byte>[] Blocks) Sample(int group, int slot) => SnapshotSample.Make(slot, 1_100 + group, 1_000);

    private static void SaveEach(SnapshotFiles store, int first, int count)
    {
        foreach (int group in Enumerable.Range(first, count))
        {
            Save(store, group, 1);
        }
    }

    private static void Save(SnapshotFiles store, int group, int slot)
    {
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = Sample(group, slot);
        store.Save(new GroupId(group), info, blocks);
    }

    private static bool IsWhole(SnapshotFiles store, int group, int slot)
    {
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = Sample(group, slot);
        return store.Read(new GroupId(group), info.Slot, info.ContentHash, out _).SelectMany(block => block.ToArray()).SequenceEqual(blocks.SelectMany(block => block.ToArray()));
    }

    private static SnapshotFiles Open(FaultyFileSystem disk, int maxLoose = FewLoose)
    {
        using DataDirectory directory = DataDirectory.Open("/data", disk);
        SnapshotFiles store = SnapshotFiles.Open(directory);
        store.MaxLoose = maxLoose;
        return store;
    }
}
