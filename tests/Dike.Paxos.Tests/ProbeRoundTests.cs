namespace Dike.Paxos.Tests;

/// <summary>Whom a member asks that sees no leader, how often, and which answers it believes.</summary>
public sealed class ProbeRoundTests
{
    private static readonly ConfigurationId One = ConfigurationId.First;
    private static readonly Ballot Living = new(1, 9, new ReplicaId(2));
    private readonly Effects _effects = new();

    [Fact]
    public void OnTick_NobodyAnswers_AsksAgainTheSameAndAfterATimeoutAnew()
    {
        Suspect suspect = Create(2);
        suspect.Answer = (_, _) => null;
        List<(int Tick, long Nonce)> asked = [];
        for (int tick = 1; tick <= 24; tick++)
        {
            int before = _effects.SendsNow.Count;
            suspect.Tick();
            asked.AddRange(_effects.SendsNow.Skip(before).Where(send => send.To == new ReplicaId(1)).Select(send => (tick, ((Probe)send.Message).Nonce)));
        }

        Assert.Equal([(3, 1), (7, 1), (11, 1), (13, 2), (17, 2), (21, 2), (23, 3)], asked);
    }

    [Fact]
    public void OnTick_OneOfTwoAnswered_OnlyTheOtherIsAskedAgain()
    {
        Suspect suspect = Create(1);
        suspect.Answer = (peer, nonce) => peer == 1 ? new ProbeAnswer(One, nonce, Living, Ballot.None, Slot.None, Ballot.None, false) : null;
        suspect.Members.SetReachesQuorum(1, false);
        suspect.Members.SetUp(2, false);
        suspect.Election.OnFailed(reachesTooFew: false);

        Assert.Equal(4, suspect.TicksUntilStanding());
        Assert.Equal([new ReplicaId(2)], _effects.SendsNow.Select(send => send.To));
    }

    /// <summary>Half an election timeout lies between two questions to a leader that somebody sees; the same again with the shortest timeout there is.</summary>
    [Theory]
    [InlineData(10, 28)]
    [InlineData(1, 66)]
    public void OnTick_ALivingLeaderIsFarAway_IsAskedAgainAfterHalfATimeout(int timeout, int expected)
    {
        Suspect suspect = Create(3, timeout);
        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce, Living, Living, new Slot(1), peer == 0 ? Living : Ballot.None, peer == 0);

        Assert.Equal(-1, suspect.TicksUntilStanding());

        Assert.Equal(expected, _effects.SendsNow.Count(send => send.Message is AskPrepare));
    }

    [Fact]
    public void OnTick_TheLivingLeaderIsDownOrNoMember_IsNotAsked()
    {
        Suspect suspect = Create(3);
        suspect.Members.SetUp(1, false);
        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce, Living, Living, new Slot(1), Living, true);
        Assert.Equal(-1, suspect.TicksUntilStanding());

        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce, Living, Living, new Slot(1), new Ballot(1, 9, new ReplicaId(8)), true);
        Assert.Equal(-1, suspect.TicksUntilStanding());

        Assert.DoesNotContain(_effects.SendsNow, send => send.Message is AskPrepare);
    }

    /// <summary>A leader that its own node sees apart from a quorum does not know it yet; what it says of itself is no hindrance.</summary>
    [Fact]
    public void OnTick_OneApartFromAQuorumSaysItLeads_IsNotBelieved()
    {
        Suspect suspect = Create(3);
        suspect.Members.SetReachesQuorum(1, false);
        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce, Living, Ballot.None, Slot.None, peer == 1 ? Living : Ballot.None, peer == 1);

        Assert.Equal(4, suspect.TicksUntilStanding());
    }

    [Fact]
    public void OnTick_TwoSeemToLead_TheHigherBallotIsAsked()
    {
        Suspect suspect = Create(2);
        Ballot[] followed = [new(7, 5, new ReplicaId(1)), Ballot.None, new(6, 7, new ReplicaId(3))];
        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce, followed[peer], followed[peer], Slot.None, followed[peer], true);

        Assert.Equal(-1, suspect.TicksUntilStanding());

        Assert.Equal([new ReplicaId(1)], _effects.SendsNow.Where(send => send.Message is AskPrepare).Select(send => send.To).Distinct());
    }

    /// <summary>Answers to an older round, also many of them, are no quorum now.</summary>
    [Fact]
    public void OnAnswer_ToAnOlderRound_DoesNotCount()
    {
        Suspect suspect = Create(2);
        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce - 1 > 0 ? nonce - 1 : nonce + 1, Ballot.None, Ballot.None, Slot.None, Ballot.None, false);

        Assert.Equal(-1, suspect.TicksUntilStanding());
    }

    /// <summary>One of five that answers again and again is one all the same: with this replica no quorum.</summary>
    [Fact]
    public void OnAnswer_SameMemberAgainAndAgain_IsNoQuorum()
    {
        var members = new Membership(new ReplicaId(1), StopSigns.Members(1, 2, 3, 4, 5));
        var outbox = new Outbox();
        var round = new ProbeRound(members, new Acceptor(RecoveredState.Empty, outbox), outbox);
        outbox.Begin(_effects);
        round.Start();
        outbox.End();
        var answer = new ProbeAnswer(One, 1, Ballot.None, Ballot.None, Slot.None, Ballot.None, false);

        for (int time = 0; time < 5; time++)
        {
            round.OnAnswer(1, answer);
            Assert.False(round.HasQuorum);
        }

        round.OnAnswer(2, answer);
        Assert.True(round.HasQuorum);
    }

    [Fact]
    public void OnTick_ShortestTimeoutAndNobodyAnswers_AsksEveryOtherTick()
    {
        Suspect suspect = Create(2, 1);
        suspect.Answer = (_, _) => null;

        Assert.Equal(-1, suspect.TicksUntilStanding());

        Assert.Equal(99, _effects.SendsNow.Count(send => send.To == new ReplicaId(1)));
    }

    private Suspect Create(uint self, int timeout = 10) => Suspect.Create(self, _effects, timeout);
}
