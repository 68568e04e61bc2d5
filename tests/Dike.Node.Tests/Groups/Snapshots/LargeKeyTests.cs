using Dike.Inspection;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Virtual;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Snapshots;

/// <summary>A snapshot writes a large key in steps. A second replica, for which no key is large, tells what it must write.</summary>
#pragma warning disable CA1001 // The store is only memory.
public sealed class LargeKeyTests
#pragma warning restore CA1001
{
    private const int Step = 256 << 10;
    private const int PageBytes = 512;

    private readonly VirtualRecords _store = new();
    private AppliedRing _stepped = null!;
    private AppliedRing _whole = null!;

    public enum Keeping
    {
        Memory,
        Partition,
        Disk,
    }

    [Theory]
    [InlineData(Keeping.Memory, 1)]
    [InlineData(Keeping.Memory, 2)]
    [InlineData(Keeping.Partition, 3)]
    [InlineData(Keeping.Disk, 4)]
    [InlineData(Keeping.Disk, 5)]
    [InlineData(Keeping.Disk, 6)]
    [InlineData(Keeping.Disk, 7)]
    public void Snapshots_WhileLargeKeysChangeAndGo_HaveTheStateOfTheirSlots(Keeping keeping, int seed)
    {
        Start(keeping, stepBytes: 400);
        var random = new Random(seed);
        List<(SnapshotWriter Writer, SnapshotWriter Expected, KeyRecord[] Records)> open = [];
        int finished = 0;
        while (finished < 40)
        {
            Change(random);
            if (open.Count < 2 && random.Next(8) == 0)
            {
                SnapshotWriter expected = Begin(_whole);
                expected.Continue(int.MaxValue);
                open.Add((Begin(_stepped), expected, [.. _whole.States.Keys.Select(ExpectedRecord)]));
            }

            open.ForEach(one => one.Writer.Continue(random.Next(1, 2_000)));
            foreach ((SnapshotWriter writer, SnapshotWriter expected, KeyRecord[] records) in open.Where(one => one.Writer.IsDone))
            {
                AssertSame(expected, records, writer);
                finished++;
            }

            Assert.All(open, one => Assert.Null(one.Writer.Failure));
            open.RemoveAll(one => one.Writer.IsDone);
        }

        Assert.Equal(_whole.ComputeHash(), _stepped.ComputeHash());
    }

    [SlowTheory]
    [InlineData(Keeping.Memory)]
    [InlineData(Keeping.Partition)]
    public void Snapshot_OfABusyKey_DoesLittleInATurn_AndAllocatesUnderHalfItsSize(Keeping keeping)
    {
        Start(keeping, Step);
        Fill("a", 100_000);
        UInt128 hash = _whole.ComputeHash();

        long before = GC.GetAllocatedBytesForCurrentThread();
        SnapshotWriter writer = Begin(_stepped, Step);
        Apply(nameof(Storehouse.Change), "a", 1);
        Assert.InRange(writer.BytesAside, 1, 100_000 * 17);
        WriteInTurns(writer);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, writer.Bytes / 2);
        Assert.Equal((hash, 0), (writer.Checkpoint.StateHash, writer.LargestExport));
        Assert.InRange(_stepped.States.Pages!.Bytes, 1, 1_000);
    }

    [SlowFact]
    public void Snapshot_OfAPackedKey_CopiesItInSteps_AndItsFirstChangeFreesItsBytes()
    {
        Start(Keeping.Memory, Step);
        Fill("a", 100_000);
        Assert.True(_stepped.States.TryCapture("a", out _, out _));
        UInt128 hash = _whole.ComputeHash();

        long before = GC.GetAllocatedBytesForCurrentThread();
        SnapshotWriter writer = Begin(_stepped, Step);
        Apply(nameof(Storehouse.Change), "a", 1);
        WriteInTurns(writer);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, writer.Bytes / 4);
        Assert.Equal(hash, writer.Checkpoint.StateHash);
        Assert.InRange(_stepped.States.Pages!.Bytes, 1, 1_000);
    }

    [Fact]
    public void LargeKeyOnDisk_IsWrittenWithoutARead_AndOnlyAfterAChange()
    {
        Start(Keeping.Disk, stepBytes: 400);
        Fill("large", 1_000);
        Assert.InRange(Save().Written, 90_000, 130_000);
        Assert.All(_store.Scan([], GroupKeys.End, int.MaxValue), record => Assert.InRange(record.Value.Length, 0, PageBytes));

        Apply(nameof(Storehouse.Change), "small", 1);
        Assert.InRange(Save().Written, 1, 1_000);

        Apply(nameof(Storehouse.Change), "large", 1);
        (long read, long written) = Save();
        Assert.InRange(read, 0, 1_000);
        Assert.InRange(written, 90_000, 150_000);

        (long Read, long Written) Save()
        {
            (long readBefore, long writtenBefore) = (_store.ReadBytes, _store.WrittenBytes);
            SnapshotWriter writer = Begin(_stepped);
            writer.Continue(int.MaxValue);
            Assert.Equal(_whole.ComputeHash(), writer.Checkpoint.StateHash);
            return (_store.ReadBytes - readBefore, _store.WrittenBytes - writtenBefore);
        }
    }

    [Fact]
    public void Status_OfALargeKeyOnDisk_HasItsSizeWithoutReadingIt()
    {
        Start(Keeping.Disk, stepBytes: 400);
        Fill("large", 1_000);
        Begin(_stepped).Continue(int.MaxValue);
        _stepped.States.Live.Remove("large");
        long read = _store.ReadBytes;

        Assert.Equal(ExpectedRecord("large").Bytes.Length, Assert.Single(_stepped.States.MeasureSizes().Largest).Bytes);
        Assert.InRange(_store.ReadBytes - read, 1, 1_000);
    }

    [Theory]
    [InlineData(Keeping.Memory)]
    [InlineData(Keeping.Disk)]
    public void Status_OfAKeyThatHasGrownLargeSinceItsLastExport_DoesNotExportIt(Keeping keeping)
    {
        Start(keeping, Step);
        Fill("large", 60_000);

        PartitionSize size = _stepped.States.MeasureSizes();

        Assert.True(Assert.Single(size.Largest) is { IsEstimate: true, Bytes: > KeySizes.MostExportedBytes });
        Assert.InRange(size.Bytes, KeySizes.MostExportedBytes, 2 * KeySizes.MostExportedBytes);
        Assert.InRange(_stepped.States.PackedBytesOf("large"), 0, 1_000);
    }

    [Fact]
    public void Snapshot_ThatFailsWithinALargeKey_KeepsItsRecord_AndLeavesNoPieces()
    {
        Start(Keeping.Disk, stepBytes: 400);
        Fill("a", 100);
        Begin(_stepped).Continue(int.MaxValue);
        byte[] saved = ExpectedRecord("a").Bytes.ToArray();
        Apply(nameof(Storehouse.Extend), "a", 1);
        SnapshotWriter writer = Begin(_stepped);
        for (long bytes = _store.WrittenBytes; _store.WrittenBytes < bytes + 1_000;)
        {
            writer.Continue(1);
        }

        SpoilEntry("a", 99);
        writer.Continue(int.MaxValue);

        Assert.NotNull(writer.Failure);
        Layer top = _stepped.Tables.Disk!.Top;
        Assert.Equal(saved, PackedStates.Unpack(Assert.Single(CutState.Scan(top, [])), 0).Bytes.ToArray());
        AssertNoStrayPieces(top);
    }

    [Fact]
    public void Entry_ThatChangesItsLengthOutsideACommand_FailsTheSnapshot()
    {
        Start(Keeping.Memory, stepBytes: 400);
        Fill("a", 100);
        SnapshotWriter writer = Begin(_stepped);
        for (long bytes = writer.Bytes; writer.Bytes < bytes + 1_000;)
        {
            writer.Continue(1);
        }

        SpoilEntry("a", 99);
        writer.Continue(int.MaxValue);

        Assert.Contains("changed outside a command", writer.Failure, StringComparison.Ordinal);
    }

    private static SnapshotWriter Begin(AppliedRing applier, int blockBytes = 64) => new(applier, 1, applier.Contract.Name, 0, blockBytes);

    private static AppliedRing ApplierOf(MachineType type) => new AppliedLog(
        new GroupDescription(new GroupId(1), "ring", 0, [new GroupMember(new ReplicaId(1), 1, "node")], new ReplicaId(1)),
        type,
        new Holder(1, 1),
        founding: new(ConfigurationId.First, [new Member(new ReplicaId(1), 1, "node", 5)])).Own;

    /// <summary>A turn may begin a step just before its budget ends.</summary>
    private static void WriteInTurns(SnapshotWriter writer)
    {
        while (!writer.IsDone)
        {
            long before = writer.Bytes + writer.ImageWork;
            writer.Continue(Step);
            Assert.InRange(writer.Bytes + writer.ImageWork - before, 0, (2 * Step) + 1_000);
            foreach (DraftBlock block in writer.TakeBlocks())
            {
                block.Buffer!.Dispose();
            }
        }
    }

    private static void AssertSame(SnapshotWriter expected, KeyRecord[] records, SnapshotWriter writer)
    {
        Assert.Equal(expected.Checkpoint, writer.Checkpoint);
        if (writer.Frozen is not { } frozen)
        {
            Assert.Equal(expected.End().ContentHash, writer.End().ContentHash);
            return;
        }

        Layer layer = frozen.Records.Single().Layer;
        IEnumerable<KeyRecord> stored = CutState.Scan(layer, [RecordSpace.States]).Select(one => PackedStates.Unpack(one, 0));
        Assert.Equal(records.Select(Describe), stored.Select(Describe));
        AssertNoStrayPieces(layer);
        frozen.Release();

        static string Describe(KeyRecord record) => $"{record.Key} {record.Changed} {Convert.ToHexString(record.Bytes.Span)}";
    }

    private static void AssertNoStrayPieces(Layer layer) => Assert.Equal(
        layer.Scan([], [RecordSpace.End]).Sum(record => CutState.Of(record.Key.Span, record.Value.Span)?.Pieces ?? 0),
        layer.Scan([RecordSpace.Pieces], GroupKeys.End).Count());

    private void SpoilEntry(string key, int entry)
    {
        var member = typeof(StorehouseBase).GetField("_goods", System.Reflection.BindingFlags.Instance | System.Reflection.BindingFlags.NonPublic);
        ((StateDictionary<int, StoredGood>)member!.GetValue(_stepped.States.Find(key))!)[entry].Text = "";
    }

    private KeyRecord ExpectedRecord(string key)
    {
        Assert.True(_whole.States.TryExportRecord(key, out KeyRecord record, out _));
        return record with { Bytes = record.Bytes.ToArray() };
    }

    private void Start(Keeping keeping, int stepBytes)
    {
        MachineType[] types = keeping == Keeping.Partition
            ? [new MachineType<SharedStorehouse>(), new MachineType<SharedStorehouse>()]
            : [new MachineType<Storehouse>(), new MachineType<Storehouse>()];
        (types[0].LargeStateBytes, types[1].LargeStateBytes) = (stepBytes, int.MaxValue);
        if (keeping == Keeping.Disk)
        {
            var setup = new RecordStoreSetup(_ => _store) { BatchBytes = PageBytes };
            types[0].Disk = new RecordDisk(setup.Open(null!), setup, new IdleScheduler(), error => Assert.Fail(error.Message), 0);
        }

        (_stepped, _whole) = (ApplierOf(types[0]), ApplierOf(types[1]));
        Apply(LogEntry.RaiseLevel(FeatureLevels.Records));
    }

    /// <summary>The cache packs a key after its first command, so it takes a second one to leave the key changed.</summary>
    private void Fill(string key, int goods)
    {
        Apply(nameof(Storehouse.Extend), key, 0);
        Apply(nameof(Storehouse.Extend), key, goods);
    }

    private void Change(Random random)
    {
        string key = $"key{random.Next(4)}";
        switch (random.Next(20))
        {
            case < 3:
                Apply(nameof(Storehouse.Extend), key, random.Next(12));
                break;
            case 3:
                Apply(nameof(Storehouse.Empty), key, random.Next(2));
                break;
            case 4 or 5 when _stepped.States.KeepsBytes && _stepped.States.Contains(key):
                // As the evictor does.
                Assert.True(_stepped.States.TryCapture(key, out _, out _));
                _stepped.States.Live.Remove(key);
                break;
            default:
                Apply(nameof(Storehouse.Change), key, random.Next(1_000));
                break;
        }
    }

    private void Apply(string command, string key, long argument)
    {
        uint method = _whole.Contract.Methods.Single(one => one.Name == command).Tag;
        ulong sequence = (ulong)_whole.Applied.Value + 1;
        byte[] arguments = BitConverter.GetBytes(argument);
        Apply(new LogEntry(LogEntryKind.Command, 0, new CommandId(1, 1, sequence), sequence - 1, default, method, key, arguments));
    }

    private void Apply(LogEntry entry)
    {
        Slot slot = _whole.Applied + 1;
        var header = new BatchHeader(1, slot.Value, 42, long.MaxValue, 1 << 20);
        var batch = new EntryBatch(slot, 1, EntryKind.Commands, BatchCodec.Encode(header, [entry]));
        _stepped.AppliedLog.Apply(batch, [], new GroupOutputs());
        _whole.AppliedLog.Apply(batch, [], new GroupOutputs());
    }
}
