using Dike.Paxos.Tests.Cluster;

namespace Dike.Paxos.Tests;

/// <summary>Three members whose messages all take equally long: more than a question is waited for before it is repeated, less than an election timeout there and back.</summary>
public sealed class DistanceTests
{
    private const int Size = 3;
    private const int Missed = 12;
    private static readonly PaxosOptions Options = new() { MaxChunkBytes = 1 };

    private readonly TestCluster _cluster = new(Size, Options, startAll: false);
    private readonly Dictionary<PeerMessage, long> _sentAt = new(ReferenceEqualityComparer.Instance);
    private int _prepares;

    public DistanceTests()
    {
        _cluster.OnSend = (_, _, message) =>
        {
            _sentAt[message] = _cluster.NowMs;
            _prepares += message is Prepare ? 1 : 0;
        };
        for (int index = 0; index < Size; index++)
        {
            _cluster.Start(index);
        }
    }

    public static TheoryData<int> OneWayMs => [50, 100, 150, 200];

    private int Leader => Enumerable.Range(0, Size).Single(index => _cluster[index] is { IsRunning: true, Replica.IsLeader: true });

    [Theory]
    [MemberData(nameof(OneWayMs))]
    public void Group_IsFounded_ElectsALeaderAndComesToRest(int oneWayMs)
    {
        Run(oneWayMs, ticks: 10 * Options.ElectionTimeoutTicks);
        int prepares = _prepares;
        Slot slot = _cluster.Propose(Leader, [1]);

        Run(oneWayMs, ticks: 10 * Options.ElectionTimeoutTicks);

        Assert.All(Enumerable.Range(0, Size), index => Assert.Equal(slot, _cluster[index].Replica.Decided));
        Assert.Equal(prepares, _prepares);
    }

    [Theory]
    [MemberData(nameof(OneWayMs))]
    public void Follower_HasMissedMoreThanAMessageHolds_CatchesUp(int oneWayMs)
    {
        int away = LeaveBehind();

        Run(oneWayMs, TicksOfThePull(oneWayMs));

        Assert.Equal(_cluster[Leader].Replica.Decided, _cluster[away].Replica.Decided);
    }

    /// <summary>A member that has no leader asks the others all the time whom they follow.</summary>
    [Theory]
    [MemberData(nameof(OneWayMs))]
    public void Follower_IsProbedWhileItPulls_CatchesUp(int oneWayMs)
    {
        int away = LeaveBehind();
        int third = Size - Leader - away;

        for (int tick = 0; tick < TicksOfThePull(oneWayMs); tick++)
        {
            _cluster.Deliver(third, away, new Probe(ConfigurationId.First, Nonce: 1, _cluster[third].Replica.Promised));
            Run(oneWayMs, ticks: 1);
        }

        Assert.Equal(_cluster[Leader].Replica.Decided, _cluster[away].Replica.Decided);
    }

    /// <summary>A round trip for each part, and some for the promise.</summary>
    private static int TicksOfThePull(int oneWayMs) => (Missed + 5) * 2 * oneWayMs / TestCluster.TickMs;

    /// <returns>The follower that has just come back.</returns>
    private int LeaveBehind()
    {
        _cluster.Run(3 * Options.ElectionTimeoutTicks);
        int away = (Leader + 1) % Size;
        _cluster.Crash(away);
        for (int batch = 0; batch < Missed; batch++)
        {
            _cluster.Propose(Leader, [(byte)batch]);
            _cluster.Settle();
        }

        _cluster.Start(away);
        return away;
    }

    private void Run(int oneWayMs, int ticks)
    {
        for (int tick = 0; tick < ticks; tick++)
        {
            for (int from = 0; from < Size; from++)
            {
                for (int to = 0; to < Size; to++)
                {
                    while (_cluster.Link(from, to) is [{ } next, ..] && _sentAt[next] + oneWayMs <= _cluster.NowMs)
                    {
                        _cluster.DeliverNext(from, to);
                    }
                }
            }

            for (int index = 0; index < Size; index++)
            {
                _cluster.Tick(index);
                while (_cluster[index].Unsynced > 0)
                {
                    _cluster.Sync(index, _cluster[index].Unsynced);
                }
            }

            _cluster.Pass(TestCluster.TickMs);
        }
    }
}
