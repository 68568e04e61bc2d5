using Dike.Paxos;
using Dike.Storage.Files;
using Dike.Storage.Tests.Faults;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Files;

/// <summary>What a process has written of a snapshot that it fetched is there for the next one.</summary>
public sealed class LeftDraftsTests
{
    private const int BlockBytes = 64;
    private const int Tabled = 2 * SnapshotFileDraft.BlocksPerTable;
    private const int Written = Tabled + 5;
    private static readonly GroupId Group = new(7);
    private static readonly (SnapshotInfo Info, ReadOnlyMemory<byte>[] Blocks) Sample = SnapshotSample.Make(20, (80 * BlockBytes) - 3, BlockBytes);
    private FaultyFileSystem _disk = new();

    [Fact]
    public void Begin_SameSnapshotAfterTwoCrashes_HasTheBlocksOfTheLastTable()
    {
        Write(Start().Begin(Group, BlockBytes, Sample.Info), 40);
        Write(Start().Begin(Group, BlockBytes, Sample.Info), Written);

        SnapshotFiles store = Start();
        using ISnapshotDraft draft = store.Begin(Group, BlockBytes, Sample.Info);

        Assert.Equal(Enumerable.Range(0, Tabled), draft.Resumed);
        Assert.Empty(store.List(Group));
        Finish(store, draft);
    }

    /// <summary>A real file has a hole between the blocks and their table, and is written without the system's cache.</summary>
    [Fact]
    public void Begin_SameSnapshotOnARealDisk_GoesOn()
    {
        using var place = new TemporaryDirectory();
        using (DataDirectory before = DataDirectory.Open(place.Location))
        {
            Write(SnapshotFiles.Open(before).Begin(Group, BlockBytes, Sample.Info), Written);
        }

        using DataDirectory directory = DataDirectory.Open(place.Location);
        SnapshotFiles store = SnapshotFiles.Open(directory);
        using ISnapshotDraft draft = store.Begin(Group, BlockBytes, Sample.Info);

        Assert.Equal(Enumerable.Range(0, Tabled), draft.Resumed);
        Complete(store, draft);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(0.0, false)]
    [InlineData(0.5, true)]
    [InlineData(1.0, true)]
    public void Write_CrashAtEveryOperation_TheNextProcessCompletesIt(double written, bool keepNames)
    {
        int resumed = 0;
        int at = 0;
        for (bool crashed = true; crashed; at += Tried.Stride)
        {
            _disk = new FaultyFileSystem();
            ISnapshotDraft first = Start().Begin(Group, BlockBytes, Sample.Info);
            int seen = 0;
            _disk.Plan(_ => seen++ == at, FaultKind.Crash, (before, after) => after[..(before.Length + (int)((after.Length - before.Length) * written))], keepNames);
            crashed = Record.Exception(() => Write(first, Written)) is IOException;

            SnapshotFiles store = Start();
            using ISnapshotDraft draft = store.Begin(Group, BlockBytes, Sample.Info);
            resumed += draft.Resumed.Count > 0 ? 1 : 0;
            Finish(store, draft);
        }

        int points = at / Tried.Stride;
        Tried.CrashPoints(points);
        Assert.InRange(resumed, points / 3, points);
    }

    [Theory]
    [InlineData(21, BlockBytes)]
    [InlineData(20, 2 * BlockBytes)]
    public void Begin_AnotherSnapshotOrOtherBlocks_DeletesWhatWasLeft(int slot, int blockBytes)
    {
        Write(Start().Begin(Group, BlockBytes, Sample.Info), Written);

        using ISnapshotDraft draft = Start().Begin(Group, blockBytes, SnapshotSample.Make(slot, (int)Sample.Info.Bytes, blockBytes).Info);

        Assert.Empty(draft.Resumed);
        Assert.Empty(Drafts());
    }

    [Theory]
    [InlineData(19, 1)]
    [InlineData(20, 0)]
    public void Complete_OwnSnapshot_DeletesWhatWasLeftUnlessThatStandsFurtherOn(int slot, int left)
    {
        Write(Start().Begin(Group, BlockBytes, Sample.Info), Written);
        (SnapshotInfo own, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(slot, 10, BlockBytes);

        using ISnapshotDraft draft = Start().Begin(Group, BlockBytes);
        draft.Write(0, blocks[0].Span);
        draft.Complete(own);

        Assert.Equal(left, Drafts().Count());
    }

    [Theory]
    [InlineData(19, 20)]
    [InlineData(20, 19)]
    public void Open_TwoWereLeftOfOneGroup_KeepsTheNewer(int first, int second)
    {
        SnapshotFiles before = Start();
        Write(before.Begin(Group, BlockBytes, Sample.Info with { Slot = new Slot(first) }), Written);
        Write(before.Begin(Group, BlockBytes, Sample.Info with { Slot = new Slot(second) }), Written);

        using ISnapshotDraft draft = Start().Begin(Group, BlockBytes, Sample.Info);

        Assert.Equal((Tabled, 1), (draft.Resumed.Count, Drafts().Count()));
    }

    [Fact]
    public void Open_NobodyHasAskedForItInAWholeRun_DeletesIt()
    {
        Write(Start().Begin(Group, BlockBytes, Sample.Info), Written);
        Start();
        _disk.SyncDirectory("/data/snapshots");
        Assert.Single(Drafts());

        Start();

        Assert.Empty(Drafts());
    }

    [Fact]
    public void Save_DiskIsFull_DeletesWhatWasLeft()
    {
        Write(Start().Begin(Group, BlockBytes, Sample.Info), Written);
        SnapshotFiles store = Start();
        _disk.IsFull = true;

        Assert.Throws<DiskFullException>(() => store.Save(new GroupId(8), Sample.Info, Sample.Blocks));

        Assert.Empty(Drafts());
    }

    [Fact]
    public void Read_ResumedBlockWasDamagedMeanwhile_Refuses()
    {
        Write(Start().Begin(Group, BlockBytes, Sample.Info), Written);
        using (IStorageFile file = _disk.Open($"/data/snapshots/{Drafts().Single()}", writable: true))
        {
            using var zeros = new AlignedBuffer(BlockFormat.BlockBytes);
            zeros.Span.Clear();
            file.Write(zeros.Span, 3 * BlockFormat.BlockBytes);
        }

        using ISnapshotDraft draft = Start().Begin(Group, BlockBytes, Sample.Info);

        Assert.Throws<LogDamagedException>(() => draft.Read(3, new byte[BlockBytes]));
    }

    private static void Write(ISnapshotDraft draft, int count)
    {
        foreach (int index in Enumerable.Range(0, count).Except(draft.Resumed))
        {
            draft.Write(index, Sample.Blocks[index].Span);
        }
    }

    private static void Complete(SnapshotFiles store, ISnapshotDraft draft)
    {
        Write(draft, Sample.Blocks.Length);
        draft.Complete(Sample.Info);
        Assert.Equal(Sample.Blocks.Select(block => block.ToArray()), store.Read(Group, Sample.Info.Slot, Sample.Info.ContentHash, out _).Select(block => block.ToArray()));
    }

    private void Finish(SnapshotFiles store, ISnapshotDraft draft)
    {
        Complete(store, draft);
        Assert.Empty(Drafts());
    }

    private IEnumerable<string> Drafts() => _disk.FileNames("/data/snapshots").Where(name => name.EndsWith(".new", StringComparison.Ordinal));

    private SnapshotFiles Start()
    {
        _disk = _disk.AfterCrash();
        return SnapshotFiles.Open(DataDirectory.Open("/data", _disk));
    }
}
