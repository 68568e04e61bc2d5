using System.Collections.Immutable;
using Dike.Node.Groups;
using Dike.Node.Groups.Messages;
using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>Leadership handed over, members changed and directories lost, on whole shards in memory: the group goes on, and nothing acknowledged is forgotten.</summary>
public sealed class ShardMembersTests
{
    private static readonly GroupId Ring = new(1);
    private readonly Caller _caller = new(DateTime.UnixEpoch.Ticks, 7);
    private long _sum;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Transfer_ToANode_ItLeads(int node)
    {
        ShardCluster cluster = Make(3, replicas: 3);
        string? obstacle = "not asked";

        cluster.Order(Ring, (core, moment, outputs) =>
            obstacle = core.Log.Leadership.LeaderNode == cluster.Nodes[node] ? null : core.Transfer(cluster.Nodes[node], moment, outputs));
        cluster.Run(2);

        Assert.Null(obstacle);
        Assert.Equal(node, cluster.FindLeader(Ring));
        Add(cluster);
    }

    [Fact]
    public void Transfer_ToANodeWithoutAReplica_RefusedByName()
    {
        ShardCluster cluster = Make(3, replicas: 1);
        string? obstacle = null;

        cluster.Order(Ring, (core, moment, outputs) => obstacle = core.Transfer("node-9", moment, outputs));
        cluster.Run(1);

        Assert.Contains("'node-9'", obstacle, StringComparison.Ordinal);
    }

    [Fact]
    public void HandOverAsked_NodeLeads_OthersLeadBeforeItIsDone()
    {
        ShardCluster cluster = Make(3, replicas: 3, partitions: 5);
        GroupId[] all = [.. Enumerable.Range(0, 6).Select(number => new GroupId(number))];
        int stopping = cluster.LeaderOf(Ring);
        bool isDone = false;

        cluster.Post(stopping, new HandOverAsked(() => isDone = true));
        // Less than the election timeout of ten ticks: nobody had to find out by silence.
        for (int tick = 0; tick < 5 && !isDone; tick++)
        {
            cluster.Run(1);
        }

        Assert.True(isDone, "the hand-over is not done");
        Assert.All(all, group => Assert.False(cluster.Find(stopping, group)!.IsLeader));
        cluster.Run(2);
        Assert.All(all, group => Assert.True(cluster.FindLeader(group) >= 0, $"group {group.Value} has no leader"));

        cluster.Crash(stopping);
        Add(cluster);
    }

    [Fact]
    public void HandOverAsked_NobodyToHandOverTo_DoneAtOnce()
    {
        ShardCluster cluster = Make(1, replicas: 1);
        bool isDone = false;

        cluster.Post(0, new HandOverAsked(() => isDone = true));
        cluster.Run(1);

        Assert.True(isDone);
    }

    [Fact]
    public void Want_OneToThreeToFiveToThreeToOne_EachTimeServedByTheNewMembersAlone()
    {
        ShardCluster cluster = Make(5, replicas: 1);
        int first = cluster.LeaderOf(Ring);
        int[] order = [first, .. Enumerable.Range(0, 5).Except([first])];
        Add(cluster);
        uint configuration = 1;

        foreach (int[] wanted in new int[][] { [.. order.Take(3)], order, [.. order.Skip(2)], [order[4]] })
        {
            cluster.ChangeMembers(Ring, wanted);

            Assert.Equal(++configuration, cluster.Find(cluster.LeaderOf(Ring), Ring)!.Log.Members.Configuration.Value);
            Add(cluster);
            Assert.Contains(cluster.LeaderOf(Ring), wanted);
            foreach (int node in Enumerable.Range(0, 5))
            {
                Assert.Equal(wanted.Contains(node), cluster.Find(node, Ring)?.Log.Members.Role == ReplicaRole.Voter);
            }
        }

        // All who left are gone: the last member needs none of them.
        Array.ForEach(order[..4], cluster.Crash);
        Add(cluster);
    }

    [Fact]
    public void Want_AllOthers_NoneOfTheOldIsNeeded()
    {
        ShardCluster cluster = Make(5, replicas: 3);
        int[] old = [.. Enumerable.Range(0, 5).Where(node => cluster.Find(node, Ring) is not null)];
        Assert.Equal(3, old.Length);
        Add(cluster);

        int[] next = [.. Enumerable.Range(0, 5).Except(old), old[0]];
        cluster.ChangeMembers(Ring, next);
        Add(cluster);

        cluster.Crash(old[1]);
        cluster.Crash(old[2]);
        Add(cluster);
    }

    [Fact]
    public void Want_MemberRestartsAfterTheChange_VotesByWhatItsLogSays()
    {
        ShardCluster cluster = Make(3, replicas: 1);
        cluster.ChangeMembers(Ring, [0, 1, 2]);
        Add(cluster);

        for (int node = 0; node < 3; node++)
        {
            cluster.Crash(node);
        }

        for (int node = 0; node < 3; node++)
        {
            cluster.Start(node);
        }

        Add(cluster);
        Assert.All([0, 1, 2], node => Assert.Equal(ReplicaRole.Voter, cluster.Find(node, Ring)!.Log.Members.Role));
    }

    /// <summary>
    /// While it was away the others left and came back one after the other, under new ids: nobody answers to the ids that it knows. Whoever answers at their nodes tells it.
    /// </summary>
    [Fact]
    public void Start_AllOthersHaveNewIds_LearnsThatItHasLeft()
    {
        ShardCluster cluster = Make(3, replicas: 3);
        Add(cluster);
        cluster.Crash(1);
        foreach (int[] wanted in new int[][] { [0, 2], [0], [0, 2], [2], [2, 0] })
        {
            cluster.ChangeMembers(Ring, wanted);
            Add(cluster);
        }

        cluster.Start(1);
        cluster.RunUntil(() => cluster.Find(1, Ring)!.Log.Members.Role == ReplicaRole.Retired, "the news that node 1 has left");

        cluster.Settle();
        cluster.ChangeMembers(Ring, [0, 1, 2]);
        cluster.Crash(0);
        Add(cluster);
    }

    /// <summary>
    /// While it was away the group has moved, and both its former peers have lost their directories: nobody answers to the ids that it knows, and nobody wants it. What the
    /// nodes report with their heartbeats tells it.
    /// </summary>
    [Fact]
    public void Start_AllFormerPeersAreWiped_LearnsThatItHasLeft()
    {
        var cluster = new ShardCluster(5);
        cluster.CreateRing("r", partitions: 1, replicas: 3);
        int[] founders = [.. Enumerable.Range(0, 5).Where(node => cluster.Find(node, Ring) is not null)];
        int[] others = [.. Enumerable.Range(0, 5).Except(founders)];
        Add(cluster);
        cluster.Crash(founders[2]);
        cluster.ChangeMembers(Ring, [founders[0], founders[1], others[0]]);
        cluster.ChangeMembers(Ring, others);
        foreach (int node in founders[..2])
        {
            cluster.Crash(node);
            cluster.Wipe(node, incarnation: 90 + (ulong)node);
            cluster.Start(node);
            cluster.RunUntil(() => IsVoter(cluster, node, GroupId.Directory), "the admission to the directory's group");
        }

        cluster.Settle();
        cluster.Start(founders[2]);
        cluster.RunUntil(
            () => cluster.Find(founders[2], Ring)!.Log.Members.Role == ReplicaRole.Retired, $"the news that node {founders[2]} has left");

        cluster.Settle();
        Add(cluster);
    }

    [Fact]
    public void Start_WipedNode_AdmittedUnderANewIdToAllItsGroupsAndVotes()
    {
        ShardCluster cluster = Make(3, replicas: 3);
        Add(cluster);
        cluster.Crash(2);
        cluster.Wipe(2, incarnation: 99);
        Add(cluster);

        cluster.Start(2);
        Assert.Null(cluster.Find(2, GroupId.Directory));
        cluster.RunUntil(() => IsVoter(cluster, 2, GroupId.Directory) && IsVoter(cluster, 2, Ring), "the admission to both groups");

        foreach (GroupId group in new[] { GroupId.Directory, Ring })
        {
            Member here = cluster.Find(2, group)!.Log.Members.Here;
            Assert.Equal(99UL, here.Incarnation);
            Assert.True(here.Id.Value > 3, $"replica {here.Id}");
            Assert.DoesNotContain(new ReplicaId(3), cluster.Find(cluster.LeaderOf(group), group)!.Log.Members.Current.Select(member => member.Id));
        }

        // Every node hears from the directory's log who is named now, the newcomer itself among them.
        cluster.Settle();
        Assert.Equal([0, 1, 2], cluster.Decided
            .Where(told => told.Configuration == new ConfigurationId(2) && told.Members.Any(member => member.Node == "node-2" && member.Incarnation == 99))
            .Select(told => told.Node).Distinct().Order());
        Assert.DoesNotContain(cluster.Decided, told => told.Configuration == ConfigurationId.First && told.Members.Any(member => member.Incarnation == 99));

        cluster.Crash(1);
        Add(cluster);
        cluster.CreateRing("another", 1);
    }

    /// <summary>Whoever invited the newcomer is gone before it proposed the change. Nobody told the next leader to go on: it sees that the member's node has another directory, and does the rest (Z18).</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Start_WipedNodeAndTheLeaderThatInvitedItCrashes_TheNextOneAdmitsIt(int number)
    {
        var group = new GroupId(number);
        ShardCluster cluster = Make(5, replicas: 5);
        Add(cluster);
        int inviter = -1;
        cluster.OnEnvelope = (from, to, envelope) => inviter = inviter < 0 && to == 4 && envelope.Group == group && envelope.Own is Invite ? from : inviter;
        cluster.Loses = (from, _) => from == 4 && inviter >= 0;
        cluster.Crash(4);
        cluster.Wipe(4, incarnation: 99);
        cluster.Start(4);
        cluster.RunUntil(() => inviter >= 0, "the invitation");

        cluster.Crash(inviter);
        cluster.Loses = static (_, _) => false;
        Assert.All(Enumerable.Range(0, 4).Where(node => node != inviter), node =>
            Assert.Equal(ConfigurationId.First, cluster.Find(node, group)!.Log.Members.Configuration));
        cluster.RunUntil(() => IsVoter(cluster, 4, group), "the admission by the next leader");

        Assert.DoesNotContain(cluster.Find(cluster.LeaderOf(group), group)!.Log.Members.Current, member => member.Id == new ReplicaId(5));
        Add(cluster);
    }

    /// <summary>Of two that lost their directories one is gone again as soon as it is invited: the other must not wait for it, because the group could then spare no third.</summary>
    [Fact]
    public void Start_TwoWipedNodesAndOneIsGoneAgain_TheOtherIsAdmitted()
    {
        ShardCluster cluster = Make(5, replicas: 5);
        Add(cluster);
        bool isInvited = false;
        cluster.OnEnvelope = (_, to, envelope) => isInvited |= to == 4 && envelope.Group == Ring && envelope.Own is Invite;
        cluster.Loses = (from, _) => from == 4 && isInvited;
        foreach (int node in new[] { 3, 4 })
        {
            cluster.Crash(node);
            cluster.Wipe(node, incarnation: 90 + (ulong)node);
        }

        cluster.Start(4);
        cluster.RunUntil(() => isInvited, "the invitation");
        cluster.Crash(4);
        cluster.Start(3);
        cluster.RunUntil(() => IsVoter(cluster, 3, Ring), "the admission of the one that is there");

        cluster.Crash(0);
        Add(cluster);
    }

    [Fact]
    public void Start_WipedNodeRestarts_ItsLogSaysWhatItIs()
    {
        ShardCluster cluster = Make(3, replicas: 3);
        cluster.Crash(2);
        cluster.Wipe(2, incarnation: 99);
        cluster.Start(2);
        cluster.RunUntil(() => IsVoter(cluster, 2, GroupId.Directory) && IsVoter(cluster, 2, Ring), "the admission to both groups");
        ReplicaId admitted = cluster.Find(2, Ring)!.Log.Members.Here.Id;

        cluster.Crash(2);
        cluster.Crash(1);
        cluster.Start(2);

        Add(cluster);
        Assert.Equal(admitted, cluster.Find(2, Ring)!.Log.Members.Here.Id);
    }

    /// <summary>Before anybody admits it, a node that lost its directory is worth nothing: with it alone, no quorum may come about.</summary>
    [Fact]
    public void Start_MajorityWiped_NobodyLeadsOrAnswers()
    {
        ShardCluster cluster = Make(3, replicas: 3);
        Add(cluster);
        foreach (int node in new[] { 0, 1, 2 })
        {
            cluster.Crash(node);
        }

        cluster.Wipe(1, incarnation: 98);
        cluster.Wipe(2, incarnation: 99);
        foreach (int node in new[] { 0, 1, 2 })
        {
            cluster.Start(node);
        }

        cluster.Run(10 * ShardCluster.TicksPerSecond);

        Assert.Equal(-1, cluster.FindLeader(GroupId.Directory));
        Assert.Equal(-1, cluster.FindLeader(Ring));
        Assert.Equal(CallStatus.NoQuorum, cluster.CallAt(0, Calls.Query(Ledger.Read)).Status);
    }

    /// <summary>The lost directory turns up again, after its place was given to its successor: its votes would be those of two at once.</summary>
    [Fact]
    public void Start_OldIncarnationAfterItsSuccessorWasAdmitted_NeverVotes()
    {
        ShardCluster cluster = Make(3, replicas: 3);
        Add(cluster);
        cluster.Crash(2);
        NodeDisk lost = cluster.Wipe(2, incarnation: 99);
        cluster.Start(2);
        cluster.RunUntil(() => IsVoter(cluster, 2, GroupId.Directory) && IsVoter(cluster, 2, Ring), "the admission to both groups");
        Array.ForEach([0, 1, 2], cluster.Crash);

        cluster.Put(2, lost);
        cluster.Start(0);
        cluster.Start(2);
        cluster.Run(10 * ShardCluster.TicksPerSecond);

        Assert.Equal(-1, cluster.FindLeader(GroupId.Directory));
        Assert.Equal(-1, cluster.FindLeader(Ring));
        Assert.False(IsVoter(cluster, 2, Ring), "the old incarnation believes that it votes");
    }

    private ShardCluster Make(int nodes, int replicas, int partitions = 1)
    {
        var cluster = new ShardCluster(nodes);
        cluster.CreateRing("r", partitions, replicas);
        return cluster;
    }

    private static bool IsVoter(ShardCluster cluster, int node, GroupId group) => cluster.Find(node, group)?.Log.Members.Role == ReplicaRole.Voter;

    /// <summary>One more, at the leader; its answer tells that nothing was lost. Sent again as a client does, because who leads may change.</summary>
    private void Add(ShardCluster cluster)
    {
        _sum++;
        Call command = cluster.AddressTo(Ring.Value, _caller.Command(Ledger.Add, 1));
        CallResult result = cluster.CallAt(cluster.LeaderOf(Ring), command);
        for (int attempt = 0; attempt < 20 && result.Status is CallStatus.LeadershipLost or CallStatus.NotLeader or CallStatus.NoQuorum; attempt++)
        {
            cluster.Run(ShardCluster.TicksPerSecond / 4);
            result = cluster.CallAt(cluster.LeaderOf(Ring), command);
        }

        Assert.Equal((CallStatus.Done, _sum), (result.Status, Calls.Value(result)));
    }
}
