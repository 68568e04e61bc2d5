using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>What one connection may hold of a node. Two groups here, with room for everybody; a command of theirs has 8 bytes of arguments, and a connection may hold 20.</summary>
public sealed class ConnectionBudgetTests
{
    private readonly Caller _caller = new(DateTime.UnixEpoch.Ticks, 7);
    private readonly Connection _greedy = new();
    private readonly Connection _modest = new();
    private readonly ShardCluster _cluster = new(1);

    public ConnectionBudgetTests() => _cluster.CreateRing("ring", 2);

    [Fact]
    public void Submit_ConnectionHoldsItsBudget_IsRefusedInAllGroupsAndOthersAreServed()
    {
        Submit((_greedy, Command(1)), (_greedy, Command(2)), (_greedy, Command(1)), (_greedy, Command(2)), (_modest, Command(1)), (_modest, Command(2)));

        Assert.Equal([CallStatus.Done, CallStatus.Done, CallStatus.Overloaded, CallStatus.Overloaded], _greedy.Statuses);
        Assert.Equal([CallStatus.Done, CallStatus.Done], _modest.Statuses);
        CallResult refused = _greedy.Answers.First(answer => answer.Status == CallStatus.Overloaded);
        Assert.Equal(Outcome.NotApplied, refused.Outcome);
        Assert.Equal(
            "Commands of this connection that wait on this node hold 16 bytes, and 8 more would pass the limit Dike:Limits:MaxConnectionInFlightBytes of 20. Await answers before sending more, or raise it.",
            refused.Message);

        Submit((_greedy, Command(1)), (_greedy, Command(2)));
        Assert.Equal([CallStatus.Done, CallStatus.Done], _greedy.Statuses);
    }

    [Fact]
    public void Submit_RetryOfWhatWaits_TakesNoRoom()
    {
        Call command = Command(1);

        Submit((_greedy, command), (_greedy, Command(1)), (_greedy, command), (_modest, command));

        Assert.Equal([CallStatus.Done, CallStatus.Done, CallStatus.Done], _greedy.Statuses);
        Assert.Equal([CallStatus.Done], _modest.Statuses);
        Assert.Equal(0, _modest.Budget.Commands.Bytes);
    }

    /// <summary>Nobody ever ends the commands that wait in a halted group.</summary>
    [Fact]
    public void Submit_AGroupThatHeldTheBudgetIsHalted_OtherGroupsHaveItAll()
    {
        Submit((_greedy, Command(1, Ledger.Exhaust)), (_greedy, Command(1)));
        Assert.NotNull(_cluster.HaltedBy(0, new(1)));
        Assert.Equal(0, _greedy.Budget.Commands.Bytes);

        Submit((_greedy, Command(2)), (_greedy, Command(2)));

        Assert.Equal([CallStatus.Done, CallStatus.Done], _greedy.Statuses);
    }

    /// <summary>A budget that is smaller than a command must not refuse it for ever.</summary>
    [Fact]
    public void Limit_LargerThanTheBudgetAndAlone_HasRoom()
    {
        var budget = new ConnectionBudget(4);

        Assert.Null(budget.Limit(8));
        Assert.Null(budget.Queue(turn: 1, 8));
        Assert.NotNull(budget.Queue(turn: 1, 1));
    }

    private Call Command(int group, uint method = Ledger.Add) => _cluster.AddressTo(group, _caller.Command(method, 1));

    /// <summary>All in one turn; then lets time pass until everybody is answered.</summary>
    private void Submit(params (Connection From, Call Call)[] calls)
    {
        _greedy.Answers.Clear();
        _modest.Answers.Clear();
        for (int call = 0; call < calls.Length; call++)
        {
            (Connection from, Call sent) = calls[call];
            _cluster.Post(0, new CallReceived(new CallTicket(from, call + 1) { Budget = from.Budget }, sent with { Correlation = call + 1 }));
        }

        _cluster.RunUntil(() => _greedy.Answers.Count + _modest.Answers.Count == calls.Length, "an answer to each call");
    }

    private sealed class Connection : IAnswerSink
    {
        public ConnectionBudget Budget { get; } = new(20);

        public List<CallResult> Answers { get; } = [];

        public IEnumerable<CallStatus> Statuses => Answers.Select(answer => answer.Status).Order();

        public void Answer(Frame answer) => Answers.Add((CallResult)answer);
    }
}
