using Dike.Node.Groups;
using Dike.Node.Groups.Timers;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Timers;

/// <summary>Commands that others have scheduled, in whole groups: each runs once, never early, whoever leads by then and whatever was restored in between.</summary>
public sealed class TimerTests
{
    private static readonly long Tick = TimeSpan.FromMilliseconds(50).Ticks;

    [Fact]
    public void After_TheDelayHasPassed_TheCommandRunsOnceOnAllReplicas()
    {
        var harness = new GroupHarness(3);
        (long set, long due) = Schedule(harness, Ledger.AppendLater, 3);

        harness.RunUntil(() => harness.UtcTicks + Tick >= due);
        Assert.Empty(Tokens(harness));

        harness.RunUntil(() => Tokens(harness).Length > 0, maxTicks: 2);
        Pass(harness, 40);
        Assert.Equal([set], Tokens(harness));
        harness.HashOfAll();
    }

    [Fact]
    public void After_NothingIsDue_TheGroupIsQuietAndNobodyWakesIt()
    {
        var harness = new GroupHarness(1);
        (_, long due) = Schedule(harness, Ledger.AppendLater, 60);
        RingCore core = harness.ElectLeader().Core;

        harness.RunUntil(() => core.Log.IsQuiet);

        Assert.False(core.Log.HasDueTimer(new Moment(due - 1, harness.NowMs, 0)));
        Assert.True(core.Log.HasDueTimer(new Moment(due, harness.NowMs, 0)));
    }

    [Fact]
    public void After_MoreAreDueThanRunAtOnce_AllRunInTheOrderInWhichTheyWereSet()
    {
        var harness = new GroupHarness(1);
        HarnessNode node = harness.ElectLeader();
        Caller caller = harness.NewCaller();
        node.Submit([.. Enumerable.Range(0, TimerJob.MostAtOnce + 5).Select(_ => new Attempt(caller.Command(Ledger.AppendLater, 3)))]);
        harness.Settle();
        Slot last = node.Core.AppliedRing.Applied;

        harness.RunUntil(() => Tokens(harness).Length > 0);

        Assert.Equal(TimerJob.MostAtOnce, node.Core.Log.Replica.BatchAt(last + 1)!.Count);
        long[] tokens = Tokens(harness);
        Assert.Equal(TimerJob.MostAtOnce + 5, tokens.Length);
        Assert.Equal(tokens.Order(), tokens);
    }

    [Fact]
    public void After_LeaderDiesBeforeAndAtTheInstant_TheNextOneHasItRunOnce()
    {
        var harness = new GroupHarness(5);
        (long set, long due) = Schedule(harness, Ledger.AppendLater, 3);
        harness.Crash(harness.ElectLeader());
        harness.ElectLeader();

        // The entry that runs it has left the leader, and reaches one follower, which does not know that it is decided.
        harness.RunUntil(() => harness.UtcTicks + Tick >= due);
        HarnessNode leader = harness.ElectLeader();
        harness.NowMs += 50;
        leader.Tick();
        harness.Network.DeliverOne(_ => 0);
        harness.Crash(leader);

        harness.RunUntil(() => harness.Leader is not null && Tokens(harness).Length > 0);
        Pass(harness, 40);
        Assert.Equal([set], Tokens(harness));
        harness.HashOfAll();
    }

    /// <summary>
    /// A leader proposes entries that run timers, and nobody gets them. The next one writes less than that before it dies, and has no timer run, because the clocks of the others are behind. Back
    /// in the lead the first one must not wait for the slots of its lost entries: as long as nobody calls, the log does not come that far.
    /// </summary>
    [Fact]
    public void After_EntriesThatRunTimersAreLost_TheirLeaderProposesThemAgain()
    {
        var harness = new GroupHarness(3);
        HarnessNode leader = harness.ElectLeader();
        Caller caller = harness.NewCaller();
        leader.Submit([.. Enumerable.Range(0, 5).Select(_ => new Attempt(caller.Command(Ledger.AppendLater, 3)))]);
        long due = harness.UtcTicks + TimeSpan.FromSeconds(3).Ticks;
        HarnessNode[] others = [.. harness.Nodes.Where(node => node != leader)];
        Array.ForEach(others, node => node.ClockSkew = -TimeSpan.FromMinutes(1));
        harness.RunUntil(() => harness.UtcTicks + Tick >= due);
        Slot last = leader.Core.AppliedRing.Applied;
        harness.NowMs += 50;
        leader.Tick();
        harness.Isolate(leader);

        harness.RunUntil(() => others.All(node => node.Core.AppliedRing.Applied > last));
        HarnessNode next = others.Single(node => node.Core.IsLeader);
        harness.HealAll();
        harness.RunUntil(() => leader.Core.Log.Leadership.LeaderNode == next.Name);
        harness.Crash(next);
        harness.RunUntil(() => leader.Core.IsLeader);

        harness.RunUntil(() => Tokens(harness).Length == 5, maxTicks: 40);
        harness.HashOfAll();
    }

    [Theory]
    [InlineData(Ledger.AppendLaterThenThrow)]
    [InlineData(Ledger.AppendLaterThenReject)]
    [InlineData(Ledger.AppendLaterThenForget)]
    public void After_CommandThatFailsOrForgetsItsKey_SchedulesNothing(uint method)
    {
        var harness = new GroupHarness(3);
        Schedule(harness, method, 0);
        Pass(harness, 40);

        Assert.Empty(Tokens(harness));
        harness.HashOfAll();
    }

    [Fact]
    public void Forget_KeyWithTimers_TheyDoNotRun()
    {
        var harness = new GroupHarness(1);
        Caller caller = harness.NewCaller();
        long kept = harness.CallLeader(caller.Command(Ledger.AppendLater, 1, "other-key")).Slot;
        harness.CallLeader(caller.Command(Ledger.AppendLater, 1));
        harness.CallLeader(caller.CommandWithoutArgument(Ledger.Forget));
        Pass(harness, 40);

        Assert.Empty(Tokens(harness));
        Assert.Equal([kept], Tokens(harness, "other-key"));
    }

    [Fact]
    public void Forget_OneStatePerPartition_TimersStay()
    {
        var harness = new GroupHarness(1, machine: new MachineType<SharedLedger>());
        (long set, _) = Schedule(harness, Ledger.AppendLaterThenForget, 1);
        Pass(harness, 40);

        Assert.Equal([set], Tokens(harness));
    }

    /// <summary>The limit of the leader counts, on all replicas: one that went by its own would fail other commands than the others.</summary>
    [Fact]
    public void After_AsManyTimersAsAllowed_TheCommandFailsAndTheGroupGoesOn()
    {
        var harness = new GroupHarness(3, options: new GroupOptions { MaxTimers = 2 });
        HarnessNode follower = harness.Nodes.First(node => node != harness.ElectLeader());
        follower.Options = new GroupOptions { MaxTimers = 9 };
        harness.Crash(follower);
        harness.Start(follower);
        Caller caller = harness.NewCaller();
        Schedule(harness, Ledger.AppendLater, 1);
        Schedule(harness, Ledger.AppendLater, 1);

        CallResult refused = harness.CallLeader(caller.Command(Ledger.AppendLater, 1));

        Assert.Equal((CallStatus.Failed, Outcome.Refused), (refused.Status, refused.Outcome));
        Assert.Contains("Dike:Limits:MaxTimers", refused.Message, StringComparison.Ordinal);
        Pass(harness, 40);
        Assert.Equal(2, Tokens(harness).Length);
        Assert.Equal(CallStatus.Done, harness.CallLeader(caller.Command(Ledger.AppendLater, 1)).Status);
        harness.HashOfAll();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Start_FromASnapshotThatHoldsATimer_ItRunsOnce(int nodes)
    {
        var harness = new GroupHarness(nodes, options: new GroupOptions { SnapshotEverySlots = 8, SnapshotBlockBytes = 64 });
        (long set, _) = Schedule(harness, Ledger.AppendLater, 60);
        Caller caller = harness.NewCaller();
        for (int index = 0; index < 20; index++)
        {
            harness.CallLeader(caller.Command(Ledger.Add, 1));
        }

        harness.RunUntil(() => harness.Nodes.All(node => node.Core.Log.Replica.Snapshot?.Slot.Value > set));
        Array.ForEach(harness.Nodes, harness.Crash);
        harness.NowMs += 60_000;
        Array.ForEach(harness.Nodes, harness.Start);

        harness.ElectLeader();
        harness.RunUntil(() => Tokens(harness).Length > 0);
        Array.ForEach(harness.Nodes, harness.Crash);
        Array.ForEach(harness.Nodes, harness.Start);
        Pass(harness, 40);
        Assert.Equal([set], Tokens(harness));
        harness.HashOfAll();
    }

    [Fact]
    public void Start_ProcessDiesOfAScheduledCommand_IsQuarantinedWithItsName()
    {
        var harness = new GroupHarness(1);
        Schedule(harness, Ledger.AppendLater, 0);
        harness.RunUntil(() => Tokens(harness).Length > 0);
        HarnessNode node = harness.Nodes[0];
        Slot poison = node.Core.AppliedRing.Applied;
        node.DiesAt = poison;
        harness.Crash(node);
        for (int start = 0; start < 10 && !node.IsUp; start++)
        {
            harness.Start(node);
            harness.RunUntil(() => !node.IsUp || node.Core.Log.Loop.QuarantineReason is not null);
        }

        Assert.Contains(
            $"slot {poison}: Ledger.Append on key 'somekey', run by a timer", node.Core.Log.Loop.QuarantineReason, StringComparison.Ordinal);
        node.DiesAt = Slot.None;
        Assert.Null(node.Skip(poison));
        harness.RunUntil(() => node.Core.Log.Loop.QuarantineReason is null);
        Pass(harness, 40);
        Assert.Empty(Tokens(harness));
    }

    /// <summary>Sends a command that schedules another one.</summary>
    /// <returns>Its slot, and the log time at which the other one is due at the earliest.</returns>
    private static (long Slot, long Due) Schedule(GroupHarness harness, uint method, long seconds)
    {
        harness.ElectLeader();
        long due = harness.UtcTicks + TimeSpan.FromSeconds(seconds).Ticks;
        return (harness.CallLeader(harness.NewCaller().Command(method, seconds)).Slot, due);
    }

    private static long[] Tokens(GroupHarness harness, string key = "somekey") => Calls.Values(harness.CallLeader(Calls.Query(Ledger.ReadTokens, key)));

    private static void Pass(GroupHarness harness, int ticks)
    {
        for (int tick = 0; tick < ticks; tick++)
        {
            harness.Settle();
            harness.TickAll();
        }

        harness.Settle();
    }
}
