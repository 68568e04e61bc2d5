using System.Collections.Immutable;

namespace Dike.Paxos.Tests;

/// <summary>A newcomer, replica 7 on node n7, learns that it was admitted.</summary>
public sealed class PlaceTests
{
    private static readonly ConfigurationId One = ConfigurationId.First;
    private static readonly ConfigurationId Two = new(2);
    private static readonly Member Self = new(new ReplicaId(7), 1, "n7", 70);
    private static readonly ReplicaId Leader = new(1);
    private readonly Effects _effects = new();

    /// <summary>
    /// The leader that admits it calls it 9, another one has invited it as 7 since then, or a crash has taken 9 back. If it did not know itself by the name in the stop-sign, the
    /// group would have a member that never votes, and that nobody invites, because it is named.
    /// </summary>
    [Fact]
    public void Settle_StopSignNamesItByAnotherId_VotesUnderThatId()
    {
        Replica replica = Newcomer(RecoveredState.Empty);
        LearnOfAdmission(replica, new Member(new ReplicaId(9), 1, "n7", 70));

        Assert.Equal((new ReplicaId(9), ReplicaRole.Voter, Two), (replica.Self.Id, replica.Role, replica.Configuration));

        Replica again = Newcomer(LogReplay.Replay(RecoveredState.Empty, _effects.Writes));

        Assert.Equal((new ReplicaId(9), ReplicaRole.Voter, Two), (again.Self.Id, again.Role, again.Configuration));
    }

    /// <summary>The same node with another data directory is another member: this one has not promised what that one did.</summary>
    [Theory]
    [InlineData("n7", 71)]
    [InlineData("n8", 70)]
    public void Settle_StopSignNamesAnotherDirectory_DoesNotVote(string node, ulong incarnation)
    {
        Replica replica = Newcomer(RecoveredState.Empty);

        LearnOfAdmission(replica, new Member(new ReplicaId(9), 1, node, incarnation));

        Assert.Equal((Self.Id, Two), (replica.Self.Id, replica.Configuration));
        Assert.NotEqual(ReplicaRole.Voter, replica.Role);
    }

    [Theory]
    [InlineData(9, 9, 1)]
    [InlineData(7, 7, 0)]
    [InlineData(2, 7, 0)]
    public void Admit_UnderAnId_TakesItUnlessItIsAMembersAndKeepsItThroughARestart(uint offered, uint taken, int writes)
    {
        Replica replica = Newcomer(RecoveredState.Empty);
        int before = _effects.Writes.Count;

        replica.Admit(new ReplicaId(offered), _effects);

        Assert.Equal((new ReplicaId(taken), writes), (replica.Self.Id, _effects.Writes.Count - before));
        Replica again = Newcomer(LogReplay.Replay(RecoveredState.Empty, _effects.Writes));
        Assert.Equal(new ReplicaId(taken), again.Self.Id);
        Assert.NotEqual(ReplicaRole.Voter, again.Role);
    }

    /// <summary>An invitation may arrive late. Under another id the votes of this replica would count twice.</summary>
    [Fact]
    public void Admit_OfOneThatVotes_ChangesNothing()
    {
        Replica replica = Newcomer(RecoveredState.Empty);
        LearnOfAdmission(replica, Self);
        _effects.Clear();

        replica.Admit(new ReplicaId(9), _effects);

        Assert.Equal((Self.Id, ReplicaRole.Voter), (replica.Self.Id, replica.Role));
        Assert.Empty(_effects.Writes);
    }

    [Fact]
    public void New_NoMemberWithALogThatHasAPromise_IsRefused() =>
        Assert.Throws<ArgumentException>("recovered", () => Newcomer(RecoveredState.Empty with { Promised = new Ballot(1, 1, Leader) }));

    /// <summary>Whoever asks from the end of its log on may be admitted for it: a crash must not be able to take it away any more.</summary>
    [Fact]
    public void OnTick_LearnedButNotSynced_AsksForMoreOnlyAfterTheSync()
    {
        Replica replica = Newcomer(RecoveredState.Empty);
        replica.Synced(_effects.Writes[^1].Number, _effects);
        replica.Tick(_effects);
        Assert.Contains(_effects.SendsNow, send => send.Message is Learn { After.Value: 0 });
        _effects.Clear();

        replica.Receive(Leader, new LearnChunk(One, Slot.None, [new EntryBatch(new Slot(1), 1, EntryKind.Commands, new byte[1])], new Slot(1), Leader), _effects);

        Assert.DoesNotContain(_effects.SendsNow, send => send.Message is Learn);
        SendAfterSync next = Assert.Single(_effects.SendsAfterSync, send => send.Message is Learn { After.Value: 1 });
        Assert.Equal(_effects.Writes[^1].Number, next.After);

        for (int tick = 0; tick < 20; tick++)
        {
            replica.Tick(_effects);
        }

        Assert.Single(_effects.SendsAfterSync, send => send.Message is Learn);
    }

    private Replica Newcomer(RecoveredState recovered)
    {
        var replica = new Replica(Self, StopSigns.Members(1, 2, 3), recovered, new PaxosOptions());
        replica.Start(_effects);
        replica.PeerChanged(Leader, isUp: true, isQuorumConnected: true, _effects);
        return replica;
    }

    private void LearnOfAdmission(Replica replica, Member admitted)
    {
        ImmutableArray<Member> members = [.. StopSigns.Members(1, 2, 3), admitted];
        var stopSign = new EntryBatch(new Slot(1), 1, EntryKind.StopSign, new StopSign(Two, members).ToPayload());
        replica.Receive(Leader, new LearnChunk(One, Slot.None, [stopSign], new Slot(1), Leader), _effects);
    }
}
