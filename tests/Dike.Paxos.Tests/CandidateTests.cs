using System.Collections.Immutable;

namespace Dike.Paxos.Tests;

/// <summary>What a new leader believes of those who promised.</summary>
public sealed class CandidateTests
{
    private static readonly ConfigurationId One = ConfigurationId.First;
    private static readonly Ballot Earlier = new(1, 3, new ReplicaId(3));
    private static readonly Ballot Later = new(1, 9, new ReplicaId(1));
    private static readonly ReplicaId[] Peers = [new(1), new(3)];
    private static readonly PaxosOptions Options = new();
    private readonly Effects _effects = new();

    /// <summary>
    /// Members 1 and 3 to 5 of five have gone on without this replica; 3 has promised nothing since, but was told what they decided at slot 1, in a ballot above this one's. Its
    /// promise is true and so is its decided slot, only the entry there is another than in the log with which this replica leads.
    /// </summary>
    [Fact]
    public void OnPromise_OfOneThatLearnedWhatAHigherBallotDecided_DecidesNothing()
    {
        var replica = new Replica(StopSigns.Members(1, 2, 3, 4, 5)[1], StopSigns.Members(1, 2, 3, 4, 5), new RecoveredState(One, Earlier, Earlier, Slot.None, [Batch(1, 7)]), new PaxosOptions());
        ImmutableArray<Prepare> prepares = Stand(replica);

        replica.Receive(Peers[0], new Promise(One, prepares[0].Ballot, prepares[0].Nonce, Ballot.None, Slot.None, Slot.None), _effects);
        replica.Receive(Peers[1], new Promise(One, prepares[1].Ballot, prepares[1].Nonce, Ballot.None, new Slot(1), new Slot(1)), _effects);

        Assert.True(replica.IsLeader);
        Assert.Equal(Slot.None, replica.Decided);
        Assert.Empty(_effects.Decided);
    }

    /// <summary>
    /// Each sync takes almost as long as a healthy disk may, the own one and then those of the others. Whoever counted that as silence would stand again with a higher ballot,
    /// which needs the same syncs, for ever.
    /// </summary>
    [Fact]
    public void OnTick_DisksThatJustCountAsHealthy_IsElected()
    {
        var replica = new Replica(StopSigns.Members(1, 2, 3)[1], StopSigns.Members(1, 2, 3), RecoveredState.Empty, Options);
        ImmutableArray<Prepare> prepares = Stand(replica, replica => Tick(replica, Options.ElectionTimeoutTicks - 1));
        Tick(replica, Options.ElectionTimeoutTicks + 5);

        replica.Receive(Peers[0], new Promise(One, prepares[0].Ballot, prepares[0].Nonce, Ballot.None, Slot.None, Slot.None), _effects);

        Assert.True(replica.IsLeader);
    }

    [Fact]
    public void OnTick_NobodyAnswers_IsGivenUpAfterTwoTimeouts()
    {
        var replica = new Replica(StopSigns.Members(1, 2, 3)[1], StopSigns.Members(1, 2, 3), RecoveredState.Empty, Options);
        ImmutableArray<Prepare> prepares = Stand(replica);
        Tick(replica, 2 * Options.ElectionTimeoutTicks);

        replica.Receive(Peers[0], new Promise(One, prepares[0].Ballot, prepares[0].Nonce, Ballot.None, Slot.None, Slot.None), _effects);

        Assert.False(replica.IsLeader);
    }

    /// <summary>The newest log is being pulled from a member whose node dies. The other two are a quorum, and the one that is left needs no log but the own.</summary>
    [Fact]
    public void OnPeerDown_SourceOfTheLog_LeadsWithTheRest()
    {
        var replica = new Replica(StopSigns.Members(1, 2, 3)[1], StopSigns.Members(1, 2, 3), RecoveredState.Empty, Options);
        ImmutableArray<Prepare> prepares = Stand(replica);
        replica.Receive(Peers[0], new Promise(One, prepares[0].Ballot, prepares[0].Nonce, Earlier, new Slot(5), Slot.None), _effects);
        replica.Receive(Peers[1], new Promise(One, prepares[1].Ballot, prepares[1].Nonce, Ballot.None, Slot.None, Slot.None), _effects);
        Assert.False(replica.IsLeader);

        replica.PeerChanged(Peers[0], isUp: false, isQuorumConnected: false, _effects);

        Assert.True(replica.IsLeader);
    }

    /// <summary>Only a source that has begun to give its log is waited for longer.</summary>
    [Fact]
    public void OnTick_SourceOfTheLogGivesNothing_LeadsWithTheRestAfterTwoTimeouts()
    {
        var replica = new Replica(StopSigns.Members(1, 2, 3)[1], StopSigns.Members(1, 2, 3), RecoveredState.Empty, Options);
        ImmutableArray<Prepare> prepares = Stand(replica);
        replica.Receive(Peers[0], new Promise(One, prepares[0].Ballot, prepares[0].Nonce, Earlier, new Slot(5), Slot.None), _effects);
        replica.Receive(Peers[1], new Promise(One, prepares[1].Ballot, prepares[1].Nonce, Ballot.None, Slot.None, Slot.None), _effects);
        Tick(replica, (2 * Options.ElectionTimeoutTicks) - 1);
        Assert.False(replica.IsLeader);

        Tick(replica, 1);

        Assert.True(replica.IsLeader);
    }

    /// <summary>A letter for each other member of five: it has <c>p</c>romised, has done so in <c>d</c>oubt, is <c>u</c>p and silent, is <c>g</c>iven up, or is not there.</summary>
    [Theory]
    [InlineData("dd--", true)]
    [InlineData("pdd-", true)]
    [InlineData("dd-g", true)]
    [InlineData("ddu-", false)]
    [InlineData("ddgg", false)]
    [InlineData("dddd", false)]
    [InlineData("pp--", false)]
    [InlineData("d---", false)]
    public void ReachesTooFew_OnlyIfItNeedsSomebodyWhoIsNotThere(string others, bool expected)
    {
        var members = new Membership(new ReplicaId(5), StopSigns.Members(1, 2, 3, 4, 5));
        var outbox = new Outbox();
        outbox.Begin(_effects);
        var acceptor = new Acceptor(RecoveredState.Empty, outbox);
        var candidate = new Candidate(new Ballot(1, 5, new ReplicaId(5)), members, acceptor, outbox, Options);
        foreach ((int member, char letter) in others.Index())
        {
            _ = letter == 'g' ? members.GiveUp(member) : members.SetUp(member, isUp: letter != '-');
        }

        candidate.Start();
        acceptor.Synced(_effects.Writes[^1].Number);
        candidate.OnSynced();
        foreach ((int member, char letter) in others.Index().Where(other => other.Item is 'p' or 'd'))
        {
            Assert.True(candidate.OnPromise(member, new Promise(One, candidate.Ballot, candidate.NonceOf(member), Ballot.None, Slot.None, Slot.None, IsInDoubt: letter == 'd')));
        }

        Assert.Equal(expected, candidate.ReachesTooFew);

        // It makes way at once for a member that reaches more.
        candidate.OnTick();
        Assert.Equal(expected, candidate.HasFailed);
    }

    /// <summary>
    /// The others have gone on without member 1 and perhaps ended the configuration at slot 2, where it knows something else to be decided. With its promise this replica would have a quorum, and could
    /// put anything there.
    /// </summary>
    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void OnPromise_OfOneThatKnowsTheEndToBeSomethingElse_DoesNotCount(long decided, bool leads)
    {
        var stopSign = new EntryBatch(new Slot(2), 1, EntryKind.StopSign, new StopSign(new ConfigurationId(2), StopSigns.Members(1, 2, 3)).ToPayload());
        var replica = new Replica(StopSigns.Members(2)[0], StopSigns.Members(1, 2, 3), new RecoveredState(One, Later, Later, new Slot(1), [Batch(1, 7), stopSign]), Options);
        ImmutableArray<Prepare> prepares = Stand(replica);

        replica.Receive(Peers[0], new Promise(One, prepares[0].Ballot, prepares[0].Nonce, Earlier, new Slot(2), new Slot(decided)), _effects);
        Assert.Equal(leads, replica.IsLeader);

        replica.Receive(Peers[1], new Promise(One, prepares[1].Ballot, prepares[1].Nonce, Later, new Slot(2), new Slot(1), IsSealed: true), _effects);
        Assert.True(replica.IsLeader);
        Assert.Equal(leads, _effects.SendsNow.Exists(send => send.To == Peers[0] && send.Message is AcceptSync));
    }

    /// <summary>This replica went on without member 1, and died before anybody had followed: now that all are there, nothing need be lost.</summary>
    [Fact]
    public void OnPromise_NobodyElseHasVotedForTheOwnEnd_TakesTheLogOfTheOneThatKnowsMore()
    {
        var stopSign = new EntryBatch(new Slot(2), 1, EntryKind.StopSign, new StopSign(new ConfigurationId(2), StopSigns.Members(1, 2, 3)).ToPayload());
        var replica = new Replica(StopSigns.Members(2)[0], StopSigns.Members(1, 2, 3), new RecoveredState(One, Later, Later, new Slot(1), [Batch(1, 7), stopSign]), Options);
        ImmutableArray<Prepare> prepares = Stand(replica);
        replica.Receive(Peers[0], new Promise(One, prepares[0].Ballot, prepares[0].Nonce, Earlier, new Slot(2), new Slot(2)), _effects);
        replica.Receive(Peers[1], new Promise(One, prepares[1].Ballot, prepares[1].Nonce, Earlier, new Slot(1), new Slot(1)), _effects);

        PullLog pull = Assert.IsType<PullLog>(Assert.Single(_effects.SendsNow, send => send.Message is PullLog).Message);
        replica.Receive(Peers[0], new LogChunk(One, pull.Ballot, pull.Nonce, pull.After, [Batch(2, 8)], new Slot(2)), _effects);

        Assert.True(replica.IsLeader);
        Assert.Equal(Batch(2, 8).Payload.ToArray(), _effects.Writes.OfType<SyncWrite>().Last().Batches[0].Payload.ToArray());
    }

    /// <summary>The same, seen by the one that was left behind: it must not lead with its own entry in the place of the end.</summary>
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void OnPromise_KnowsTheEndToBeSomethingElseItself_DoesNotLead(bool isSealed, bool leads)
    {
        var replica = new Replica(StopSigns.Members(2)[0], StopSigns.Members(1, 2, 3), new RecoveredState(One, Earlier, Earlier, new Slot(2), [Batch(1, 7), Batch(2, 8)]), Options);
        ImmutableArray<Prepare> prepares = Stand(replica);

        replica.Receive(Peers[0], new Promise(One, prepares[0].Ballot, prepares[0].Nonce, Later, new Slot(2), new Slot(1), IsSealed: isSealed), _effects);

        Assert.Equal(leads, replica.IsLeader);
    }

    private void Tick(Replica replica, int count)
    {
        for (int tick = 0; tick < count; tick++)
        {
            replica.Tick(_effects);
        }
    }

    private static EntryBatch Batch(long slot, byte value) => new(new Slot(slot), 1, EntryKind.Commands, new[] { value });

    /// <summary>Makes the replica stand with its own promise synced, and returns what it asks <see cref="Peers"/>.</summary>
    private ImmutableArray<Prepare> Stand(Replica replica, Action<Replica>? beforeSync = null)
    {
        replica.Start(_effects);
        replica.TimeIs(0);
        replica.TimeIs(1000);
        foreach (ReplicaId peer in Peers)
        {
            replica.PeerChanged(peer, isUp: true, isQuorumConnected: true, _effects);
        }

        for (int tick = 0; replica.Promised.Owner != replica.Self.Id; tick++)
        {
            Assert.True(tick < 100, "it does not stand");
            replica.Tick(_effects);
            foreach ((ReplicaId to, PeerMessage message) in _effects.SendsNow.ToArray())
            {
                if (message is Probe probe)
                {
                    replica.Receive(to, new ProbeAnswer(One, probe.Nonce, Earlier, Ballot.None, Slot.None, Ballot.None, false), _effects);
                }
            }
        }

        ImmutableArray<Prepare> prepares = [.. Peers.Select(peer => (Prepare)_effects.SendsAfterSync.Last(send => send.To == peer && send.Message is Prepare).Message)];
        beforeSync?.Invoke(replica);
        replica.Synced(_effects.Writes[^1].Number, _effects);
        _effects.Clear();
        return prepares;
    }
}
