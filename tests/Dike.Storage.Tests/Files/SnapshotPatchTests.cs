using System.IO.Hashing;
using Dike.Paxos;
using Dike.Storage.Tests.Faults;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Files;

/// <summary>A patch gives back its whole content, and its file has little more than what has changed.</summary>
public sealed class SnapshotPatchTests
{
    private const int BlockBytes = 64 << 10;
    private const int Bytes = 2 << 20;

    private static readonly GroupId Group = new(7);

    private readonly FaultyFileSystem _disk = new();

    [Theory]
    [InlineData("random")]
    [InlineData("equal values")]
    [InlineData("zeros")]
    public void FewEdits_ThatShiftTheRest_WriteLittle_AndManyInARowKeepFewFiles(string kind)
    {
        var random = new Random(1);
        byte[] content = ContentOf(kind, random);
        SnapshotFiles store = Open(_disk);
        Save(store, 1, content, isPatch: false);

        for (int slot = 2; slot < 8; slot++)
        {
            content = Edit(content, random, mostBytes: 200);
            Save(store, slot, content);

            Assert.InRange(_disk.BytesOf(store.PathOf(Group, new Slot(slot))).Length, 1, Bytes / 10);
            AssertHolds(Open(_disk.AfterCrash()), slot, content);
            Assert.InRange(store.List(Group).Count, 2, 3);
        }
    }

    [Theory]
    [InlineData(1, 100)]
    [InlineData(2, 4_096)]
    [InlineData(3, 10_000)]
    public void AnyEdits_InAnyOrderOfBlocks_ComeBack_AndTheFilesStayBounded(int seed, int blockBytes)
    {
        var random = new Random(seed);
        byte[] content = BytesOf(random, 40 * blockBytes);
        SnapshotFiles store = Open(_disk);
        for (int slot = 1; slot <= 40; slot++)
        {
            content = Edit(content, random, random.Next(2) == 0 ? 20 : 8 * blockBytes);
            Save(store, slot, content, blockBytes: blockBytes, order: random);
            store = random.Next(3) == 0 ? Open(_disk) : store;

            AssertHolds(store, slot, content);
            Assert.InRange(store.List(Group).Count, 1, 11);
            Assert.Empty(store.FindStrays());
        }
    }

    [Fact]
    public void Purge_RewritesThePatchWhole_AndLeavesNothingOfItsBase()
    {
        (SnapshotFiles store, byte[] content) = SaveBaseAndPatch(_disk);

        Assert.True(store.DropBefore(Group, new Slot(2)));

        Assert.Equal(["7-00000000000000000002.snapshot"], _disk.FileNames(Path.GetFullPath("/data/snapshots")));
        AssertHolds(store, 2, content);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void CrashAtEveryOperation_LeavesTheNamedSnapshot_AndNoPatchWithoutItsBase(bool purges, bool keepNames)
    {
        bool hasCrashed = true;
        for (int fault = 0; hasCrashed; fault++)
        {
            var disk = new FaultyFileSystem();
            (SnapshotFiles store, byte[] content) = SaveBaseAndPatch(disk, blockBytes: 4_096);
            byte[] next = [.. content[100..]];
            Save(store, 3, next, isPatch: purges, blockBytes: 4_096);
            int left = fault;
            disk.Plan(_ => left-- == 0, FaultKind.Crash, keepNames: keepNames);

            Action step = purges ? () => store.DropBefore(Group, new Slot(3)) : () => Save(store, 4, content, blockBytes: 4_096);
            hasCrashed = Record.Exception(step) is IOException;

            SnapshotFiles reopened = Open(disk.AfterCrash());
            AssertHolds(reopened, 3, next);
            Assert.All(reopened.List(Group), slot => Assert.Equal(slot, reopened.Describe(Group, slot).Slot));
        }
    }

    [Fact]
    public void DamagedBase_IsNamedByAReadOfItsPatch_AndDoesNotReachTheNextOne()
    {
        (SnapshotFiles store, byte[] content) = SaveBaseAndPatch(_disk);
        string path = store.PathOf(Group, new Slot(1));
        byte[] damaged = [.. _disk.BytesOf(path)];
        damaged[5 * BlockBytes] ^= 1;
        _disk.Damage(path, damaged);

        Assert.Contains(path, Assert.Throws<LogDamagedException>(() => AssertHolds(store, 2, content)).Message, StringComparison.Ordinal);
        Save(store, 3, content);
        AssertHolds(store, 3, content);
    }

    [Fact]
    public void Patch_WhoseBaseIsDroppedMeanwhile_IsNotSaved()
    {
        (SnapshotFiles store, byte[] content) = SaveBaseAndPatch(_disk);
        using ISnapshotDraft draft = store.BeginPatch(Group, BlockBytes);
        draft.Write(0, content.AsSpan(0, BlockBytes));
        store.DropBefore(Group, new Slot(2));

        Assert.Throws<LogDamagedException>(() => draft.Complete(InfoOf(3, content[..BlockBytes])));
        Assert.Equal([new Slot(2)], store.List(Group));
    }

    private static (SnapshotFiles Store, byte[] Content) SaveBaseAndPatch(FaultyFileSystem disk, int blockBytes = BlockBytes)
    {
        var random = new Random(1);
        byte[] first = BytesOf(random, 8 * blockBytes);
        byte[] second = [.. "new"u8, .. first[10..]];
        SnapshotFiles store = Open(disk);
        Save(store, 1, first, isPatch: false, blockBytes);
        Save(store, 2, second, blockBytes: blockBytes);
        Assert.EndsWith(".patch", store.PathOf(Group, new Slot(2)), StringComparison.Ordinal);
        return (store, second);
    }

    private static byte[] ContentOf(string kind, Random random) => kind switch
    {
        "random" => BytesOf(random, Bytes),
        "zeros" => new byte[Bytes],
        _ => [.. Enumerable.Range(0, Bytes / 300).SelectMany(key => BitConverter.GetBytes(key).Concat(Enumerable.Repeat((byte)'x', 296)))],
    };

    private static byte[] Edit(byte[] content, Random random, int mostBytes)
    {
        int at = random.Next(content.Length);
        return [.. content[..at], .. BytesOf(random, random.Next(mostBytes)), .. content[Math.Min(content.Length, at + random.Next(mostBytes))..]];
    }

    private static byte[] BytesOf(Random random, int count)
    {
        byte[] bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    private static SnapshotInfo InfoOf(int slot, byte[] content) =>
        new(new Slot(slot), new ConfigurationId(3), LogWrites.Members, content.Length, XxHash128.HashToUInt128(content));

    private static void Save(SnapshotFiles store, int slot, byte[] content, bool isPatch = true, int blockBytes = BlockBytes, Random? order = null)
    {
        (int Index, byte[] Item)[] blocks = [.. content.Chunk(blockBytes).Index()];
        order?.Shuffle(blocks);
        using ISnapshotDraft draft = isPatch ? store.BeginPatch(Group, blockBytes) : store.Begin(Group, blockBytes);
        Array.ForEach(blocks, block => draft.Write(block.Index, block.Item));
        byte[] read = new byte[blockBytes];
        Assert.All(blocks, block => Assert.True(read.AsSpan(0, draft.Read(block.Index, read)).SequenceEqual(block.Item)));
        draft.Complete(InfoOf(slot, content));
    }

    private static void AssertHolds(SnapshotFiles store, int slot, byte[] content)
    {
        IReadOnlyList<ReadOnlyMemory<byte>> blocks = store.Read(Group, new Slot(slot), XxHash128.HashToUInt128(content), out _);
        Assert.True(content.AsSpan().SequenceEqual([.. blocks.SelectMany(block => block.ToArray())]), $"slot {slot}");
    }

    private static SnapshotFiles Open(FaultyFileSystem disk)
    {
        using DataDirectory directory = DataDirectory.Open("/data", disk);
        return SnapshotFiles.Open(directory);
    }
}
