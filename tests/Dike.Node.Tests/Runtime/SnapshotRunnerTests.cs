using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Node.Runtime;
using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Node.Tests.Groups.Snapshots;
using Dike.Paxos;
using Dike.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Tests.Runtime;

public sealed class SnapshotRunnerTests
{
    private static readonly GroupId Group = new(3);
    private static readonly MachineType Machine = new MachineType<Ledger>();

    /// <summary>Two crashes between a saved snapshot and the record that names it must not push out the one that the log starts behind.</summary>
    [Fact]
    public void Load_SnapshotsThatTheLogDoesNotName_AreDropped()
    {
        var store = new MemorySnapshotStore();
        store.Save(Group, Info(5), [new byte[10]]);
        store.Save(Group, Info(9), [new byte[10]]);

        // It is there, although these bytes are no state.
        GroupHaltedException found = Assert.Throws<GroupHaltedException>(() => Runner(store).Load(Group, Info(5), Machine));
        Assert.Contains("cannot be used", found.Message, StringComparison.Ordinal);
        store.Save(Group, Info(12), [new byte[10]]);

        Assert.Equal([new Slot(12), new Slot(5)], store.List(Group));
    }

    [Fact]
    public void Load_LogThatStartsAtItsBeginning_DropsAll()
    {
        var store = new MemorySnapshotStore();
        store.Save(Group, Info(5), [new byte[10]]);

        Assert.Null(Runner(store).Load(Group, null, Machine));

        Assert.Empty(store.List(Group));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void LoadAhead_GivesEachGroupItsOwnStateOrError(int threads)
    {
        (GroupId sound, GroupId empty) = (new(1), new(2));
        SnapshotContent sample = RestoreEquivalenceTests.Sample(levelAt: 1);
        var store = new MemorySnapshotStore();
        store.Save(sound, sample.Info, [RestoreEquivalenceTests.BytesOf(sample)]);
        store.Save(Group, Info(5), [new byte[10]]);
        SnapshotRunner runner = new("n0", store, new ShardQueue(16), NullLogger.Instance, _ => Assert.Fail()) { LoadThreads = threads };

        runner.LoadAhead([(Group, Info(5)), (empty, null), (sound, sample.Info)], Machine);

        // Only a load that has already run can have seen the bytes.
        store.DropBehind(Group, Slot.None);
        string error = Assert.Throws<GroupHaltedException>(() => runner.Load(Group, Info(5), Machine)).Message;
        Assert.Contains(threads > 1 ? "cannot be used" : "has not got", error, StringComparison.Ordinal);
        Assert.Null(runner.Load(empty, null, Machine));
        Assert.Equal(SnapshotLoader.Load(sample, 1, Machine).Hash, runner.Load(sound, sample.Info, Machine)!.Hash);
    }

    [Fact]
    public async Task Run_AccessDenied_IsReported()
    {
        var failure = new TaskCompletionSource<Exception>();
        var runner = new SnapshotRunner("n0", new ClosedStore(), new ShardQueue(16), NullLogger.Instance, failure.SetResult);

        runner.Run(Group, new SaveSnapshot(new DraftHandle(10), Info(5), [new DraftBlock(0, new byte[10])]));
        Assert.IsType<UnauthorizedAccessException>(await failure.Task);
        await runner.EndAsync();
    }

    /// <summary>Building a gigabyte of state takes seconds, in which another replica would give this one up.</summary>
    [Fact]
    public async Task Run_AStateIsBeingBuilt_BlocksAreGivenMeanwhile()
    {
        var queue = new ShardQueue(16);
        var store = new MemorySnapshotStore();
        SnapshotRunner runner = new("n0", store, queue, NullLogger.Instance, error => Assert.Fail(error.Message));
        var held = new TaskCompletionSource();
        runner.Run(Group, new HeldRequest(held.Task));
        runner.Run(Group, new ReadSnapshotBlocks(new ReplicaId(2), new Slot(5), 5, 0, 1));

        Assert.True(queue.Wait(30_000));
        Assert.IsType<SnapshotBlocksRead>(Assert.IsType<SnapshotAnswered>(Assert.Single(queue.Take()!)).Answer);
        held.SetResult();
        await runner.EndAsync();
    }

    [Fact]
    public async Task Hurry_AGroupWaitsForTheDisk_OnlyOtherGroupsOvertakeIt()
    {
        var queue = new ShardQueue(16);
        SnapshotRunner runner = new("n0", new MemorySnapshotStore(), queue, NullLogger.Instance, error => Assert.Fail(error.Message));
        var held = new TaskCompletionSource();
        var other = new GroupId(Group.Value + 1);
        var read = new ReadSnapshotBlocks(new ReplicaId(2), new Slot(5), 5, 0, 1);

        runner.Hurry();
        runner.Run(Group, new HeldRequest(held.Task, TakesLong: false));
        runner.Run(Group, read);
        runner.Run(other, read);

        Assert.True(queue.Wait(30_000));
        Assert.Equal(other, Assert.IsType<SnapshotAnswered>(Assert.Single(queue.Take()!)).Group);
        held.SetResult();
        await runner.EndAsync();
    }

    /// <summary>Where several groups write large snapshots at once, one of them always waits.</summary>
    [Theory]
    [InlineData(nameof(WriteSnapshotBlocks), true)]
    [InlineData(nameof(SaveSnapshot), false)]
    [InlineData(nameof(ReadSnapshotBlocks), false)]
    public async Task MayRest_AnotherRequestWaits_OnlyIfThatIsInNoHurry(string waiting, bool expected)
    {
        SnapshotRunner runner = Runner(new MemorySnapshotStore());
        var held = new TaskCompletionSource();
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        runner.Run(Group, new HeldRequest(held.Task, begun, TakesLong: false));
        await begun.Task;
        Assert.True(runner.MayRest);

        runner.Run(new GroupId(4), waiting switch
        {
            nameof(WriteSnapshotBlocks) => new WriteSnapshotBlocks(new DraftHandle(10), [new DraftBlock(0, new byte[10])]),
            nameof(SaveSnapshot) => new SaveSnapshot(new DraftHandle(10), Info(5), [new DraftBlock(0, new byte[10])]),
            _ => new ReadSnapshotBlocks(new ReplicaId(2), new Slot(5), 5, 0, 1),
        });

        Assert.Equal(expected, runner.MayRest);
        Task ended = runner.EndAsync();
        held.SetResult();
        await ended;
        Assert.True(runner.MayRest);
    }

    /// <summary>To load what waits could take longer than a supervisor lets a node end.</summary>
    [Fact]
    public async Task EndAsync_RequestsWait_OnlyTheOneThatHasBegunIsWaitedFor()
    {
        var queue = new ShardQueue(16);
        SnapshotRunner runner = new("n0", new MemorySnapshotStore(), queue, NullLogger.Instance, error => Assert.Fail(error.Message));
        var held = new TaskCompletionSource();
        var begun = new TaskCompletionSource();
        runner.Run(Group, new HeldRequest(held.Task, begun));
        runner.Run(Group, new LoadSnapshot(Info(5), Machine));
        await begun.Task;

        Task ended = runner.EndAsync();
        Assert.False(ended.IsCompleted);
        held.SetResult();
        await ended;

        Assert.Empty(queue.Take()!);
    }

    /// <summary>Others have the same snapshot; a node that ended because of one that it cannot read would help nobody.</summary>
    [Fact]
    public async Task Run_SnapshotCannotBeRead_WhoAskedGetsNothingAndTheNodeGoesOn()
    {
        var queue = new ShardQueue(16);
        var runner = new SnapshotRunner("n0", new ClosedStore(), queue, NullLogger.Instance, error => Assert.Fail(error.Message));

        runner.Run(Group, new ReadSnapshotBlocks(new ReplicaId(2), new Slot(5), 5, 0, 1));
        Assert.True(queue.Wait(30_000));

        SnapshotAnswered answered = Assert.IsType<SnapshotAnswered>(Assert.Single(queue.Take()!));
        Assert.Empty(Assert.IsType<SnapshotBlocksRead>(answered.Answer).Blocks);
    }

    private static SnapshotInfo Info(long slot) => new(new Slot(slot), ConfigurationId.First, [], 10, (UInt128)slot);

    private static SnapshotRunner Runner(MemorySnapshotStore store) =>
        new("n0", store, new ShardQueue(16), NullLogger.Instance, error => Assert.Fail(error.Message));

    private sealed record HeldRequest(Task Until, TaskCompletionSource? Begun = null, bool TakesLong = true) : SnapshotRequest
    {
        public override bool IsLong => TakesLong;

        public override SnapshotAnswer? Run(GroupId group, ISnapshotStore store)
        {
            Begun?.SetResult();
            Until.GetAwaiter().GetResult();
            return null;
        }
    }

    /// <summary>A directory whose rights somebody has changed.</summary>
    private sealed class ClosedStore : ISnapshotStore
    {
        public ISnapshotDraft Begin(GroupId group, int blockBytes, SnapshotInfo? snapshot = null) => throw new UnauthorizedAccessException();

        public void DropBehind(GroupId group, Slot slot) => throw new UnauthorizedAccessException();

        public IReadOnlyList<Slot> List(GroupId group) => throw new UnauthorizedAccessException();

        public ISnapshotReader? Find(GroupId group, Slot slot, UInt128 contentHash) => throw new UnauthorizedAccessException();
    }
}
