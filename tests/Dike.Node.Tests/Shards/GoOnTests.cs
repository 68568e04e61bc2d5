using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>
/// Groups that do not wait for their syncs, after a majority has crashed, while a member is missing that may know more: they wait for it until its node has another data directory, or until an operator
/// has them go on.
/// </summary>
public sealed class GoOnTests
{
    private const ulong Successor = 99;
    private static readonly GroupId Group = UnsyncedGroup.Id;
    private readonly UnsyncedGroup _group = new();
    private readonly ShardCluster _cluster;

    public GoOnTests() => _cluster = _group.Cluster;

    /// <summary>One disk dies, then another process once. Nobody can bring back what the first one may have known, so its successor ends the waiting.</summary>
    [Theory]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public void Start_WithAnotherDirectory_TheOthersWaitNoMore(Durability durability)
    {
        _group.Begin(durability);
        _group.Append(1, 30);
        int lost = LoseOneAndCrashTheNextLeader();
        _cluster.Run(10 * ShardCluster.TicksPerSecond);
        Assert.Equal(-1, _cluster.FindLeader(Group));

        _cluster.Wipe(lost, Successor);
        _cluster.Start(lost);
        _group.Append(1001, 1);

        Assert.Equal([.. Enumerable.Range(1, 30).Select(token => (long)token), 1001], _group.Tokens());
        _cluster.RunUntil(
            () => _cluster.Find(lost, Group) is { } replica && replica.Log.Members.Role == ReplicaRole.Voter
                && replica.Log.Members.Here.Incarnation == Successor && replica.AppliedRing.Applied == replica.Log.Replica.Decided,
            "the successor among the members");
    }

    [Theory]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public void GoOn_AMemberIsMissing_TheOthersGoOnWithWhatTheyHave(Durability durability)
    {
        _group.Begin(durability);
        _group.Append(1, 30);
        int lost = LoseOneAndCrashTheNextLeader();
        int asked = (lost + 1) % 3;
        _cluster.Run(2 * ShardCluster.TicksPerSecond);

        SlotOrdered loss = Order(asked, SlotAction.Assess, 0);
        Assert.Equal(CallStatus.Done, loss.Status);
        Assert.Contains($"Missing: {_cluster.Nodes[lost]}. What only they hold would be lost", loss.Message, StringComparison.Ordinal);
        long last = long.Parse(loss.Message[(loss.Message.LastIndexOf(' ') + 1)..^2], System.Globalization.CultureInfo.InvariantCulture);

        // An order for a log that has changed since does nothing.
        Assert.Equal(CallStatus.NoQuorum, Order(asked, SlotAction.GoOn, last + 1).Status);
        _cluster.Run(10 * ShardCluster.TicksPerSecond);
        Assert.Equal(-1, _cluster.FindLeader(Group));

        SlotOrdered done = Order(asked, SlotAction.GoOn, last);
        Assert.Equal(CallStatus.Done, done.Status);
        Assert.Contains("The group goes on, led by node 'node-", done.Message, StringComparison.Ordinal);
        _group.Append(1001, 1);
        Assert.Equal([.. Enumerable.Range(1, 30).Select(token => (long)token), 1001], _group.Tokens());

        // The one that was missing had no more than what was kept: it is a member as before.
        _cluster.Start(lost);
        _cluster.RunUntil(() => _cluster.Find(lost, Group) is { } replica
            && replica.AppliedRing.Applied == _cluster.Find(_cluster.LeaderOf(Group), Group)!.AppliedRing.Applied, "the missing one to catch up");
        Assert.Null(_cluster.HaltedBy(lost, Group));
    }

    /// <summary>The others have lost what it knows, and have decided other things since. With its state it would answer what nobody else does.</summary>
    [Theory]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public void Start_OfOneThatWasGivenUpAndKnowsMore_Halts(Durability durability)
    {
        _group.Begin(durability);
        _group.Append(1, 30);
        _cluster.Stop(2);
        _cluster.Crash(0);
        _cluster.Crash(1);
        _cluster.Start(0);
        _cluster.Start(1);
        _cluster.Run(2 * ShardCluster.TicksPerSecond);
        Assert.Equal(CallStatus.Done, Order(0, SlotAction.GoOn, _cluster.Find(0, Group)!.Log.Orders.SeeStandstill().Last.Value).Status);
        _group.Append(1001, 40);
        long[] kept = _group.Tokens();
        Assert.True(kept.Length < 70, $"{kept.Length} tokens: nothing was lost");

        _cluster.Start(2);
        _cluster.RunUntil(() => _cluster.HaltedBy(2, Group) is not null, "the evidence");

        Assert.Contains("the others have given this replica up", _cluster.HaltedBy(2, Group)!.Message, StringComparison.Ordinal);
        _group.Append(2001, 1);
        Assert.Equal([.. kept, 2001], _group.Tokens());
    }

    [Fact]
    public void GoOn_NothingIsToBeGivenUp_SaysWhy()
    {
        _group.Begin(Durability.Buffered);
        Assert.Contains("leads the group", Refusal(0), StringComparison.Ordinal);
        _cluster.Crash(1);
        _cluster.Crash(2);
        _cluster.Run(2 * ShardCluster.TicksPerSecond);
        Assert.Contains("Only 1 of 3 members are there", Refusal(0), StringComparison.Ordinal);

        _group.Durability = Durability.Synced;
        _cluster.Stop(0);
        _cluster.Start(0);
        _cluster.Run(1);
        Assert.Contains("durability Synced", Refusal(0), StringComparison.Ordinal);
    }

    private string Refusal(int node)
    {
        SlotOrdered answer = Order(node, SlotAction.GoOn, 1);
        Assert.Equal((CallStatus.Rejected, answer.Message), (answer.Status, Order(node, SlotAction.Assess, 0).Message));
        return answer.Message;
    }

    /// <summary>The node that led is gone; the one that led next has forgotten what it can; the third holds everything.</summary>
    private int LoseOneAndCrashTheNextLeader()
    {
        int lost = _cluster.LeaderOf(Group);
        _cluster.Crash(lost);
        int next = _cluster.LeaderOf(Group);
        _cluster.Run(ShardCluster.TicksPerSecond);
        _cluster.Crash(next);
        _cluster.Start(next);
        return lost;
    }

    private SlotOrdered Order(int node, SlotAction action, long slot)
    {
        var sink = new Answers();
        _cluster.Post(node, new SlotOrderAsked(sink, new OrderSlot(1, Group.Value, slot, action, 15_000)));
        _cluster.RunUntil(() => sink.Answer is not null, $"the answer to {action}");
        return sink.Answer!;
    }

    private sealed class Answers : IAnswerSink
    {
        public SlotOrdered? Answer { get; private set; }

        void IAnswerSink.Answer(Frame answer) => Answer = (SlotOrdered)answer;
    }
}
