using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>What all groups of a node hold together is limited, too. Two groups here, each far below its own limit; a command of theirs has 8 bytes of arguments.</summary>
public sealed class InFlightBudgetTests
{
    private const long Bytes = 20;
    private readonly Caller _caller = new(DateTime.UnixEpoch.Ticks, 7);
    private readonly Sink _sink = new();
    private readonly ShardCluster _cluster = new(1) { Equip = static (_, setup) => setup with { MaxInFlightBytes = Bytes } };

    public InFlightBudgetTests()
    {
        _cluster.Crash(0);
        _cluster.Start(0);
        _cluster.CreateRing("ring", 2);
    }

    [Fact]
    public void Submit_OtherGroupsHoldTheBudget_IsOverloadedUntilTheyAreDone()
    {
        Submit(Command(1), Command(2), Command(1), Command(2));

        Assert.Equal([CallStatus.Done, CallStatus.Done, CallStatus.Overloaded, CallStatus.Overloaded], Statuses());
        CallResult refused = _sink.Answers.Single(answer => answer.Correlation == 4);
        Assert.Equal(Outcome.NotApplied, refused.Outcome);
        Assert.Contains("all groups", refused.Message, StringComparison.Ordinal);
        Assert.Contains("20 bytes", refused.Message, StringComparison.Ordinal);
        Assert.Contains("Dike:Limits:MaxNodeInFlightBytes", refused.Message, StringComparison.Ordinal);

        Submit(Command(1), Command(2));
        Assert.Equal([CallStatus.Done, CallStatus.Done], Statuses());
    }

    /// <summary>A budget that is smaller than a command must not refuse it for ever.</summary>
    [Fact]
    public void Submit_LargerThanTheBudgetAndAlone_IsTaken()
    {
        var budget = new InFlightBudget(4);

        Assert.True(budget.HasRoomFor(8));
        budget.Take(8);
        Assert.False(budget.HasRoomFor(1));
    }

    /// <summary>The end of a transaction is admitted when the budget is used up, and must not halt its group.</summary>
    [Fact]
    public void Take_BeyondTheBudget_IsCounted()
    {
        var budget = new InFlightBudget(4);

        budget.Take(4);
        budget.Take(3);

        Assert.Equal(7, budget.Bytes);
    }

    /// <summary>Nobody ever ends the commands that wait in a halted group.</summary>
    [Fact]
    public void Submit_AGroupThatHeldTheBudgetIsHalted_OthersHaveItAll()
    {
        Submit(Command(1, Ledger.Exhaust), Command(1));
        Assert.NotNull(_cluster.HaltedBy(0, new(1)));
        Assert.Equal([CallStatus.LeadershipLost, CallStatus.LeadershipLost], Statuses());

        Submit(Command(2), Command(2));

        Assert.Equal([CallStatus.Done, CallStatus.Done], Statuses());
    }

    private Call Command(int group, uint method = Ledger.Add) => _cluster.AddressTo(group, _caller.Command(method, 1));

    private CallStatus[] Statuses() => [.. _sink.Answers.Select(answer => answer.Status).Order()];

    /// <summary>All in one turn; then lets time pass until everybody is answered.</summary>
    private void Submit(params Call[] calls)
    {
        _sink.Answers.Clear();
        for (int call = 0; call < calls.Length; call++)
        {
            _cluster.Post(0, new CallReceived(new CallTicket(_sink, call + 1), calls[call] with { Correlation = call + 1 }));
        }

        _cluster.RunUntil(() => _sink.Answers.Count == calls.Length, "an answer to each call");
    }

    private sealed class Sink : IAnswerSink
    {
        public List<CallResult> Answers { get; } = [];

        public void Answer(Frame answer) => Answers.Add((CallResult)answer);
    }
}
