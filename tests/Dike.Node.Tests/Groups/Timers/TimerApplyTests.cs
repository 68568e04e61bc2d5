using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Groups.Timers;

/// <summary>Entries that run timers, as the log may hold them: whoever proposed them, and however often.</summary>
public sealed class TimerApplyTests
{
    private static readonly long Start = TimeSpan.FromDays(1).Ticks;
    private static readonly Holder Self = new(100, 1);
    private static readonly Holder Other = new(101, 1);
    private readonly GroupOutputs _outputs = new();
    private readonly List<AppliedCommand> _applied = [];
    private readonly Caller _caller = new(Start, 1);
    private AppliedRing _applier = CreateApplier();

    [Fact]
    public void FireTimer_SeveralTimes_RunsItOnce()
    {
        TimerId timer = Schedule(Ledger.AppendLater, 5);

        Fire(timer, 5, Self);
        Fire(timer, 6, Other);
        Fire(timer, 6, Self);

        Assert.Equal([1], State().Tokens);
        Assert.Equal(0, _applier.Timers.Count);
    }

    [Fact]
    public void FireTimer_BeforeLogTimeHasReachedIt_DoesNothing()
    {
        TimerId timer = Schedule(Ledger.AppendLater, 5);

        Fire(timer, 4, Self);
        Assert.Empty(State().Tokens);

        Fire(timer, 5, Self);
        Assert.Equal([1], State().Tokens);
    }

    [Fact]
    public void FireTimer_HandlerThrows_OnlyTheTimerIsGoneAndTheProposerTells()
    {
        Fire(Schedule(Ledger.ThrowLater, 5), 5, Other);
        Assert.Empty(_outputs.FailedTimers);

        Fire(Schedule(Ledger.ThrowLater, 5), 15, Self);

        Assert.Equal(0, State().Value);
        Assert.Empty(State().Tokens);
        Assert.Equal(0, _applier.Timers.Count);
        Assert.Equal(
            new FailedTimer("AddThenThrow", "somekey", new Slot(4), "Failed: System.InvalidOperationException: thrown after a change"), Assert.Single(_outputs.FailedTimers));
    }

    /// <summary>Nobody waits for the value, but the delegate may have been written for what else it does.</summary>
    [Fact]
    public void FireTimer_ReplyWithADelegate_StartsOnTheProposerAlone()
    {
        Fire(Schedule(Ledger.AddFromLater, 5), 5, Other);
        Assert.Empty(_outputs.Replies);

        Fire(Schedule(Ledger.AddFromLater, 5), 15, Self);

        ReplyWork work = Assert.Single(_outputs.Replies);
        Assert.Equal((new CommandId(0, 1, 4), "somekey"), (work.CommandId, work.Key));
        Assert.NotNull(_applied[^1].Result!.Reply);
    }

    [Fact]
    public void FireTimer_WhetherItRanOrNot_ShowsInTheChain()
    {
        TimerId timer = Schedule(Ledger.AppendLater, 5);
        UInt128 before = _applier.Chain.Value;
        Fire(timer, 5, Self);
        UInt128 ran = _applier.Chain.Value;

        _applier = CreateApplier();
        Apply(0, LogEntry.Command(new Caller(Start, 1).Command(Ledger.AppendLater, 9), Other));
        Assert.Equal(before, _applier.Chain.Value);
        Fire(timer, 5, Self);

        Assert.NotEqual(ran, _applier.Chain.Value);
    }

    [Fact]
    public void DueAt_TimersOfOneInstant_ComeInTheOrderInWhichTheyWereSet()
    {
        TimerId late = Schedule(Ledger.AppendLater, 9);
        TimerId first = Schedule(Ledger.AppendLater, 5);
        TimerId second = Schedule(Ledger.AppendLater, 5);

        Assert.Equal([first, second], _applier.Timers.DueAt(first.Due));
        Assert.Equal([first, second, late], _applier.Timers.All.Select(timer => timer.Id));
        Assert.Equal(first.Due, _applier.Timers.NextDue);
    }

    /// <summary>Also where one command has set several of them.</summary>
    [Fact]
    public void DueAt_SeveralTimersOfOneCommand_ComeBeforeThoseOfTheNext()
    {
        var timers = new TimerTable();
        TimerId[] inOrder = [new(5, new Slot(1), 0), new(5, new Slot(1), 1), new(5, new Slot(2), 0)];
        Array.ForEach(inOrder, id => timers.Add(new PendingTimer(id, "somekey", Ledger.Append, default)));

        Assert.Equal(inOrder, timers.DueAt(5));
    }

    private static AppliedRing CreateApplier() => new AppliedLog(
        new GroupDescription(new GroupId(1), "ledger", 0, [new GroupMember(new ReplicaId(1), 1, "node-1")], new ReplicaId(1)),
        new MachineType<Ledger>(),
        Self).Own;

    private Ledger State() => (Ledger)_applier.States.Find("somekey")!;

    /// <summary>Applies a command that schedules another one so many seconds later.</summary>
    private TimerId Schedule(uint method, long seconds)
    {
        Apply(0, LogEntry.Command(_caller.Command(method, seconds), Other));
        return new TimerId(_applier.LogTime + TimeSpan.FromSeconds(seconds).Ticks, _applier.Applied, 0);
    }

    private void Fire(TimerId timer, long seconds, Holder holder) => Apply(seconds, LogEntry.FireTimer(timer, holder));

    private void Apply(long seconds, LogEntry entry)
    {
        var header = new BatchHeader(3, Start + TimeSpan.FromSeconds(seconds).Ticks, 42, TimeSpan.FromHours(1).Ticks, 9);
        _applier.AppliedLog.Apply(
            new EntryBatch(_applier.Applied + 1, 1, EntryKind.Commands, BatchCodec.Encode(header, [entry])), _applied, _outputs);
    }
}
