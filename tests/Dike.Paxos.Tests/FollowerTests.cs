namespace Dike.Paxos.Tests;

/// <summary>Replica 2 has promised a ballot of replica 3, which leads, and is sent a long log in parts over a slow link.</summary>
public sealed class FollowerTests
{
    private static readonly ConfigurationId One = ConfigurationId.First;
    private static readonly ReplicaId Leader = new(3);
    private static readonly Ballot Ballot = new(1, 3, Leader);
    private static readonly PaxosOptions Options = new();
    private readonly Effects _effects = new();
    private readonly Replica _replica;

    public FollowerTests()
    {
        _replica = new Replica(StopSigns.Members(1, 2, 3)[1], StopSigns.Members(1, 2, 3), RecoveredState.Empty, Options);
        _replica.Start(_effects);
        _replica.PeerChanged(Leader, isUp: true, isQuorumConnected: true, _effects);
        _replica.Receive(Leader, new Prepare(One, Ballot, 1), _effects);
        Send(Chunk(0));
    }

    /// <summary>If each part were asked for again before it can be there, the link would carry all of them twice.</summary>
    [Fact]
    public void OnTick_PartTakesAlmostATimeout_IsAskedForOnce()
    {
        Assert.Equal(1, Pulls());

        Tick(Options.ElectionTimeoutTicks - 1);

        Assert.Equal(1, Pulls());
        Tick(1);
        Assert.Equal(2, Pulls());
    }

    [Fact]
    public void OnLogChunk_AfterThreeTimeouts_GoesOnWhereItWas()
    {
        Tick(3 * Options.ElectionTimeoutTicks);

        Send(Chunk(1));
        Send(new AcceptSync(One, Ballot, 1, 2, Slot.None, new Slot(2), [Batch(3)], Slot.None));

        Assert.Equal(3, _replica.Last.Value);
    }

    /// <summary>A part from the middle of the log arrives when the pull is given up: it is no beginning.</summary>
    [Fact]
    public void OnLogChunk_OfAPullThatWasGivenUp_BeginsNoOther()
    {
        Tick(FollowerStream.PullTimeouts * Options.ElectionTimeoutTicks);
        int pulls = Pulls();

        Send(Chunk(1));

        Assert.Equal(pulls, Pulls());
        Send(new Prepare(One, Ballot, 2));
        Send(Chunk(0, nonce: 2));
        Assert.Equal(pulls + 1, Pulls());
    }

    /// <summary>A leader says that its log is to be pulled; that part may then take as long as every other.</summary>
    [Fact]
    public void OnLogChunk_WithoutAnythingInIt_ThePullBeginsAndNothingElseIsAskedFor()
    {
        Send(new Prepare(One, Ballot, 2));
        int pulls = Pulls();

        Send(new LogChunk(One, Ballot, 2, Slot.None, [], new Slot(3)));
        Assert.Equal(pulls + 1, Pulls());
        int sent = _effects.SendsNow.Count;
        Tick(Options.ElectionTimeoutTicks - 1);
        Assert.Equal(sent, _effects.SendsNow.Count);

        Send(Chunk(0, nonce: 2));
        Send(new LogChunk(One, Ballot, 2, Slot.None, [], new Slot(3)));
        Assert.Equal(pulls + 2, Pulls());
    }

    /// <summary>Its leader has been restarted, say. The one that pulls asks nothing else.</summary>
    [Fact]
    public void OnPullLog_ForAnOwnBallotThatIsOver_IsRefused()
    {
        var own = new Ballot(1, 2, new ReplicaId(2));

        Send(new PullLog(One, own, 1, Slot.None));

        Assert.Contains(_effects.SendsAfterSync, held => held.Message is Refuse refuse && refuse.Asked == own);
    }

    /// <summary>The leader's answer is lost, and the leader waits for a request.</summary>
    [Fact]
    public void OnTick_PromiseIsNotAnswered_AsksAfterAnElectionTimeout()
    {
        Send(new Prepare(One, Ballot, 2));
        int questions = Questions();

        Tick(Options.ElectionTimeoutTicks - 1);
        Assert.Equal(questions, Questions());

        Tick(2);
        Assert.Equal(questions + 1, Questions());
    }

    /// <summary>The answer has come, so nothing is under way that a question could cross.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void OnTick_PromiseWasAnsweredWithWhatCannotBeUsed_AsksSoon(bool isOffer)
    {
        Send(new Prepare(One, Ballot, 2));
        int questions = Questions();

        Send(isOffer
            ? new OfferSnapshot(One, Ballot, 2, new SnapshotInfo(new Slot(3), One, StopSigns.Members(1, 2, 3), 1, 1))
            : new AcceptSync(One, Ballot, 2, 3, Slot.None, new Slot(2), [Batch(3)], Slot.None));
        Tick(Options.ResendTicks);

        Assert.Equal(questions + 1, Questions());
    }

    [Fact]
    public void RareBranches_FollowerMissesAPartOfTheStream_HoldsThatOne()
    {
        Send(new Prepare(One, Ballot, 2));
        Send(new AcceptSync(One, Ballot, 2, 3, Slot.None, Slot.None, [Batch(1)], Slot.None));
        Send(new Decide(One, Ballot, 3, 1, Slot.None));
        Assert.False(_replica.RareBranches.Contains(RareBranch.StreamHasGap));

        Send(new Decide(One, Ballot, 3, 3, Slot.None));

        Assert.True(_replica.RareBranches.Contains(RareBranch.StreamHasGap));
    }

    private static EntryBatch Batch(long slot) => new(new Slot(slot), 1, EntryKind.Commands, new byte[1]);

    private static LogChunk Chunk(long after, long nonce = 1) => new(One, Ballot, nonce, new Slot(after), [Batch(after + 1)], new Slot(3));

    private int Pulls() => _effects.SendsNow.Count(send => send.Message is PullLog);

    private int Questions() => _effects.SendsAfterSync.Count(held => held.Message is AskPrepare);

    private void Send(PeerMessage message) => _replica.Receive(Leader, message, _effects);

    private void Tick(int count)
    {
        for (int tick = 0; tick < count; tick++)
        {
            _replica.Tick(_effects);
        }
    }
}
