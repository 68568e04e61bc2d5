using System.Collections.Immutable;

namespace Dike.Paxos.Tests;

/// <summary>When a leader takes a learner for caught up; ten slots are there to be decided one by one.</summary>
public sealed class LearnerPollsTests
{
    private static readonly ReplicaId Newcomer = new(7);
    private static readonly PaxosOptions Options = new() { ElectionTimeoutTicks = 10 };
    private readonly Outbox _outbox = new();
    private readonly Acceptor _acceptor;
    private readonly LearnerPolls _polls;

    public LearnerPollsTests()
    {
        Ballot ballot = new(1, 1, new ReplicaId(1));
        ImmutableList<EntryBatch> log = [.. Enumerable.Range(1, 10).Select(slot => new EntryBatch(new Slot(slot), 1, EntryKind.Commands, new byte[1]))];
        _acceptor = new Acceptor(new RecoveredState(ConfigurationId.First, ballot, ballot, new Slot(3), log), _outbox);
        _polls = new LearnerPolls(_acceptor, Options);
        _outbox.Begin(new Effects());
        _acceptor.EmitRecovered();
        _outbox.End();
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public void IsCaughtUp_FirstQuestion_OnlyIfNothingIsMissing(long after, bool isCaughtUp)
    {
        Ask(after);

        Assert.Equal(isCaughtUp, _polls.IsCaughtUp(Newcomer));
    }

    /// <summary>Under load something new is always decided meanwhile: what counts is the slot of the question before.</summary>
    [Fact]
    public void IsCaughtUp_HasTakenInWhatWasDecidedWhenItAskedLast_Is()
    {
        Ask(1);
        Decide(5);
        Ask(3);
        Assert.True(_polls.IsCaughtUp(Newcomer));

        Decide(8);
        Ask(4);
        Tick(9);
        Assert.True(_polls.IsCaughtUp(Newcomer));
        Tick(1);
        Assert.False(_polls.IsCaughtUp(Newcomer));
    }

    /// <summary>Slot 3 is its goal from the first question on.</summary>
    [Theory]
    [InlineData(9, true)]
    [InlineData(10, false)]
    public void IsCaughtUp_AsksAgainBeforeItHasReachedItsGoal_TheGoalStaysForOneTimeout(int ticks, bool isCaughtUp)
    {
        Ask(1);
        Decide(5);
        Tick(ticks);
        Ask(2);

        Ask(3);

        Assert.Equal(isCaughtUp, _polls.IsCaughtUp(Newcomer));
    }

    [Fact]
    public void IsCaughtUp_AnotherLearnerOrIncarnation_CountsForItself()
    {
        Ask(3);
        Ask(1, incarnation: 2);

        Assert.True(_polls.IsCaughtUp(Newcomer, 1));
        Assert.False(_polls.IsCaughtUp(Newcomer, 2));
        Assert.False(_polls.IsCaughtUp(new ReplicaId(8), 1));
        Assert.False(_polls.IsCaughtUp(new ReplicaId(8)));
    }

    [Fact]
    public void OnTick_AskedAWhileAgo_CountsForOneTimeoutAndIsForgottenAfterTwo()
    {
        Assert.True(_polls.IsQuiet);
        Ask(3);
        Ask(3, incarnation: 2);

        Tick(9);
        Assert.True(_polls.IsCaughtUp(Newcomer, 2));
        Tick(1);
        Assert.False(_polls.IsCaughtUp(Newcomer, 2));
        Tick(10);
        Assert.False(_polls.IsQuiet);
        Tick(1);
        Assert.True(_polls.IsQuiet);
    }

    [Fact]
    public void OnTick_AsksAgain_IsNotForgotten()
    {
        Ask(3);
        Tick(20);
        Ask(3);

        Tick(20);

        Assert.False(_polls.IsQuiet);
    }

    private void Ask(long after, ulong incarnation = 1) => _polls.OnLearn(Newcomer, new Learn(ConfigurationId.First, new Slot(after), incarnation));

    private void Tick(int count)
    {
        for (int tick = 0; tick < count; tick++)
        {
            _polls.OnTick();
        }
    }

    private void Decide(long through)
    {
        _outbox.Begin(new Effects());
        _acceptor.Decide(new Slot(through));
        _outbox.End();
    }
}
