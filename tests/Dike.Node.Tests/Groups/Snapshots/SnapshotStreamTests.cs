using Dike.Node.Groups;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Snapshots;

/// <summary>A snapshot goes to the store while it is made: what happens when that is slow, full, or when nobody wants the snapshot any more.</summary>
public sealed class SnapshotStreamTests
{
    private const int BlockBytes = 64;
    private const int Keys = 100;
    private static readonly GroupOptions Options = new() { SnapshotEverySlots = 10_000, SnapshotBlockBytes = BlockBytes, SnapshotBytesPerTurn = 50 };
    private readonly GroupHarness _harness = new(1, options: Options);
    private readonly HarnessNode _node;
    private readonly Caller _caller;

    public SnapshotStreamTests()
    {
        _node = _harness.Nodes[0];
        _caller = _harness.NewCaller();
        Add(1);
    }

    /// <summary>A few blocks are in memory, however large the state; commands go on, and change nothing of what is written later.</summary>
    [Fact]
    public void Take_StoreIsSlow_WaitsForItWithFewBlocksInMemory()
    {
        _node.HoldsSnapshotWrites = true;
        Assert.Null(_node.TakeSnapshot());
        long taken = _node.Core.AppliedRing.Applied.Value;
        _harness.RunUntil(() => _node.Core.View.SnapshotBlocks == DraftFeed.EnoughBlocks);
        Add(2);
        Assert.Equal(DraftFeed.EnoughBlocks, _node.Core.View.SnapshotBlocks);

        _node.HoldsSnapshotWrites = false;
        _harness.RunUntil(() => _node.Recovered.Snapshot is not null);

        Assert.Equal(taken, _node.Recovered.Snapshot!.Slot.Value);
        Assert.True(_node.Recovered.Snapshot.Bytes > 2 * DraftFeed.EnoughBlocks * BlockBytes, $"{_node.Recovered.Snapshot}");
        string before = _harness.HashOfAll();
        _harness.Crash(_node);
        _harness.Start(_node);
        Assert.Equal(before, _harness.HashOfAll());
    }

    [Fact]
    public void Take_DiskIsFullInTheMiddle_SaysSoOnceAndTheNextIsWhole()
    {
        int writes = 0;
        _node.Snapshots.Writing = () => _ = ++writes < 10 ? 0 : throw new DiskFullException("no space");
        Assert.True(_node.Core.Log.Snapshots.SpareLogBytes > 0);
        Assert.Null(_node.TakeSnapshot());
        _harness.RunUntil(() => _node.SnapshotNotices.Count > 0);

        Assert.Equal("no space", Assert.Single(_node.SnapshotNotices));
        Assert.Equal(10, writes);
        Assert.Null(_node.Recovered.Snapshot);
        Assert.Equal(0, _node.Core.Log.Snapshots.SpareLogBytes);

        _node.Snapshots.Writing = () => { };
        Assert.Null(_node.TakeSnapshot());
        _harness.RunUntil(() => _node.Recovered.Snapshot is not null);
        _harness.Crash(_node);
        _harness.Start(_node);
        Assert.Equal(1, Calls.Value(_harness.CallLeader(Calls.Query(Ledger.Read, "key-7"))));
    }

    /// <summary>Nobody would delete its file before the next start of the node.</summary>
    [Fact]
    public void Halt_InTheMiddle_DropsTheDraft()
    {
        _node.HoldsSnapshotWrites = true;
        Assert.Null(_node.TakeSnapshot());
        _node.Tick();
        var outputs = new GroupOutputs();

        _node.Core.Log.Halt(outputs);

        Assert.IsType<DropSnapshot>(Assert.Single(outputs.SnapshotRequests));
    }

    [Fact]
    public void Crash_InTheMiddle_LeavesNothingOfItAndTheLogWhole()
    {
        Assert.Null(_node.TakeSnapshot());
        for (int step = 0; step < 20; step++)
        {
            _node.Tick();
            _node.Sync();
        }

        Assert.Equal((0, 0), (_node.UnsavedSnapshots, _node.Snapshots.List(new GroupId(1)).Count));
        _harness.Crash(_node);
        _harness.Start(_node);

        Assert.Empty(_node.Snapshots.List(new GroupId(1)));
        Assert.Equal(1, Calls.Value(_harness.CallLeader(Calls.Query(Ledger.Read, "key-7"))));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Fetch_EndsInTheMiddle_BeginsAnewAndIsWhole(bool isCrash)
    {
        (GroupHarness harness, HarnessNode laggard) = LeaveOneBehind();
        int writes = 0;
        laggard.Snapshots.Writing = () => _ = ++writes < 10 ? 0 : throw new DiskFullException("no space");
        harness.Start(laggard);
        harness.RunUntil(() => writes >= 10);
        Assert.Contains("no space", laggard.SnapshotNotices);
        if (isCrash)
        {
            harness.Crash(laggard);
            harness.Start(laggard);
        }

        laggard.Snapshots.Writing = () => { };
        harness.RunUntil(() => laggard.Core.AppliedRing.Applied == harness.Leader?.Core.AppliedRing.Applied);

        Assert.NotNull(laggard.Recovered.Snapshot);
        harness.HashOfAll();
    }

    [Fact]
    public void Fetch_ProcessEndsInTheMiddle_GoesOnWithWhatTheStoreHas()
    {
        const int Before = 20;
        (GroupHarness harness, HarnessNode laggard) = LeaveOneBehind();
        int writes = 0;
        laggard.Snapshots.Writing = () => laggard.HoldsSnapshotWrites = ++writes >= Before;
        harness.Start(laggard);
        harness.RunUntil(() => writes >= Before);
        harness.Crash(laggard);

        (writes, laggard.HoldsSnapshotWrites) = (0, false);
        laggard.Snapshots.Writing = () => writes++;
        harness.Start(laggard);
        harness.RunUntil(() => laggard.Recovered.Snapshot is not null);

        // What was asked for before the store's first answer is written again, and the snapshot's completion counts as a write.
        long blocks = (laggard.Recovered.Snapshot!.Bytes + BlockBytes - 1) / BlockBytes;
        Assert.InRange(writes, 1, blocks - Before + Options.SnapshotWindowBlocks + 1);
        harness.RunUntil(() => laggard.Core.AppliedRing.Applied == harness.Leader?.Core.AppliedRing.Applied);
        harness.HashOfAll();
    }

    /// <summary>The file would keep its space until the next start.</summary>
    [Fact]
    public void Drop_HalfWritten_LeavesNoFileAndTakesNoMoreBlocks()
    {
        using var place = new Running.TemporaryDirectory();
        using DataDirectory directory = DataDirectory.Open(place.Path);
        SnapshotFiles store = SnapshotFiles.Open(directory);
        string files = Path.Combine(place.Path, "snapshots");
        var draft = new DraftHandle(BlockBytes);
        draft.Write(new GroupId(1), store, [new DraftBlock(0, new byte[BlockBytes])]);
        Assert.Single(System.IO.Directory.GetFiles(files));

        draft.Drop();
        draft.Write(new GroupId(1), store, [new DraftBlock(1, new byte[BlockBytes])]);

        Assert.Empty(System.IO.Directory.GetFiles(files));
    }

    [Fact]
    public void Add_StoreIsBusy_GivesItMoreOnlyWhenItHasDone()
    {
        var outputs = new GroupOutputs();
        var feed = new DraftFeed(new DraftHandle(1));
        feed.Drop(outputs);
        Assert.Empty(outputs.SnapshotRequests);

        for (int index = 0; index < 21; index++)
        {
            feed.Add(new DraftBlock(index, new byte[1]));
        }

        feed.Send(outputs);
        Assert.Equal(Enumerable.Range(0, 16), Written());
        feed.Send(outputs);
        Assert.Empty(outputs.SnapshotRequests);
        Assert.Equal(21, feed.InMemory);

        feed.Written();
        feed.Send(outputs);
        Assert.Equal(Enumerable.Range(16, 5), Written());
        feed.Drop(outputs);
        Assert.IsType<DropSnapshot>(Assert.Single(outputs.SnapshotRequests));

        IEnumerable<int> Written()
        {
            int[] blocks = [.. Assert.IsType<WriteSnapshotBlocks>(Assert.Single(outputs.SnapshotRequests)).Blocks.Select(block => block.Index)];
            outputs.Clear();
            return blocks;
        }
    }

    private static (GroupHarness Harness, HarnessNode Laggard) LeaveOneBehind()
    {
        var harness = new GroupHarness(3, options: Options with { SnapshotEverySlots = 50 });
        Caller caller = harness.NewCaller();
        harness.CallLeader(caller.Command(Ledger.Add, 1, "key-0"));
        HarnessNode laggard = harness.Nodes.First(node => !node.Core.IsLeader);
        harness.Crash(laggard);
        for (int key = 0; key < Keys; key++)
        {
            harness.CallLeader(caller.Command(Ledger.Add, 1, $"key-{key}"));
        }

        harness.RunUntil(() => harness.Leader!.Core is { Log.IsQuiet: true, Log.Replica.Snapshot: not null });
        return (harness, laggard);
    }

    private void Add(int amount)
    {
        for (int key = 0; key < Keys; key++)
        {
            Assert.Equal(CallStatus.Done, _harness.CallLeader(_caller.Command(Ledger.Add, amount, $"key-{key}")).Status);
            _caller.AnsweredUpTo = _caller.LastSequence;
        }
    }
}
