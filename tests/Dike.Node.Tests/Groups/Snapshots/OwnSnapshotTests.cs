using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Snapshots;

/// <summary>Groups of a machine that exports and imports its state itself: undo, snapshots, comparisons, and what happens when its own code fails.</summary>
public sealed class OwnSnapshotTests
{
    private static readonly GroupOptions Options = new() { SnapshotEverySlots = 8, SnapshotBlockBytes = 64, SnapshotBytesPerTurn = 50 };

    public static TheoryData<bool> Scopes => [false, true];

    [Theory]
    [MemberData(nameof(Scopes))]
    public void Start_BehindASnapshot_HasTheStateOfOneThatNeverStopped(bool isShared)
    {
        GroupHarness harness = Harness(3, isShared);
        Caller caller = harness.NewCaller();
        for (long item = 1; item <= 20; item++)
        {
            Assert.Equal(CallStatus.Done, Call(harness, caller, "Put", item).Status);
            Assert.Equal(CallStatus.Rejected, Call(harness, caller, "PutAndReject", item + 100).Status);
            Call(harness, caller, "Take", item % 3 == 0 ? item : 0);
        }

        // The hash covers log time, so the first check must not wait for a tick, as it would in a busy group.
        harness.NowMs += DecidePace.MaxGapMs + 1;
        long[] items = Items(harness);
        string before = harness.HashOfAll();
        HarnessNode restarted = harness.Nodes.First(node => !node.Core.IsLeader);
        harness.Crash(restarted);
        harness.Start(restarted);

        Assert.NotNull(restarted.Recovered.Snapshot);
        Assert.Equal(before, harness.HashOfAll());
        Assert.Equal([.. Enumerable.Range(1, 20).Where(item => item % 3 != 0).Select(item => (long)item)], items);
        harness.Crash(harness.Leader!);
        Assert.Equal(items, Items(harness));
        Assert.Equal(items.Length + 1, Calls.Value(Call(harness, caller, "Put", 99)));
        harness.HashOfAll();
    }

    [Fact]
    public void Export_Throws_TheCommandThatMadeTheStateFailsOnAllReplicasAlike()
    {
        GroupHarness harness = Harness(3);
        Caller caller = harness.NewCaller();
        Call(harness, caller, "Put", 1);

        CallResult failed = Call(harness, caller, "Plant", Shelf.ExportThrows);

        Assert.Equal((CallStatus.Failed, "System.NotSupportedException"), (failed.Status, failed.Code));
        Assert.Equal(2, Calls.Value(Call(harness, caller, "Put", 2)));
        Assert.Equal([1L, 2L], Items(harness));
        harness.HashOfAll();
        harness.RunUntil(() => Call(harness, caller, "Put", 2).Status == CallStatus.Done && harness.Nodes.All(node => node.Recovered.Snapshot is not null));
        Assert.All(harness.Nodes, node => Assert.Empty(node.SnapshotNotices));
    }

    /// <summary>The state before the command is lost: to go on would mean to go on with another one than the log says.</summary>
    [Theory]
    [InlineData(Shelf.ImportThrows, "planted in Import")]
    [InlineData(Shelf.ImportForgets, "does not restore what its Export gave")]
    public void Import_FailsWhenACommandIsUndone_HaltsTheGroupAndABetterBuildGoesOn(long fault, string reason)
    {
        GroupHarness harness = Harness(1);
        Caller caller = harness.NewCaller();
        Call(harness, caller, "Put", 1);
        Call(harness, caller, "Plant", fault);

        GroupHaltedException halted = Assert.Throws<GroupHaltedException>(() => Call(harness, caller, "PutAndReject", 2));

        Assert.Contains("the state of key 'somekey' before it cannot be imported again", halted.Message, StringComparison.Ordinal);
        Assert.Contains(reason, halted.Message, StringComparison.Ordinal);

        HarnessNode node = harness.Nodes[0];
        harness.Crash(node);
        node.Machine = new MachineType<MendedShelf>();
        harness.Start(node);
        Assert.Equal([1L], Items(harness));
        Assert.Equal(2, Calls.Value(Call(harness, caller, "Put", 3)));
    }

    [Theory]
    [InlineData(Shelf.ImportThrows, "planted in Import")]
    [InlineData(Shelf.ImportForgets, "does not restore what its Export gave")]
    public void Import_FailsBehindASnapshot_RefusesTheStart(long fault, string reason)
    {
        GroupHarness harness = Harness(1);
        HarnessNode node = harness.Nodes[0];
        Caller caller = harness.NewCaller();
        Call(harness, caller, "Put", 1);
        Call(harness, caller, "Plant", fault);
        harness.RunUntil(() => node.Core.Log.IsQuiet);
        Assert.Null(node.TakeSnapshot());
        harness.RunUntil(() => node.Recovered.Snapshot is not null);
        harness.Crash(node);

        GroupHaltedException refused = Assert.Throws<GroupHaltedException>(() => harness.Start(node));

        Assert.Contains("the state of key 'somekey' cannot be imported", refused.Message, StringComparison.Ordinal);
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    private static GroupHarness Harness(int nodes, bool isShared = false) => new(nodes, options: Options, machine: Machine(isShared));

    private static MachineType Machine(bool isShared) => isShared ? new MachineType<SharedShelf>() : new MachineType<Shelf>();

    private static CallResult Call(GroupHarness harness, Caller caller, string method, long argument) =>
        harness.CallLeader(caller.Command(TagOf(method), argument) with { Machine = harness.Nodes[0].Machine.Contract.Name });

    private static long[] Items(GroupHarness harness) =>
        Calls.Values(harness.CallLeader(Calls.Query(TagOf("Items")) with { Machine = harness.Nodes[0].Machine.Contract.Name }));

    private static uint TagOf(string method) => new MachineType<Shelf>().Contract.Methods.Single(candidate => candidate.Name == method).Tag;
}

/// <summary>The next build of <see cref="Shelf"/>: the planted fault is still in the state, and harms no more.</summary>
[StateMachine("Shelf", ClientName = "MendedShelf")]
public sealed partial class MendedShelf : ISnapshotState<Shelf.Content>
{
    private readonly Shelf _shelf = new();
    private long _fault;

    [Command]
    public long Put(long item) => _shelf.Put(item);

    [Command]
    public Reply<long> PutAndReject(long item) => _shelf.PutAndReject(item);

    [Command]
    public void Plant(long fault) => _fault = fault;

    [Query]
    public long[] Items() => _shelf.Items();

    public Shelf.Content Export() => _shelf.Export() with { Fault = _fault };

    public void Import(Shelf.Content snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        _shelf.Import(snapshot with { Fault = 0 });
        _fault = snapshot.Fault;
    }
}
