using System.Buffers;
using Dike.Node.Replicated;
using Dike.Paxos;
using MemoryPack;

namespace Dike.Node.Tests.Groups.Poison;

/// <summary>
/// A command that kills one process alone, and was decided while that process was away: it comes back with the word that it is decided, and could be applied, and kill, before
/// it is written down. Marks find only what is in the recovered log.
/// </summary>
public sealed class UnwrittenPoisonTests
{
    [Fact]
    public void Start_TheSlotThatKillsIsNotInTheJournal_FoundAndQuarantinedAllTheSame()
    {
        var harness = new GroupHarness(3);
        Caller caller = harness.NewCaller();
        harness.CallLeader(caller.Command(Ledger.Add, 15));
        HarnessNode victim = harness.Nodes.First(node => node != harness.ElectLeader());
        harness.Crash(victim);
        victim.Machine = new MachineType<FragileLedger>();
        long poison = harness.CallLeader(caller.Command(Ledger.Append, 1, "poisoned")).Slot;
        harness.CallLeader(caller.Command(Ledger.Add, 1));

        int deaths = 0;
        while (!Survives(harness, victim))
        {
            Assert.True(++deaths < 10, $"it has died {deaths} times, and its log goes through {victim.Recovered.Last}, the poison is at {poison}");
        }

        Assert.Contains($"slot {poison}: Ledger.Append on key 'poisoned'", victim.Core.Log.Loop.QuarantineReason, StringComparison.Ordinal);
        Assert.Contains("has applied", harness.ElectLeader().Skip(new Slot(poison)), StringComparison.Ordinal);
    }

    /// <summary>Waiting for the own disk is for the way back alone: a follower that has caught up applies what the others have decided at once.</summary>
    [Fact]
    public void Receive_CaughtUpAfterACrash_AppliesWithoutWaitingForItsDisk()
    {
        var harness = new GroupHarness(3);
        Caller caller = harness.NewCaller();
        harness.CallLeader(caller.Command(Ledger.Add, 15));
        HarnessNode follower = harness.Nodes.First(node => node != harness.ElectLeader());
        harness.Crash(follower);
        harness.CallLeader(caller.Command(Ledger.Add, 1));
        harness.Start(follower);
        harness.RunUntil(() => follower.Core.HasCaughtUp);

        follower.HoldsSync = true;
        long slot = harness.CallLeader(caller.Command(Ledger.Add, 1)).Slot;
        harness.RunUntil(() => follower.Core.AppliedRing.Applied.Value >= slot);

        Assert.True(follower.Recovered.Last.Value < slot);
    }

    /// <summary>Starts a node. False if its process died, true if it lives with a slot in quarantine.</summary>
    private static bool Survives(GroupHarness harness, HarnessNode node)
    {
        try
        {
            harness.Start(node);
            harness.RunUntil(() => node.Core.Log.Loop.QuarantineReason is not null);
            return true;
        }
        catch (GroupHaltedException)
        {
            // As if the process had ended there: nothing of that step is left.
            harness.Crash(node);
            return false;
        }
    }

    /// <summary>A ledger on a machine whose stack is too small for one of its commands.</summary>
    private sealed class FragileLedger : IStateMachine<FragileLedger>
    {
        private readonly Ledger _ledger = new();

        static MachineContract IStateMachine<FragileLedger>.Contract => LedgerContract.PerKey;

        static FragileLedger IStateMachine<FragileLedger>.Create() => new();

        static void IStateMachine<FragileLedger>.Invoke(FragileLedger machine, ref MachineCall call)
        {
            if (call.Method == Ledger.Append)
            {
                throw new InsufficientExecutionStackException("no stack on this replica");
            }

            Ledger.Invoke(machine._ledger, ref call);
        }

        static void IStateMachine<FragileLedger>.Export(FragileLedger machine, ref MemoryPackWriter<ArrayBufferWriter<byte>> writer) => machine._ledger.Export(ref writer);

        static void IStateMachine<FragileLedger>.Import(FragileLedger machine, ref MemoryPackReader reader) => machine._ledger.Import(ref reader);
    }
}
