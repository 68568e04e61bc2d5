using Dike.Paxos.Tests.Cluster;

namespace Dike.Paxos.Tests;

/// <summary>Three members, and one that may join them, whose answers take longer than a question is waited for before it is repeated.</summary>
public sealed class DistanceTests
{
    private const int Founders = 3;
    private const int Newcomer = Founders;
    private const int ChunkBytes = 16;
    private const int MissedChunks = 12;
    private const int MissedBytes = MissedChunks * ChunkBytes;
    private static readonly PaxosOptions Options = new() { MaxChunkBytes = ChunkBytes };

    private readonly TestCluster _cluster = new(Founders + 1, Options, startAll: false, Founders);
    private readonly DistantLinks _links;

    public DistanceTests()
    {
        _links = new DistantLinks(_cluster);
        for (int index = 0; index < Founders; index++)
        {
            _cluster.Start(index);
        }
    }

    /// <summary>Less than an election timeout there and back.</summary>
    public static TheoryData<int> OneWayMs => [50, 100, 150, 200];

    private int Leader => Enumerable.Range(0, Founders).Single(index => _cluster[index] is { IsRunning: true, Replica.IsLeader: true });

    [Theory]
    [MemberData(nameof(OneWayMs))]
    public void Group_IsFounded_ElectsALeaderAndComesToRest(int oneWayMs)
    {
        _links.OneWayMs = oneWayMs;
        _links.Run(10 * Options.ElectionTimeoutTicks);
        int prepares = _links.Prepares;
        Slot slot = _cluster.Propose(Leader, [1]);

        _links.Run(10 * Options.ElectionTimeoutTicks);

        Assert.All(Enumerable.Range(0, Founders), index => Assert.Equal(slot, _cluster[index].Replica.Decided));
        Assert.Equal(prepares, _links.Prepares);
    }

    [Theory]
    [MemberData(nameof(OneWayMs))]
    public void Follower_HasMissedMoreThanAMessageHolds_CatchesUp(int oneWayMs)
    {
        int away = LeaveBehind();
        _links.OneWayMs = oneWayMs;

        _links.Run(TicksOfThePull(oneWayMs));

        Assert.Equal(_cluster[Leader].Replica.Decided, _cluster[away].Replica.Decided);
    }

    /// <summary>A member that has no leader asks the others all the time whom they follow.</summary>
    [Theory]
    [MemberData(nameof(OneWayMs))]
    public void Follower_IsProbedWhileItPulls_CatchesUp(int oneWayMs)
    {
        int away = LeaveBehind();
        int third = Founders - Leader - away;
        _links.OneWayMs = oneWayMs;

        for (int tick = 0; tick < TicksOfThePull(oneWayMs); tick++)
        {
            _cluster.Deliver(third, away, new Probe(ConfigurationId.First, Nonce: 1, _cluster[third].Replica.Promised));
            _links.Run(1);
        }

        Assert.Equal(_cluster[Leader].Replica.Decided, _cluster[away].Replica.Decided);
    }

    /// <summary>Such as behind the entries of other groups, by which heartbeats go. The leader's repeated Prepares show that it leads.</summary>
    [Theory]
    [InlineData(350)]
    [InlineData(600)]
    public void Follower_AnswersTakeLongerThanAnElectionTimeout_CatchesUp(int oneWayMs)
    {
        _cluster.Run(3 * Options.ElectionTimeoutTicks);
        int away = (Leader + 1) % Founders;
        ProposeWhatIsMissed(away);
        _links.OneWayMs = oneWayMs;

        _links.Run((MissedBytes + 10) * 2 * oneWayMs / TestCluster.TickMs);

        Assert.Equal(_cluster[Leader].Replica.Decided, _cluster[away].Replica.Decided);
    }

    /// <summary>A whole chunk takes 0.6 to 1.9 s, and is asked for again after 0.5.</summary>
    [Theory]
    [InlineData(40)]
    [InlineData(55)]
    [InlineData(80)]
    [InlineData(120)]
    public void Follower_LinkIsNarrow_CatchesUpWithLittleSentTwice(int msPerByte)
    {
        int away = LeaveBehind();
        (_links.OneWayMs, _links.MsPerByte) = (TestCluster.TickMs, msPerByte);

        _links.Run(3 * MissedBytes * msPerByte / TestCluster.TickMs);

        Assert.Equal(_cluster[Leader].Replica.Decided, _cluster[away].Replica.Decided);
        Assert.InRange(_links.ChunkBytes, MissedBytes - ChunkBytes, 3 * MissedBytes / 2);
    }

    [Theory]
    [InlineData(40)]
    [InlineData(55)]
    [InlineData(80)]
    public void Candidate_LinkToTheOnlyNewerLogIsNarrow_IsElected(int msPerByte)
    {
        int away = LeaveBehind();
        int third = Founders - Leader - away;
        _cluster.Crash(Leader);
        _cluster.SetMayLead(third, false);
        (_links.OneWayMs, _links.MsPerByte) = (TestCluster.TickMs, msPerByte);

        _links.Run(4 * MissedBytes * msPerByte / TestCluster.TickMs);

        Assert.Equal(away, Leader);
    }

    [Theory]
    [MemberData(nameof(OneWayMs))]
    public void Newcomer_LoadNeverPauses_CountsAsCaughtUp(int oneWayMs)
    {
        _cluster.Run(3 * Options.ElectionTimeoutTicks);
        _cluster.Start(Newcomer);
        _links.OneWayMs = oneWayMs;
        int caughtUp = 0;

        for (int tick = 0; tick < 7 * Options.ElectionTimeoutTicks; tick++)
        {
            _cluster.Propose(Leader, [1]);
            _links.Run(1);
            caughtUp += tick >= 4 * Options.ElectionTimeoutTicks && _cluster[Leader].Replica.IsCaughtUp(_cluster[Newcomer].Id) ? 1 : 0;
        }

        Assert.NotEqual(0, caughtUp);
    }

    /// <summary>A round trip for each part, and some for the promise.</summary>
    private static int TicksOfThePull(int oneWayMs) => (MissedChunks + 5) * 2 * oneWayMs / TestCluster.TickMs;

    /// <returns>The follower that has just come back.</returns>
    private int LeaveBehind()
    {
        _cluster.Run(3 * Options.ElectionTimeoutTicks);
        int away = (Leader + 1) % Founders;
        _cluster.Crash(away);
        ProposeWhatIsMissed(away);
        _cluster.Settle();
        _cluster.Start(away);
        return away;
    }

    private void ProposeWhatIsMissed(int away)
    {
        for (int batch = 0; batch < MissedBytes; batch++)
        {
            _cluster.Propose(Leader, [(byte)batch]);
            _cluster.Link(Leader, away).Clear();
        }
    }
}
