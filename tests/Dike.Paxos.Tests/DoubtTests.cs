using System.Collections.Immutable;

namespace Dike.Paxos.Tests;

/// <summary>Replicas that may have voted for more than their logs hold, because they did not wait for their syncs before they crashed.</summary>
public sealed class DoubtTests
{
    private static readonly ConfigurationId One = ConfigurationId.First;
    private static readonly ReplicaId Self = new(2);
    private static readonly ReplicaId[] Peers = [new(1), new(3)];
    private static readonly Ballot Earlier = new(4, 0, Peers[0]);
    private static readonly PaxosOptions Options = new();
    private readonly Effects _effects = new();

    [Theory]
    [InlineData(false, true, true, false)]
    [InlineData(true, false, false, false)]
    [InlineData(true, true, false, true)]
    public void Candidate_NeedsAQuorumWithoutDoubtOrEverybody(bool firstDoubts, bool secondDoubts, bool leadsWithTheFirst, bool isLossy)
    {
        Replica replica = Start(RecoveredState.Empty);
        Dictionary<ReplicaId, Prepare> prepares = Stand(replica);

        Promise(replica, prepares[Peers[0]], Peers[0], firstDoubts);
        Assert.Equal(leadsWithTheFirst, replica.IsLeader);

        Promise(replica, prepares[Peers[1]], Peers[1], secondDoubts);
        Assert.True(replica.IsLeader);
        Assert.Equal(isLossy, _effects.IsLossyRestart);
    }

    /// <summary>One is in doubt and one is gone: whoever gives that one up need not wait for it, whether that is said before the other promises or after.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void GiveUp_OfTheOneThatIsMissing_TheOthersGoOn(bool isBefore)
    {
        Replica replica = Start(RecoveredState.Empty);
        Dictionary<ReplicaId, Prepare> prepares = Stand(replica);
        replica.GiveUp(Peers[1], _effects);
        replica.PeerChanged(Peers[1], isUp: false, isQuorumConnected: false, _effects);
        Action[] inputs = [() => replica.GiveUp(Peers[1], _effects), () => Promise(replica, prepares[Peers[0]], Peers[0], isInDoubt: true)];

        inputs[isBefore ? 0 : 1]();
        Assert.False(replica.IsLeader);
        inputs[isBefore ? 1 : 0]();

        Assert.True(replica.IsLeader);
        Assert.True(_effects.IsLossyRestart);
    }

    /// <summary>The last word of one that is gone does not stand for one that is there and silent.</summary>
    [Fact]
    public void GiveUp_ThePromiseOfTheOneThatIsMissingStillComes_TheThirdIsWaitedFor()
    {
        Replica replica = Start(RecoveredState.Empty);
        Dictionary<ReplicaId, Prepare> prepares = Stand(replica);
        replica.PeerChanged(Peers[1], isUp: false, isQuorumConnected: false, _effects);
        replica.GiveUp(Peers[1], _effects);

        Promise(replica, prepares[Peers[1]], Peers[1], isInDoubt: true);
        Assert.False(replica.IsLeader);

        Promise(replica, prepares[Peers[0]], Peers[0], isInDoubt: true);
        Assert.True(replica.IsLeader);
    }

    /// <summary>It comes back while the others are about to go on without it, and knows more than they do.</summary>
    [Fact]
    public void GiveUp_TheMissingOneIsThereAgainWhileALogIsPulled_CountsAgain()
    {
        Replica replica = Start(RecoveredState.Empty);
        Dictionary<ReplicaId, Prepare> prepares = Stand(replica);
        replica.PeerChanged(Peers[1], isUp: false, isQuorumConnected: false, _effects);
        replica.GiveUp(Peers[1], _effects);
        Prepare first = prepares[Peers[0]];
        var accepted = new Ballot(1, 0, Peers[0]);
        replica.Receive(Peers[0], new Promise(One, first.Ballot, first.Nonce, accepted, new Slot(1), Slot.None, 9, IsInDoubt: true), _effects);
        Assert.Contains(_effects.SendsNow, send => send.Message is PullLog);

        replica.PeerChanged(Peers[1], isUp: true, isQuorumConnected: true, _effects);
        replica.Receive(Peers[0], new LogChunk(One, first.Ballot, first.Nonce, Slot.None, [Batch(1)], new Slot(1)), _effects);
        Assert.False(replica.IsLeader);
        Prepare again = _effects.SendsNow.Where(send => send.To == Peers[1]).Select(send => send.Message).OfType<Prepare>().Last();
        replica.Receive(Peers[1], new Promise(One, again.Ballot, again.Nonce, accepted, new Slot(3), new Slot(3)), _effects);

        Assert.Equal(Peers[1], _effects.SendsNow.Last(send => send.Message is PullLog).To);
    }

    /// <summary>Others that nobody has told to go on may take every turn, and fail in all of them.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void GoOn_NobodyLeads_StandsAtOnceIfAQuorumIsThere(bool isQuorum)
    {
        Replica replica = Start(RecoveredState.Empty);
        replica.PeerChanged(Peers[1], isUp: false, isQuorumConnected: false, _effects);
        if (!isQuorum)
        {
            replica.PeerChanged(Peers[0], isUp: false, isQuorumConnected: false, _effects);
        }

        replica.GoOn(_effects);

        Assert.Equal(isQuorum ? Self : ReplicaId.None, replica.Promised.Owner);
    }

    /// <summary>Whoever leads the own configuration gives it all that is decided there. A member that the others have given up would give it something else.</summary>
    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Voter_HearsOfALaterConfiguration_LearnsFromThatAlone(uint configuration, bool learns)
    {
        Replica replica = Start(RecoveredState.Empty);
        replica.Receive(Peers[1], new Prepare(new ConfigurationId(2), Earlier, 1), _effects);

        var snapshot = new SnapshotInfo(new Slot(5), new ConfigurationId(configuration), StopSigns.Members(1, 2, 3), 10, 20);
        replica.Receive(Peers[0], new OfferSnapshot(new ConfigurationId(configuration), Ballot.None, 0, snapshot), _effects);
        replica.Receive(Peers[0], new LearnChunk(new ConfigurationId(configuration), Slot.None, [Batch(1)], new Slot(1), ReplicaId.None), _effects);

        Assert.Equal((learns ? 1 : 0, new Slot(learns ? 1 : 0)), (_effects.SnapshotsWanted.Count, replica.Decided));
    }

    /// <summary>Given up or not, no two parts of a group go on apart.</summary>
    [Fact]
    public void GiveUp_OfAMajority_ChangesNothing()
    {
        Replica replica = Start(RecoveredState.Empty);
        Stand(replica);
        foreach (ReplicaId peer in Peers)
        {
            replica.PeerChanged(peer, isUp: false, isQuorumConnected: false, _effects);
            replica.GiveUp(peer, _effects);
        }

        Enumerable.Range(0, 100).ToList().ForEach(_ => replica.Tick(_effects));

        Assert.False(replica.IsLeader);
    }

    /// <summary>With everybody there the group goes on, and the first thing that follows what is left is another configuration.</summary>
    [Fact]
    public void Leader_AfterALossyRestart_RenewsTheConfiguration()
    {
        Replica replica = Start(RecoveredState.Empty);
        Dictionary<ReplicaId, Prepare> prepares = Stand(replica);
        Array.ForEach(Peers, peer => Promise(replica, prepares[peer], peer, isInDoubt: true));
        Sync(replica);
        Send[] syncs = [.. _effects.SendsNow.Where(send => send.Message is AcceptSync)];
        Assert.All(syncs, send => Assert.Equal(9, ((AcceptSync)send.Message).Start));
        Assert.All(syncs, send => Assert.Equal(EntryKind.StopSign, Assert.Single(((AcceptSync)send.Message).Batches).Kind));
        Assert.True(replica.IsChangingMembers);

        replica.Receive(Peers[0], new Accepted(One, replica.Promised, ((AcceptSync)syncs.First(send => send.To == Peers[0]).Message).Session, replica.Last, Slot.None), _effects);

        Assert.Equal(new ConfigurationId(2), replica.Configuration);
        Assert.Equal(StopSigns.Members(1, 2, 3), replica.Members);
    }

    /// <summary>An AcceptSync of the time before the crash may show up again; the log that it brings ends before votes that are lost.</summary>
    [Fact]
    public void Follower_AnswerToAnEarlierStart_ChangesNothing()
    {
        var recovered = new RecoveredState(One, Earlier, Earlier, Slot.None, [Batch(1)]) { IsInDoubt = true };
        Replica replica = Start(recovered, start: 7);
        replica.Receive(Peers[0], new Prepare(One, Earlier, 3), _effects);
        Assert.Equal(7, Assert.Single(_effects.SendsNow.Concat(_effects.SendsAfterSync.Select(send => new Send(send.To, send.Message))).Select(send => send.Message).OfType<Promise>()).Start);

        replica.Receive(Peers[0], new AcceptSync(One, Earlier, 3, 5, new Slot(1), new Slot(1), [Batch(2)], Slot.None), _effects);
        Assert.True(replica.IsInDoubt);
        Assert.Equal((new Slot(1), Slot.None), (replica.Last, _effects.Synchronised));

        replica.Receive(Peers[0], new AcceptSync(One, Earlier, 3, 8, new Slot(1), new Slot(1), [Batch(2)], new Slot(1), Start: 7), _effects);
        Assert.False(replica.IsInDoubt);
        Assert.Equal((new Slot(2), new Slot(2)), (replica.Last, _effects.Synchronised));
    }

    /// <summary>One that says itself that the end of its log is gone has not lost its vote: it gets that end again.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Leader_AFollowerComesBackWithLess_IsBelievedIfItIsInDoubt(bool isInDoubt)
    {
        Replica replica = Start(RecoveredState.Empty);
        Promise(replica, Stand(replica)[Peers[0]], Peers[0], isInDoubt: false);
        Sync(replica);
        replica.Propose(1, EntryKind.Commands, new byte[1], _effects);
        AcceptSync first = _effects.SendsNow.Select(send => send.Message).OfType<AcceptSync>().First();
        replica.Receive(Peers[0], new Accepted(One, replica.Promised, first.Session, replica.Last, Slot.None), _effects);
        replica.PeerChanged(Peers[0], isUp: false, isQuorumConnected: false, _effects);
        _effects.Clear();
        replica.PeerChanged(Peers[0], isUp: true, isQuorumConnected: true, _effects);
        Prepare again = _effects.SendsNow.Where(send => send.To == Peers[0]).Select(send => send.Message).OfType<Prepare>().Last();

        replica.Receive(Peers[0], new Promise(One, again.Ballot, again.Nonce, again.Ballot, new Slot(1), Slot.None, 7, isInDoubt), _effects);

        Assert.Equal(isInDoubt, _effects.SendsNow.Exists(send => send.Message is AcceptSync sync && sync.Nonce == again.Nonce && sync.Start == 7));
        Assert.Equal(!isInDoubt, _effects.SendsNow.Exists(send => send.Message is Forgotten));
    }

    private Replica Start(RecoveredState recovered, long start = 1)
    {
        ImmutableArray<Member> members = StopSigns.Members(1, 2, 3);
        var replica = new Replica(members[1], members, recovered, Options, start);
        replica.Start(_effects);
        Array.ForEach(Peers, peer => replica.PeerChanged(peer, isUp: true, isQuorumConnected: true, _effects));
        return replica;
    }

    private Dictionary<ReplicaId, Prepare> Stand(Replica replica)
    {
        for (Patience patience = default; !_effects.SendsAfterSync.Exists(send => send.Message is Prepare); patience.Spend())
        {
            replica.Tick(_effects);
            foreach (Send probe in _effects.SendsNow.Where(send => send.Message is Probe).ToArray())
            {
                replica.Receive(probe.To, new ProbeAnswer(One, ((Probe)probe.Message).Nonce, Ballot.None, Ballot.None, Slot.None, Ballot.None, IsAlive: false), _effects);
            }

            _effects.SendsNow.Clear();
        }

        Sync(replica);
        return _effects.SendsAfterSync.Where(send => send.Message is Prepare).ToDictionary(send => send.To, send => (Prepare)send.Message);
    }

    private void Promise(Replica replica, Prepare prepare, ReplicaId peer, bool isInDoubt) =>
        replica.Receive(peer, new Promise(One, prepare.Ballot, prepare.Nonce, Ballot.None, Slot.None, Slot.None, 9, isInDoubt), _effects);

    private void Sync(Replica replica)
    {
        if (_effects.Writes.Count > 0)
        {
            replica.Synced(_effects.Writes[^1].Number, _effects);
        }
    }

    private static EntryBatch Batch(long slot) => new(new Slot(slot), 1, EntryKind.Commands, new byte[] { (byte)slot });
}
