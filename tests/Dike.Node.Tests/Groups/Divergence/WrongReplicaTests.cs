using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Divergence;

/// <summary>A replica whose state is really wrong, among others that are right: it must stop, stay so, and give its state to nobody, whatever it missed.</summary>
public sealed class WrongReplicaTests
{
    private readonly GroupHarness _harness = new(3, options: new GroupOptions { CheckpointEverySlots = 4, SnapshotEverySlots = 32 });
    private readonly Caller _caller;
    private readonly HarnessNode _wrong;

    public WrongReplicaTests()
    {
        _caller = _harness.NewCaller();
        HarnessNode leader = _harness.ElectLeader();
        _wrong = _harness.Nodes.First(node => node != leader);
    }

    [Fact]
    public void Work_WrongReplica_StopsAtTheNextCheckpoint()
    {
        Slip();

        GroupHaltedException halted = Assert.Throws<GroupHaltedException>(() => Work(Ledger.Add, 8));

        Assert.True(halted.IsRefuted);
        Assert.Contains("differs from 2 of 3 members", halted.Message, StringComparison.Ordinal);
    }

    /// <summary>The others told what they came to when they passed the checkpoint, and nobody passes it again.</summary>
    [Fact]
    public void Start_WrongReplicaThatHasForgottenWhy_StopsAsSoonAsItMeetsTheOthers()
    {
        Slip();
        Assert.Throws<GroupHaltedException>(() => Work(Ledger.Add, 8));
        _harness.Crash(_wrong);

        // Longer than they need to meet, shorter than the next checkpoint is away: nobody works.
        GroupHaltedException halted = Assert.Throws<GroupHaltedException>(() =>
        {
            _harness.Start(_wrong);
            Pass(ticks: 50);
        });

        Assert.True(halted.IsRefuted);
    }

    [Fact]
    public void Start_ReplicaThatWasDownAtTheCheckpoint_StopsAsSoonAsItHasCaughtUp()
    {
        _harness.Crash(_wrong);
        _wrong.Machine = new MachineType<SlippedLedger>();
        Work(Ledger.Add, 8);

        GroupHaltedException halted = Assert.Throws<GroupHaltedException>(() =>
        {
            _harness.Start(_wrong);
            Pass(ticks: 50);
        });

        Assert.True(halted.IsRefuted);
    }

    [Fact]
    public void Start_KnownToBeWrong_IsStoppedBeforeAnythingIsApplied()
    {
        _harness.Crash(_wrong);
        _wrong.Refutation = "the evidence";

        Assert.Contains("the evidence", Assert.Throws<GroupHaltedException>(() => _harness.Start(_wrong)).Message, StringComparison.Ordinal);
        Assert.Equal(Slot.None, _wrong.Core.AppliedRing.Applied);
    }

    /// <summary>Two that differ are no majority of three: going on would mean that one of them, and nobody knows which, answers from a wrong state.</summary>
    [Fact]
    public void Work_TwoDifferAndTheThirdIsDown_TheGroupStops()
    {
        _harness.Crash(Third);
        Slip();
        Work(Ledger.Add, 8);

        GroupHaltedException halted = Assert.Throws<GroupHaltedException>(() => Pass(ticks: 200));

        Assert.False(halted.IsRefuted);
        Assert.Contains("no majority agrees", halted.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Work_TwoDifferAndTheThirdComesBack_TheWrongOneStops()
    {
        HarnessNode third = Third;
        _harness.Crash(third);
        Slip();
        Work(Ledger.Add, 8);
        Pass(ticks: 50);

        GroupHaltedException halted = Assert.Throws<GroupHaltedException>(() =>
        {
            _harness.Start(third);
            Pass(ticks: 50);
        });

        Assert.True(halted.IsRefuted);
    }

    /// <summary>Its answers are right, so the chains agree; only the state is wrong, and a snapshot would bring it to others.</summary>
    [Fact]
    public void Work_WrongStateWithRightAnswers_StopsAtTheNextSnapshot()
    {
        Work(Ledger.Add, 4);
        ((Ledger)_wrong.Core.AppliedRing.States.Find("somekey")!).Value++;
        Work(Ledger.Append, 8);

        GroupHaltedException halted = Assert.Throws<GroupHaltedException>(() => Work(Ledger.Append, 40));

        Assert.Contains("and state", halted.Message, StringComparison.Ordinal);
        Assert.True(halted.IsRefuted);
    }

    /// <summary>It died after it had saved the wrong state and before it heard of the others: now its log begins behind that snapshot.</summary>
    [Fact]
    public void Start_FromASnapshotOfAWrongState_StopsAsSoonAsItMeetsTheOthers()
    {
        Work(Ledger.Add, 4);
        ((Ledger)_wrong.Core.AppliedRing.States.Find("somekey")!).Value++;
        _wrong.HearsReports = false;
        Work(Ledger.Append, 40);
        Assert.NotNull(_wrong.Recovered.Snapshot);
        _harness.Crash(_wrong);
        _wrong.HearsReports = true;

        Assert.True(Assert.Throws<GroupHaltedException>(() => _harness.Start(_wrong)).IsRefuted);
    }

    private HarnessNode Third => _harness.Nodes.First(node => node != _wrong && node != _harness.Leader);

    private void Slip()
    {
        _wrong.Machine = new MachineType<SlippedLedger>();
        _harness.Crash(_wrong);
        _harness.Start(_wrong);
    }

    private void Work(uint method, int commands)
    {
        for (int i = 0; i < commands; i++)
        {
            Assert.Equal(CallStatus.Done, _harness.CallLeader(_caller.Command(method, i)).Status);
        }

        _harness.RunUntil(() => _harness.Nodes.All(node => !node.IsUp || node.Core.AppliedRing.Applied == _harness.Leader?.Core.AppliedRing.Applied));
    }

    private void Pass(int ticks)
    {
        for (int tick = 0; tick < ticks; tick++)
        {
            _harness.TickAll();
            _harness.Settle();
        }
    }
}
