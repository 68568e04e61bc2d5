using Dike.Node.Groups;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Virtual;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Snapshots;

/// <summary>A replica in memory fetches the snapshot of one on disk, in pages that are smaller than a record.</summary>
public sealed class SnapshotHeadTests
{
    private static readonly GroupId Group = new(1);

    private readonly MachineType<Ledger> _onDisk = new();
    private readonly MachineType<Ledger> _inMemory = new();
    private readonly MemorySnapshotStore _files = new();
    private readonly DraftHandle _draft = new(64);
    private readonly AppliedRing _source;
    private readonly SnapshotInfo _head;

    public SnapshotHeadTests()
    {
        var setup = new RecordStoreSetup(_ => new VirtualRecords()) { BatchBytes = 8 };
        _onDisk.Disk = new RecordDisk(setup.Open(null!), setup, new IdleScheduler(), error => Assert.Fail(error.Message), 0);
        var group = new GroupHarness(1, options: new GroupOptions { ClusterLevel = () => FeatureLevels.Records }, machine: _onDisk);
        Array.ForEach(["a", "\uE000", "\U00010000"], key => group.CallLeader(group.NewCaller().Command(Ledger.Add, 7, key)));
        _source = group.Leader!.Core.AppliedRing;
        _source.Sessions.Idempotency.Put(new IdempotencyRecord(5, long.MaxValue, default, StoredResult.Done(Slot.First, new byte[8])));
        var writer = new SnapshotWriter(_source, Group.Value, "Ledger", 0, blockBytes: 64);
        writer.Continue(int.MaxValue);
        writer.Frozen!.Save(_head = writer.End());
        Assert.True(_draft.Write(Group, _files, writer.TakeBlocks()).IsHead);
    }

    [Fact]
    public void HeadWithRecords_HasTheGoldenBytes_AndTheSameStateHash()
    {
        Assert.Null(Fetch(page => page));
        var saved = (SavedSnapshot)new SaveSnapshot(_draft, _head, [], _inMemory).Run(Group, _files)!;
        var restored = new AppliedLog(_source.Description, _inMemory, default).Own;
        restored.AppliedLog.Restore(saved.State!);

        Assert.Equal((saved.State!.Hash, saved.State.Hash), (_source.ComputeHash(), restored.ComputeHash()));
        GoldenFile.Matches(
            "Snapshots/SnapshotContent6.hex",
            [.. _files.Read(Group, _head.Slot, saved.Snapshot.ContentHash, out _).SelectMany(block => block.ToArray())]);
    }

    [Fact]
    public void Records_ThatEndEarly_AreRefused() =>
        Assert.Equal("the hash of its records does not fit", Fetch(page => page with { End = RecordPageEnd.Last })?.Message);

    private Exception? Fetch(Func<RecordPage, RecordPage> change)
    {
        for (RecordPage? page = null; ;)
        {
            var written = (RecordsWritten)new WriteRecords(_draft, _head, _inMemory, page).Run(Group, _files);
            if (written.Next is null)
            {
                return written.Failure;
            }

            page = change((RecordPage)((RecordsRead)new ReadRecords(default, written.Next, _onDisk.Disk, null).Run(Group, _files)).Message);
        }
    }
}
