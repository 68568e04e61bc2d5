using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Timers;

[StateMachine("Ledger", ClientName = nameof(Chronometer))]
public sealed partial class Chronometer
{
    private long _marked;

    [Command]
    public long Mark(long after, CommandContext context) => _marked = context.Time.UtcTicks + after;

    [Query]
    public long Look(QueryContext context) => Math.Max(_marked, context.Time.UtcTicks);
}

public sealed class GroupClockTests
{
    private static readonly uint Mark = AppliedMachine<Chronometer>.TagOf("Mark");
    private static readonly Call Look = Calls.Query(AppliedMachine<Chronometer>.TagOf("Look"));
    private readonly GroupHarness _harness =
        new(3, options: new GroupOptions { ClusterLevel = () => FeatureLevels.Newest }, machine: new MachineType<Chronometer>());

    /// <summary>A time that is far ahead came from a wrong clock, and must not get into the log.</summary>
    [Theory]
    [InlineData(900, true)]
    [InlineData(3_600_000, false)]
    public void Command_IsNotBeforeAnEarlierQuery(int aheadMs, bool isKept)
    {
        HarnessNode leader = _harness.ElectLeader();
        Caller caller = _harness.NewCaller();
        leader.ClockSkew = TimeSpan.FromMilliseconds(aheadMs);
        long seen = Calls.Value(_harness.CallAt(leader, Look));
        leader.ClockSkew = TimeSpan.Zero;

        long marked = Calls.Value(_harness.CallAt(leader, caller.Command(Mark, 0)));

        Assert.Equal(isKept ? seen : _harness.UtcTicks, marked);
    }

    [Fact]
    public void Query_IsNotAfterACommandThatItDoesNotSee()
    {
        HarnessNode leader = _harness.ElectLeader();
        Caller caller = _harness.NewCaller();
        _harness.CallAt(leader, caller.Command(Mark, 0));
        Array.ForEach(_harness.Nodes, node => node.HoldsSync = true);
        _harness.NowMs += 5;
        long proposed = _harness.UtcTicks;
        leader.Submit(new Attempt(caller.Command(Mark, 0)));
        _harness.NowMs += 5;

        Assert.Equal(proposed, Calls.Value(_harness.CallAt(leader, Look)));
    }

    [Theory]
    [InlineData(900, true)]
    [InlineData(3_600_000, false)]
    public void Message_DoesNotArriveBeforeItWasSent(int aheadMs, bool isKept)
    {
        HarnessNode leader = _harness.ElectLeader();
        long sentAt = _harness.UtcTicks + (aheadMs * TimeSpan.TicksPerMillisecond);
        var letter = new Letter(1, "from", AppliedMachine<Chronometer>.Step("Mark", 0, "somekey"));
        var delivery = new Delivery(SystemCommandKind.Messages, 1, 7, "ring", [letter]) { SentAt = sentAt };

        CallResult result = _harness.CallAt(leader, _harness.NewCaller().Command(TransactionPart.Tag, 0) with { Arguments = delivery.Encode() });

        Assert.Equal((CallStatus.Done, isKept ? sentAt : _harness.UtcTicks), (result.Status, leader.Core.AppliedRing.LogTime));
    }
}
