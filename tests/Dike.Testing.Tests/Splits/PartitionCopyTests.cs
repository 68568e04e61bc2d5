using System.IO.Hashing;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Tests.Changes;
using Dike.Wire;

namespace Dike.Testing.Tests.Splits;

/// <summary>A parent is divided in two, once from a snapshot and its change sets, and once from a snapshot under the seal.</summary>
public sealed class PartitionCopyTests
{
    private const string Fixture = "Splits/SnapshotContent7.hex";
    private const int BlockBytes = 256;

    private static readonly SplitPlan Plan = new(
        Split: 9, Parent: 1, new SplitPlace(0, 2, 2), FirstChild: 2, new LogConfiguration(new(2), [new Member(new ReplicaId(1), 1, "n0", 1)]));

    // A snapshot names its level, and the stored one is of release 0.6.
    private readonly AppliedTally _parent = new(FeatureLevels.SplitSets);

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    [InlineData(int.MaxValue)]
    public void Children_AreThoseOfTheSealedSnapshot_InTheirTablesAndInTheirFiles(int pieceBytes)
    {
        var store = new MemorySnapshotStore();
        PartitionCopied copied = CopyWithSets(store, pieceBytes);

        var whole = (PartitionCopied)Begin(new MemorySnapshotStore()).Answer!;

        Assert.Equal(2, copied.Children.Length);
        foreach (((GroupId child, SavedSnapshot saved), (_, SavedSnapshot expected)) in copied.Children.Zip(whole.Children))
        {
            using ISnapshotReader file = store.Find(child, saved.Snapshot.Slot, saved.Snapshot.ContentHash)!;
            string[] state = Describe(child, expected.State!);
            Assert.Equal(state, Describe(child, saved.State!));
            Assert.Equal(state, Describe(child, SnapshotLoader.Load(SnapshotContent.Of(file), child.Value, new MachineType<Tally>())));
        }
    }

    [Fact]
    public void Message_ThatTheParentHasRun_IsNotTakenAgainByItsChild()
    {
        _parent.NameRevision();
        _parent.Deliver("a", 1);
        _parent.Apply(LogEntry.Receive(default, "a"));
        Seal();
        var copied = (PartitionCopied)Begin(new MemorySnapshotStore()).Answer!;
        (GroupId group, SavedSnapshot saved) = copied.Children[KeyRing.PartitionOf("a", 2)];
        var child = new AppliedTally(FeatureLevels.SplitSets, saved.State!.Tables.Type, group) { Session = 2 };
        child.AppliedRing.AppliedLog.Restore(saved.State);

        // The sender has not heard the parent's answer, and has a second message by now.
        child.Deliver("a", 1, 2);

        Assert.Equal(1, child.AppliedRing.Tables.Outbox.Count);
    }

    [Fact]
    public void Content7_HasTheStoredBytes_AndLoadsIntoTheNextBuild()
    {
        var store = new MemorySnapshotStore();
        (GroupId child, SavedSnapshot saved) = CopyWithSets(store, int.MaxValue).Children[0];
        IEnumerable<ReadOnlyMemory<byte>> blocks = store.ReadBlocks(child, saved.Snapshot.Slot, saved.Snapshot.ContentHash, 0, 1000);

        GoldenFile.Matches(Fixture, [.. blocks.SelectMany(block => block.ToArray())]);

        byte[] stored = GoldenFile.Read(Fixture);
        Assert.Equal("DIKESNA\u0007\u0004"u8, stored.AsSpan(0, 9));
        Assert.Equal(Describe(child, saved.State!), Describe(child, Load(saved.Snapshot, stored, new MachineType<Tally>())));
        RecordTable wide = Load(saved.Snapshot, stored, new MachineType<WideTally>()).Tables;
        Assert.True(wide.Revision is { IsForeign: true, Refusal: null });
        Assert.Equal(saved.State!.Tables.States.Keys, wide.States.Keys);
    }

    [Fact]
    public void Content7_ThatEndsEarly_IsRefused()
    {
        SnapshotInfo info = CopyWithSets(new MemorySnapshotStore(), int.MaxValue).Children[0].Saved.Snapshot;
        byte[] stored = GoldenFile.Read(Fixture);

        for (int length = 1; length < stored.Length; length++)
        {
            Assert.Throws<InvalidFrameException>(() => Load(info, stored[..length], new MachineType<Tally>()));
        }
    }

    [Fact]
    public void CancelledCopy_EndsOnce_AndStoresNothing()
    {
        var store = new MemorySnapshotStore();
        _parent.Add("a");
        PartitionCopy copy = Begin(store).Copy;
        using var tracker = new ChangeTracker(_parent.AppliedRing);
        Seal();

        copy.Cancel();

        Assert.Null(copy.Continue(Copies.BytesOf(tracker.Cut()), flushes: false));
        Assert.True(copy.Drop(failure: null) is PartitionCopied { Children: [], Failure: null });
        Assert.Null(copy.Drop("late"));
        Assert.Empty(store.List(new GroupId(Plan.FirstChild)));
    }

    private static RestoredState Load(SnapshotInfo info, byte[] bytes, MachineType type)
    {
        info = info with { Bytes = bytes.Length, ContentHash = XxHash128.HashToUInt128(bytes) };
        return SnapshotLoader.Load(new SnapshotContent(info, bytes.Length, Read), Plan.FirstChild, type);

        int Read(int index, Span<byte> into)
        {
            bytes.CopyTo(into);
            return index == 0 ? bytes.Length : 0;
        }
    }

    private static string[] Describe(GroupId child, RestoredState state)
    {
        var applier = new AppliedLog(new GroupDescription(child, "Tally", 0, [], ReplicaId.None), state.Tables.Type, self: default).Own;
        applier.AppliedLog.Restore(state);
        while (state.Tables.States.Indexes!.BuildSlice())
        {
        }

        return Copies.Describe(applier);
    }

    private PartitionCopied CopyWithSets(MemorySnapshotStore store, int pieceBytes)
    {
        _parent.NameRevision();
        Array.ForEach(["a", "b", "c", "d"], key => _parent.Add(key));
        (PartitionCopy copy, SnapshotAnswer? answer) = Begin(store);
        using var tracker = new ChangeTracker(_parent.AppliedRing);
        Array.ForEach(["a", "e", "f"], key => _parent.Add(key));
        _parent.Leave("b");
        GiveSet();
        Array.ForEach(["c", "e"], _parent.Leave);
        _parent.Add("g");
        Seal();

        // The children stand at the seal's slot, also if the last set is cut later.
        _parent.Apply(LogEntry.StateCheck(1));
        GiveSet();
        return Assert.IsType<PartitionCopied>(answer);

        void GiveSet()
        {
            foreach (byte[] piece in Copies.BytesOf(tracker.Cut()).Chunk(pieceBytes))
            {
                Assert.IsType<CopyContinues>(answer);
                answer = copy.Continue(piece, flushes: false);
            }
        }
    }

    private void Seal() => _parent.Apply(LogEntry.OfLeader(new SealGroup(Plan.Split, _parent.AppliedRing.Applied.Value, Index: 1000), default));

    private (PartitionCopy Copy, SnapshotAnswer? Answer) Begin(MemorySnapshotStore store)
    {
        SnapshotContent snapshot = Copies.Save(_parent.AppliedRing);
        using (ISnapshotDraft draft = store.Begin(new GroupId(Plan.Parent), snapshot.BlockBytes))
        {
            byte[] block = new byte[snapshot.BlockBytes];
            for (int index = 0; snapshot.Read(index, block) is > 0 and int length; index++)
            {
                draft.Write(index, block.AsSpan(0, length));
            }

            draft.Complete(snapshot.Info);
        }

        var copy = new PartitionCopy(Plan, new MachineType<Tally>()) { BlockBytes = BlockBytes, HasRoom = _ => true };
        return (copy, copy.Begin(snapshot.Info, store));
    }
}
