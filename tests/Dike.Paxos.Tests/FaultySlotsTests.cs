using System.Collections.Immutable;

namespace Dike.Paxos.Tests;

/// <summary>A replica whose disk has lost the payload of entries: what it still answers for, what it does not, and how it gets them back.</summary>
public sealed class FaultySlotsTests
{
    private static readonly ConfigurationId One = ConfigurationId.First;
    private static readonly ReplicaId[] Peers = [new(1), new(3)];
    private static readonly Ballot Earlier = new(4, 1, Peers[0]);
    private static readonly PaxosOptions Options = new();
    private readonly Effects _effects = new();

    [Fact]
    public void Start_DecidedSlotIsFaulty_HandsOutNothingPastIt()
    {
        Replica replica = Start(Recovered(decided: 4, lost: 3, last: 5));

        Assert.Equal([Batch(1), Batch(2)], _effects.Decided);
        Assert.Equal((2, 5), (replica.Decided.Value, replica.Last.Value));
        Assert.Null(replica.BatchAt(new Slot(3)));
    }

    [Fact]
    public void Repair_TheLostEntry_IsWrittenAndWhatFollowsIsHandedOut()
    {
        Replica replica = Start(Recovered(decided: 4, lost: 3, last: 5));
        replica.Tick(_effects);
        Assert.Equal(Peers, _effects.SendsNow.Where(send => send.Message is AskRepair { First.Value: 3 }).Select(send => send.To));
        _effects.Clear();

        replica.Receive(Peers[1], new Repair(One, Batch(3)), _effects);

        Assert.Equal(new RepairWrite(1, One, Batch(3)), Assert.Single(_effects.Writes));
        Assert.Equal([Batch(3), Batch(4)], _effects.Decided);
        replica.Receive(Peers[0], new Repair(One, Batch(3)), _effects);
        Assert.Single(_effects.Writes);
        Assert.Equal(0, replica.InvalidMessages);
    }

    [Fact]
    public void Repair_AnotherEntryOfThatSlot_ChangesNothing()
    {
        Replica replica = Start(Recovered(decided: 4, lost: 3, last: 5));
        _effects.Clear();

        replica.Receive(Peers[0], new Repair(One, Batch(3) with { Payload = new byte[] { 99, 3 } }), _effects);
        replica.Receive(Peers[0], new Repair(One, Batch(3) with { Count = 2 }), _effects);

        Assert.Empty(_effects.Writes);
        Assert.Equal(2, replica.Decided.Value);
    }

    /// <summary>Decided or not, it is the same; but what is only similar is not given, nor what is lost here too.</summary>
    [Fact]
    public void AskRepair_OfOneThatHoldsTheBatch_IsAnswered()
    {
        Replica replica = Start(Recovered(decided: 1, lost: 3, last: 5));
        _effects.Clear();

        replica.Receive(Peers[0], Ask(Batch(5)), _effects);
        replica.Receive(Peers[0], Ask(Batch(5)) with { Checksum = 7 }, _effects);
        replica.Receive(Peers[0], Ask(Batch(3)), _effects);
        replica.Receive(Peers[0], Ask(Batch(6)), _effects);

        Assert.Equal(new Repair(One, Batch(5)), Assert.Single(_effects.SendsNow).Message);
    }

    [Fact]
    public void AskRepair_OfASlotThatIsCut_OffersTheSnapshotAndThatRepairs()
    {
        var snapshot = new SnapshotInfo(new Slot(3), One, StopSigns.Members(1, 2, 3), 10, 3);
        Replica donor = Start(new RecoveredState(One, Earlier, Earlier, new Slot(3), []) { Snapshot = snapshot });
        _effects.Clear();
        donor.Receive(Peers[0], Ask(Batch(2)), _effects);
        PeerMessage offer = Assert.Single(_effects.SendsNow).Message;

        Replica replica = Start(Recovered(decided: 4, lost: 2, last: 5));
        replica.Receive(Peers[1], offer, _effects);
        Assert.Equal(new SnapshotWanted(Peers[1], snapshot), Assert.Single(_effects.SnapshotsWanted));
        _effects.Clear();

        Assert.True(replica.SnapshotInstalled(snapshot, _effects));
        Assert.Equal([Batch(4)], _effects.Decided);
        Assert.Equal((4, 5), (replica.Decided.Value, replica.Last.Value));
    }

    /// <summary>Its promise says what it has voted for, and what it cannot read of that. It does not vote again for what it cannot read, however late a message asks it to.</summary>
    [Theory]
    [InlineData(5, false)]
    [InlineData(3, false)]
    [InlineData(2, true)]
    public void AcceptSync_KeepsTheFaultySlot_IsNoVote(long keep, bool votes)
    {
        Ballot next = Earlier with { Number = 5 };
        Replica replica = Start(Recovered(decided: 2, lost: 3, last: 5));
        replica.Receive(Peers[0], new Prepare(One, next, 7), _effects);
        var promise = (Promise)_effects.SendsAfterSync.Last(send => send.Message is Promise).Message;
        Assert.Equal((Earlier, 5L, 2L, 3L), (promise.AcceptedBallot, promise.Last.Value, promise.Decided.Value, promise.Faulty.Value));
        _effects.Clear();

        var end = new Slot(keep);
        replica.Receive(Peers[0], new AcceptSync(One, next, 7, 8, end, end, [Batch(keep + 1)], new Slot(2)), _effects);

        Assert.Equal(votes, _effects.SendsAfterSync.Exists(send => send.Message is Accepted));
        Assert.Equal(votes ? 3 : 5, replica.Last.Value);
    }

    /// <summary>A leader asks it again and again, and synchronises it once it is whole.</summary>
    [Fact]
    public void Promise_WithAFaultySlotThatStays_GetsNoAcceptSync()
    {
        Replica replica = Start(Recovered(decided: 2, lost: 0, last: 5));
        Dictionary<ReplicaId, Prepare> prepares = Stand(replica);

        Promise(replica, prepares[Peers[0]], Earlier, last: 5, faulty: 4);
        Assert.True(replica.IsLeader);
        Assert.DoesNotContain(_effects.SendsNow, send => send.Message is AcceptSync);
        _effects.Clear();
        Tick(replica, Options.ResendTicks);

        Prepare again = Assert.Single(_effects.SendsNow.Where(send => send.To == Peers[0]).Select(send => send.Message).OfType<Prepare>());
        Promise(replica, again, Earlier, last: 5, faulty: 0);
        Assert.Contains(_effects.SendsNow, send => send.Message is AcceptSync { Keep.Value: 5 });
    }

    [Fact]
    public void Tick_FaultySlot_NeverStands()
    {
        Replica replica = Start(Recovered(decided: 2, lost: 3, last: 5));

        Tick(replica, 10 * Options.ElectionTimeoutTicks);

        Assert.DoesNotContain(_effects.SendsNow, send => send.Message is Probe);
        Assert.Equal(Earlier, replica.Promised);
        Assert.False(replica.IsQuiet);
    }

    /// <summary>
    /// Somebody tells what was decided at the faulty slot. It is what this replica had there, so its log is the one that was decided, and what follows is a vote that may have been counted.
    /// </summary>
    [Fact]
    public void Learn_TheFaultySlotHeldTheSame_KeepsWhatFollows()
    {
        var outbox = new Outbox();
        outbox.Begin(_effects);
        var acceptor = new Acceptor(Recovered(decided: 2, lost: 3, last: 5), outbox);
        acceptor.EmitRecovered();

        acceptor.Learn([Batch(3)]);

        Assert.Equal((3, 5), (acceptor.Decided.Value, acceptor.Log.Last.Value));
        Assert.True(acceptor.Log.IsWhole);
    }

    /// <summary>
    /// The newest log lacks an entry, and nobody gives it back. In a group of three it may have been decided with the member that is not there; two that do not reach it prove that it was not.
    /// </summary>
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 4)]
    public void Candidate_NobodyHoldsTheFaultySlot_LeadsOnlyIfNobodyCanHaveDecidedIt(bool isThirdThere, long adopted)
    {
        Replica replica = Start(Recovered(decided: 2, lost: 0, last: 4));
        Dictionary<ReplicaId, Prepare> prepares = Stand(replica);
        Promise(replica, prepares[Peers[0]], Earlier, last: 6, faulty: 5);
        if (isThirdThere)
        {
            replica.Receive(Peers[1], new Promise(One, replica.Promised, prepares[Peers[1]].Nonce, Ballot.None, new Slot(2), new Slot(2)), _effects);
        }

        Assert.False(replica.IsLeader);
        Tick(replica, 2 * Options.ElectionTimeoutTicks);

        Assert.Equal(isThirdThere, replica.IsLeader);
        Assert.True(!isThirdThere || replica.Last.Value == adopted + 1, $"leads with a log through {replica.Last}");
    }

    /// <summary>Both promise again whenever they are asked. Taken up in turn they would keep this replica a candidate for ever; but one that has its entry back is as good as any other.</summary>
    [Theory]
    [InlineData(5, false)]
    [InlineData(0, true)]
    public void Candidate_BothOthersLackAnEntry_GivesUpUnlessOneGetsItBack(long faultyLater, bool leads)
    {
        Replica replica = Start(Recovered(decided: 2, lost: 0, last: 4));
        Stand(replica);
        for (int tick = 0; tick < 8 * Options.ElectionTimeoutTicks; tick++)
        {
            foreach ((ReplicaId to, PeerMessage message) in TakeSent())
            {
                Answer(replica, to, message, faulty: to == Peers[0] && tick > 3 * Options.ElectionTimeoutTicks ? faultyLater : 5);
            }

            replica.Tick(_effects);
        }

        TakeSent();
        Tick(replica, 2 * Options.ResendTicks);
        Assert.Equal(leads, replica.IsLeader);
        Assert.True(leads || !TakeSent().Any(send => send.Message is Prepare), "it still stands");
    }

    /// <summary>
    /// Of five members two have newer logs than the others and neither can be got whole, while a third reaches as far, so that nothing may be dropped. A promise that comes again must not make the
    /// candidate begin anew with its log.
    /// </summary>
    [Fact]
    public void Candidate_TwoLogsCannotBeRead_LeadsWithTheRest()
    {
        Replica replica = Start(Recovered(decided: 2, lost: 0, last: 4), members: 5);
        Dictionary<ReplicaId, Prepare> prepares = Stand(replica);
        Promise(replica, prepares[new ReplicaId(1)], Earlier with { Priority = 9 }, last: 6, faulty: 5, from: 1);
        Promise(replica, prepares[new ReplicaId(3)], Earlier with { Priority = 8 }, last: 6, faulty: 5, from: 3);
        Promise(replica, prepares[new ReplicaId(4)], Earlier with { Number = 1 }, last: 6, faulty: 0, from: 4);
        Promise(replica, prepares[new ReplicaId(5)], Earlier, last: 4, faulty: 0, from: 5);

        Tick(replica, 2 * Options.ElectionTimeoutTicks);
        Promise(replica, prepares[new ReplicaId(1)], Earlier with { Priority = 9 }, last: 6, faulty: 5, from: 1);
        Assert.False(replica.IsLeader);
        Tick(replica, 2 * Options.ElectionTimeoutTicks);

        Assert.True(replica.IsLeader);
    }

    [Fact]
    public void Checkpoint_FaultySlot_LeavesTheEntriesWhereTheyAre()
    {
        Replica replica = Start(Recovered(decided: 2, lost: 3, last: 5));

        CheckpointWrite checkpoint = replica.Checkpoint(long.MaxValue);

        Assert.Empty(checkpoint.State.Log);
        Assert.False(checkpoint.IsWhole);
    }

    private static EntryBatch Batch(long slot) => new(new Slot(slot), 1, EntryKind.Commands, new byte[] { (byte)slot, 1 });

    private static EntryBatch Lost(EntryBatch batch) => batch with { Payload = default, Lost = LostPayload.Of(batch.Payload.Span) };

    private static AskRepair Ask(EntryBatch batch) => new(One, batch.First, batch.Count, batch.Payload.Length, LostPayload.Of(batch.Payload.Span).Checksum);

    private static RecoveredState Recovered(long decided, long lost, long last) =>
        new(One, Earlier, Earlier, new Slot(decided), [.. Enumerable.Range(1, (int)last).Select(slot => slot == lost ? Lost(Batch(slot)) : Batch(slot))]);

    private Replica Start(RecoveredState recovered, int members = 3)
    {
        ImmutableArray<Member> all = StopSigns.Members([.. Enumerable.Range(1, members).Select(id => (uint)id)]);
        var replica = new Replica(all[1], all, recovered, Options with { LeaseMs = 0 });
        replica.Start(_effects);
        foreach (Member peer in all.Where(member => member != all[1]))
        {
            replica.PeerChanged(peer.Id, isUp: true, isQuorumConnected: true, _effects);
        }

        return replica;
    }

    private void Tick(Replica replica, int count)
    {
        for (int tick = 0; tick < count; tick++)
        {
            replica.Tick(_effects);
        }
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

        replica.Synced(_effects.Writes[^1].Number, _effects);
        return _effects.SendsAfterSync.Where(send => send.Message is Prepare).ToDictionary(send => send.To, send => (Prepare)send.Message);
    }

    private (ReplicaId To, PeerMessage Message)[] TakeSent()
    {
        (ReplicaId, PeerMessage)[] sent = [.. _effects.SendsAfterSync.Select(send => (send.To, send.Message)), .. _effects.SendsNow.Select(send => (send.To, send.Message))];
        _effects.Clear();
        return sent;
    }

    /// <summary>Answers a candidate as a member whose log has two entries more, and lacks one of them or none.</summary>
    private void Answer(Replica replica, ReplicaId peer, PeerMessage message, long faulty)
    {
        if (message is Prepare prepare)
        {
            replica.Receive(peer, new Promise(One, prepare.Ballot, prepare.Nonce, Earlier, new Slot(6), new Slot(2), Faulty: new Slot(faulty)), _effects);
        }
        else if (message is PullLog pull && faulty == 0)
        {
            replica.Receive(peer, new LogChunk(One, pull.Ballot, pull.Nonce, new Slot(4), [Batch(5), Batch(6)], new Slot(6)), _effects);
        }
    }

    private void Promise(Replica replica, Prepare prepare, Ballot accepted, long last, long faulty, uint from = 1) =>
        replica.Receive(new ReplicaId(from), new Promise(One, prepare.Ballot, prepare.Nonce, accepted, new Slot(last), new Slot(2), Faulty: new Slot(faulty)), _effects);
}
