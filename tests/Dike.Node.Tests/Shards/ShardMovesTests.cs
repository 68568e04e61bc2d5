using Dike.Node.Groups;
using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>Groups that have moved to other nodes: whoever is asked knows where they are, and those who have left serve nobody and are not asked.</summary>
public sealed class ShardMovesTests
{
    private static readonly GroupId Ring = new(1);
    private readonly ShardCluster _cluster = new(5);
    private readonly Caller _caller = new(DateTime.UnixEpoch.Ticks, 7);
    private long _sum;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void ChangeMembers_GroupHasMoved_EveryNodeNamesItsLeaderAsOneToAsk(int replicas)
    {
        int[] founders = Found(replicas);
        int[] moved = Move(founders);

        _cluster.Run(ShardCluster.TicksPerSecond);

        AssertRoutes(moved);
    }

    [Fact]
    public void ChangeMembers_LeaderOfAMovedGroupCrashes_EveryNodeNamesTheNextOne()
    {
        int[] moved = Move(Found(3));
        int gone = _cluster.LeaderOf(Ring);

        _cluster.Crash(gone);
        _cluster.RunUntil(() => _cluster.FindLeader(Ring) >= 0, "another leader");
        _cluster.Run(ShardCluster.TicksPerSecond);

        AssertRoutes([.. moved.Where(node => node != gone)]);
    }

    [Theory]
    [InlineData(Consistency.Linearizable)]
    [InlineData(Consistency.Stale)]
    public void Submit_ReplicaThatHasLeft_KnowsNothingOfTheGroup(Consistency consistency)
    {
        int[] founders = Found(3);
        Add();
        int[] moved = Move(founders);
        Add();
        _cluster.Settle();

        foreach (int left in founders.Except(moved))
        {
            Assert.Equal(ReplicaRole.Retired, _cluster.Find(left, Ring)!.Log.Members.Role);
            Assert.Equal(CallStatus.UnknownGroup, _cluster.CallAt(left, Calls.Query(Ledger.Read, consistency: consistency)).Status);
        }
    }

    /// <summary>A leader that leaves ends its lease before the next configuration can decide anything: no read at it misses what was acknowledged meanwhile.</summary>
    [Fact]
    public void Submit_ReadsAtALeaderThatLeaves_NoneMissesWhatWasAcknowledged()
    {
        int[] founders = Found(3);
        Add();
        int old = _cluster.LeaderOf(Ring);
        int[] others = [.. Enumerable.Range(0, 5).Where(node => node != old)];
        _cluster.Order(Ring, (core, _, _) =>
            core.Log.Members.Keeper.Want([.. others[..3].Select(node => new MemberPlace(_cluster.Nodes[node], (ulong)node + 1))]));
        int answered = 0;
        for (int tick = 0; tick < 3 * ShardCluster.TicksPerSecond; tick++)
        {
            int leader = _cluster.FindLeader(Ring);
            if (leader >= 0 && leader != old)
            {
                Add();
            }

            if (_cluster.TryCallAt(old, Calls.Query(Ledger.Read), ticks: 1) is { Status: CallStatus.Done } read)
            {
                answered++;
                Assert.Equal(_sum, Calls.Value(read));
            }
        }

        Assert.InRange(answered, 1, 3 * ShardCluster.TicksPerSecond);
        Assert.InRange(_sum, 10, 1_000);
        Assert.Contains(old, founders);
    }

    /// <summary>Two commands with each tick while the leader's group moves away from it: each gets one answer, also where the old configuration takes nothing more (Z14).</summary>
    [Fact]
    public void Submit_CommandsWhileTheMembersChange_EachIsAnsweredOnceAndNoneIsLost()
    {
        Found(3);
        int old = _cluster.LeaderOf(Ring);
        int[] next = [.. Enumerable.Range(0, 5).Where(node => node != old).Take(3)];
        var answers = new Answers();
        long sent = 0;
        _cluster.Order(
            Ring, (core, _, _) => core.Log.Members.Keeper.Want([.. next.Select(node => new MemberPlace(_cluster.Nodes[node], (ulong)node + 1))]));
        while (_cluster.Find(old, Ring)!.Log.Members.Role == ReplicaRole.Voter && sent < 1_000)
        {
            for (int command = 0; command < 2; command++)
            {
                sent++;
                _cluster.Post(old, new CallReceived(new CallTicket(answers, sent), _caller.Command(Ledger.Add, 1) with { Correlation = sent }));
            }

            _cluster.Run(1);
        }

        _cluster.RunUntil(() => answers.Results.Count >= sent, "an answer to each command");
        Assert.Equal(Enumerable.Range(1, (int)sent).Select(number => (long)number), answers.Results.Select(result => result.Correlation).Order());
        int done = answers.Results.Count(result => result.Status == CallStatus.Done);
        int unknown = answers.Results.Count(result => result.Outcome == Outcome.Unknown);
        Assert.InRange(done, 1, sent - 1);
        Assert.InRange(Calls.Value(_cluster.CallAt(_cluster.LeaderOf(Ring), Calls.Query(Ledger.Read))), done, done + unknown);
    }

    /// <summary>Until the next configuration has decided something, one that leaves may be the only one that holds what a member needs.</summary>
    [Fact]
    public void ChangeMembers_NextConfigurationCannotDecideYet_LeaverKeepsItsLogAndTells()
    {
        int[] founders = Found(3);
        Add();
        int[] moved = [.. Enumerable.Range(0, 5).Where(node => node != founders[0]).Take(3)];
        int newcomer = moved.First(node => !founders.Contains(node));
        bool isHeld = false;
        _cluster.Loses = (from, to) => isHeld && from != founders[0] && to != founders[0];
        _cluster.OnEnvelope = (_, _, envelope) => isHeld |= envelope.Group == Ring && envelope.Message?.Configuration.Value > 1;
        _cluster.Order(
            Ring, (core, _, _) => core.Log.Members.Keeper.Want([.. moved.Select(node => new MemberPlace(_cluster.Nodes[node], (ulong)node + 1))]));

        // From the first word in the next configuration on the next members hear the one that leaves and nobody else.
        _cluster.RunUntil(() => isHeld, "the next configuration");
        _cluster.Run(8);
        RingCore leaver = _cluster.Find(founders[0], Ring)!;
        Assert.NotEqual(ReplicaRole.Retired, leaver.Log.Members.Role);
        Assert.NotNull(leaver.Log.Replica.BatchAt(Slot.First));

        isHeld = false;
        _cluster.OnEnvelope = static (_, _, _) => { };
        _cluster.Loses = static (_, _) => false;
        Add();
        _cluster.RunUntil(() => leaver.Log.Members.Role == ReplicaRole.Retired, "the end of the leaver");
        Assert.Equal(ReplicaRole.Voter, _cluster.Find(newcomer, Ring)!.Log.Members.Role);
    }

    /// <summary>Who has left for good is left alone: not even one that comes back with nothing, and asks everybody, is referred to it.</summary>
    [Fact]
    public void Start_MemberCameBackEmptyAfterOthersHaveLeft_ThoseAreNotAsked()
    {
        int[] founders = Found(3);
        int[] moved = Move(founders);
        Add();
        _cluster.Settle();
        int[] left = [.. founders.Except(moved)];
        int lost = moved.First(node => node != _cluster.LeaderOf(Ring));
        _cluster.Crash(lost);
        _cluster.Wipe(lost, incarnation: 99);
        var asked = new SortedSet<int>();
        _cluster.OnEnvelope = (from, to, envelope) => asked.UnionWith(envelope.Group == Ring && left.Contains(to) ? new[] { to } : []);

        _cluster.Start(lost);
        _cluster.RunUntil(() => _cluster.Find(lost, Ring)?.Log.Members.Role == ReplicaRole.Voter, "the admission of the member that came back");
        Add();

        Assert.Empty(asked);
    }

    private int[] Found(int replicas)
    {
        _cluster.CreateRing("r", 1, replicas);
        return [.. Enumerable.Range(0, 5).Where(node => _cluster.Find(node, Ring) is not null)];
    }

    /// <summary>To as many nodes that did not found it as there are.</summary>
    private int[] Move(int[] founders)
    {
        int[] moved = [.. Enumerable.Range(0, 5).Except(founders).Concat(founders)];
        moved = moved[..founders.Length];
        _cluster.ChangeMembers(Ring, moved);
        return moved;
    }

    private void AssertRoutes(int[] members)
    {
        string leader = _cluster.Nodes[_cluster.LeaderOf(Ring)];
        Assert.Contains(leader, members.Select(node => _cluster.Nodes[node]));
        for (int node = 0; node < 5; node++)
        {
            if (_cluster.Find(node, GroupId.Directory) is not null)
            {
                PartitionRoute route = Assert.Single(Assert.Single(_cluster.RoutesOf(node).Rings).Partitions);
                Assert.Equal(leader, route.Leader);
                Assert.Contains(leader, route.Members);
            }
        }
    }

    private void Add()
    {
        _sum++;
        Call command = _caller.Command(Ledger.Add, 1);
        CallResult result = _cluster.CallAt(_cluster.LeaderOf(Ring), command);
        for (int attempt = 0; attempt < 20 && result.Status is CallStatus.LeadershipLost or CallStatus.NotLeader or CallStatus.NoQuorum or CallStatus.UnknownGroup; attempt++)
        {
            _cluster.Run(ShardCluster.TicksPerSecond / 4);
            result = _cluster.CallAt(_cluster.LeaderOf(Ring), command);
        }

        Assert.Equal((CallStatus.Done, _sum), (result.Status, Calls.Value(result)));
    }

    private sealed class Answers : IAnswerSink
    {
        public List<CallResult> Results { get; } = [];

        public void Answer(Frame answer) => Results.Add((CallResult)answer);
    }
}
