using Dike.Paxos.Tests.Cluster;

namespace Dike.Paxos.Tests;

/// <summary>A busy leader saves its Decide messages, but followers never wait long for the decided slot.</summary>
public sealed class DecidePaceTests
{
    private readonly TestCluster _cluster = new(3, new PaxosOptions());
    private readonly int _leader;
    private readonly int _follower;

    public DecidePaceTests()
    {
        _cluster.Run(60);
        _leader = Enumerable.Range(0, 3).Single(member => _cluster[member].Replica.IsLeader);
        _follower = (_leader + 1) % 3;
        for (int batch = 0; batch < DecidePace.Streak; batch++)
        {
            Assert.Equal(Commit(), KnownToFollower);
        }
    }

    private Slot KnownToFollower => _cluster[_follower].Replica.Decided;

    [Fact]
    public void Commit_InABusyGroup_TakesOneRoundTripAndTheTickTellsTheRest()
    {
        Slot first = Commit();
        List<MessageKind> sent = [];
        _cluster.OnSend = (_, _, message) => sent.Add(message.Kind);

        Slot second = Commit();

        Assert.Equal([MessageKind.Accept, MessageKind.Accept, MessageKind.Accepted, MessageKind.Accepted], sent);
        Assert.Equal((second, first), (_cluster[_leader].Replica.Decided, KnownToFollower));
        Assert.False(_cluster[_leader].Replica.IsQuiet);
        _cluster.Run(1);
        Assert.Equal(second, KnownToFollower);
    }

    [Fact]
    public void Commit_AfterAPause_IsToldAtOnce()
    {
        Commit();
        _cluster.Pass(DecidePace.MaxGapMs + 1);

        Assert.Equal(Commit(), KnownToFollower);
    }

    [Fact]
    public void Commit_AfterShortStalls_StaysBusyUnlessTheyLast()
    {
        Commit();
        Commit();

        _cluster.Pass(DecidePace.MaxGapMs);
        Assert.NotEqual(Commit(), KnownToFollower);
        _cluster.Pass(DecidePace.MaxGapMs);
        Assert.Equal(Commit(), KnownToFollower);
    }

    [Fact]
    public void ReadBounded_InABusyGroup_NeedsNoTick()
    {
        Slot last = Commit();

        _cluster.ReadBounded(_follower, boundMs: 1);
        _cluster.Settle();

        Assert.Equal(last, KnownToFollower);
    }

    [Fact]
    public void ChangeMembers_InABusyGroup_NeedsNoTick()
    {
        Assert.Null(_cluster.ChangeMembers(_leader, _follower, (_follower + 1) % 3));
        _cluster.Settle();

        Assert.Equal(new ConfigurationId(2), _cluster[_follower].Replica.Configuration);
    }

    private Slot Commit()
    {
        Slot slot = _cluster.Propose(_leader, [1]);
        _cluster.Settle();
        return slot;
    }
}
