using Dike.Node.Groups;
using Dike.Node.Groups.Snapshots;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Snapshots;

/// <summary>Three members with a snapshot due at the same slot, the store of the first one held up: who else writes, and when.</summary>
public sealed class StaggeredSnapshotsTests
{
    private const int Every = 16;
    private readonly GroupHarness _harness;
    private readonly Caller _caller;
    private readonly HarnessNode _first;
    private readonly HarnessNode _second;
    private readonly HarnessNode _leader;

    public StaggeredSnapshotsTests()
    {
        _harness = new GroupHarness(3, options: new GroupOptions { SnapshotEverySlots = Every, MaxSnapshotBytesAside = 1_000 });
        _caller = _harness.NewCaller();
        _leader = _harness.ElectLeader();
        HarnessNode[] followers = [.. _harness.Nodes.Where(node => node != _leader)];
        (_first, _second) = (followers[0], followers[1]);
        _first.HoldsSnapshotSaves = true;
        WorkUntil(Every);
        Pass(SnapshotTurn.TicksPerMember / 2);
        Assert.Equal((1, 0, 0), (_first.UnsavedSnapshots, _second.UnsavedSnapshots, _leader.UnsavedSnapshots));
        Assert.All(_harness.Nodes, node => Assert.Null(node.Core.Log.Replica.Snapshot));
    }

    [Fact]
    public void Take_ThoseBeforeHaveDone_OneAfterTheOtherAndTheLeaderLast()
    {
        // Keys change while the others wait: what they write is the state of the slot all the same.
        Work("key-3");
        _second.HoldsSnapshotSaves = true;
        _first.HoldsSnapshotSaves = false;
        _harness.Settle();
        Assert.Equal((Every, 1, 0), (SlotOf(_first), _second.UnsavedSnapshots, _leader.UnsavedSnapshots));

        _second.HoldsSnapshotSaves = false;
        _harness.Settle();

        Assert.Single(_harness.Nodes.Select(node => $"{node.Recovered.Snapshot}").Distinct());
        Assert.All(_harness.Nodes, node => Assert.Equal(Every, SlotOf(node)));
    }

    /// <summary>The leader writes last, and others may have cut their logs by then.</summary>
    [Fact]
    public void Skip_SlotOfASnapshotThatIsDueButNotWritten_CannotBeSkipped()
    {
        Assert.Contains($"has applied slot {Every - 1}", _leader.Skip(new Slot(Every - 1)), StringComparison.Ordinal);
    }

    [Fact]
    public void Take_TheOneBeforeIsGone_TheNextWrites()
    {
        _harness.Crash(_first);
        _harness.Settle();

        Assert.Equal((Every, Every), (SlotOf(_second), SlotOf(_leader)));
    }

    [Fact]
    public void Take_TheOneBeforeNeverEnds_TheNextGoesOnWithoutIt()
    {
        Pass(SnapshotTurn.TicksPerMember);
        Assert.Equal((0, Every, 0), (SlotOf(_first), SlotOf(_second), SlotOf(_leader)));

        Pass(SnapshotTurn.TicksPerMember);
        Assert.Equal((0, Every, Every), (SlotOf(_first), SlotOf(_second), SlotOf(_leader)));
    }

    [Fact]
    public void Take_TheNextIsDueMeanwhile_IsWrittenAtOnceInPlaceOfTheOneThatWaits()
    {
        WorkUntil(2 * Every);

        Assert.Equal((0, 2 * Every, 2 * Every), (SlotOf(_first), SlotOf(_second), SlotOf(_leader)));
    }

    [Fact]
    public void Take_TooMuchChangesMeanwhile_WritesAtOnce()
    {
        for (int key = 0; SlotOf(_leader) == 0; key++)
        {
            Assert.True(key < Every - 2, "nothing was written before the next snapshot was due");
            Work($"new-{key}");
        }

        Assert.Equal((0, Every), (SlotOf(_first), SlotOf(_leader)));
    }

    [Fact]
    public void TakeSnapshot_OneWaits_IsWrittenAtOnce()
    {
        Assert.Contains("on its way", _leader.TakeSnapshot(), StringComparison.Ordinal);
        _harness.Settle();

        Assert.Equal((0, 0, Every), (SlotOf(_first), SlotOf(_second), SlotOf(_leader)));
    }

    /// <summary>What it had captured is gone. It comes to the slot again while it reads its log, before it sees any other member.</summary>
    [Fact]
    public void Start_KilledWhileItWaited_WritesAtOnce()
    {
        _harness.Crash(_second);
        _harness.Start(_second);
        _harness.Settle();

        Assert.Equal((0, Every), (SlotOf(_first), SlotOf(_second)));
    }

    private static long SlotOf(HarnessNode node) => node.Core.Log.Replica.Snapshot?.Slot.Value ?? 0;

    private void WorkUntil(long slot)
    {
        while (_leader.Core.AppliedRing.Applied.Value < slot)
        {
            Work($"key-{_leader.Core.AppliedRing.Applied.Value % 4}");
        }
    }

    private void Work(string key) => Assert.Equal(CallStatus.Done, _harness.CallAt(_leader, _caller.Command(Ledger.Add, 1, key)).Status);

    private void Pass(int ticks)
    {
        for (int tick = 0; tick < ticks; tick++)
        {
            _harness.TickAll();
            _harness.Settle();
        }
    }
}
