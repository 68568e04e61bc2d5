using Dike.Node.Directory;
using Dike.Node.Planning;

namespace Dike.Node.Tests.Planning;

public sealed class PlannerTests
{
    [Theory]
    [InlineData(1, 7)]
    [InlineData(3, 24)]
    [InlineData(3, 100)]
    [InlineData(5, 64)]
    public void Plan_EachJoinUpTo32AndEachDrainBack_IsEvenAndJoinsCopyTheLeast(int replicas, int partitions)
    {
        ClusterLayout layout = Layouts.Of(replicas, partitions, replicas);
        for (int node = replicas; node < 32; node++)
        {
            layout = layout.Join(node).Plan();
            Assert.Equal(partitions * replicas / (node + 1), layout.Copies());
            layout = RequireEven(layout);
        }

        for (int node = 0; node < 32 - replicas; node++)
        {
            layout = RequireEven(NodeRules.SetState(layout, layout.FindNode($"n{node}")!, NodeState.Draining).Plan());
            Assert.DoesNotContain(layout.Groups, group => group.Needs($"n{node}"));
        }

        static ClusterLayout RequireEven(ClusterLayout layout)
        {
            Assert.InRange(layout.Spread((group, node) => group.Desired.Contains(node)), 0, 1);
            Assert.InRange(layout.Spread((group, node) => group.Desired[0] == node), 0, 1);
            Assert.All(layout.Groups, group => Assert.Equal(layout.ReplicasOf(group.Group), group.Desired.Distinct().Count()));
            Assert.Same(layout, Planner.Plan(layout, layout.Facts(), startsOver: false));
            layout = layout.Finish();
            Assert.Same(layout, layout.Plan());
            return layout;
        }
    }

    [Theory]
    [InlineData(6, 0)]
    [InlineData(7, 4)]
    public void Plan_NodesGetZones_NoZoneHasTwoReplicasOfAPartition(int nodes, int spread)
    {
        ClusterLayout layout = Enumerable.Range(0, nodes).Aggregate(Layouts.Of(5, 24), (now, node) => now.Join(node, zones: 3)).Plan();

        Assert.All(layout.Groups, group => Assert.Equal(3, group.Desired.DistinctBy(node => layout.FindNode(node)!.Zone).Count()));
        Assert.Equal(spread, layout.Spread((group, node) => group.Desired.Contains(node)));
    }

    [Fact]
    public void CreateRing_WithZones_NeedsNoMove() => Assert.Equal(0, Layouts.Directory(6, 24, zones: 3).Layout!.Plan().Copies());

    [Fact]
    public void Plan_NodeLacksTheMachine_GetsNoReplica()
    {
        ClusterLayout layout = Layouts.Of(3, 8).Join(3);
        ClusterFacts facts = layout.Facts();
        facts = facts with { Nodes = new Dictionary<string, NodeFacts>(facts.Nodes) { ["n3"] = new(true, false) { Build = new([]) } } };

        Assert.Equal(0, Planner.Plan(layout, facts, startsOver: true).Copies());
    }

    [Fact]
    public void Schedule_Join_StartsFewMoves_AndAPauseNone()
    {
        ClusterLayout layout = Layouts.Of(3, 24).Join(3).Plan();

        Assert.Equal(2, MoveScheduler.Schedule(layout, layout.Facts(), 2).Groups.Count(group => !group.Next.IsEmpty));
        Assert.All(MoveScheduler.Schedule(layout with { IsPaused = true }, layout.Facts(), 2).Groups, group => Assert.Empty(group.Next));
    }

    [Fact]
    public void Schedule_JoinerIsAway_CancelsItsMoves_AndItStaysUntilTheirConfigurationsEnd()
    {
        ClusterLayout layout = Layouts.Of(3, 24).Join(3).Plan();
        layout = MoveScheduler.Schedule(layout, layout.Facts(), 2).Plan("n3");
        layout = NodeRules.SetState(MoveScheduler.Schedule(layout, layout.Facts("n3"), 2), layout.FindNode("n3")!, NodeState.Removing);

        Assert.DoesNotContain(layout.Groups, group => group.Next.Contains("n3"));
        Assert.NotNull(NodeRules.Advance(layout, layout.Facts("n3")).FindNode("n3"));
        Assert.Null(NodeRules.Advance(layout.Finish(), layout.Facts("n3")).FindNode("n3"));
    }
}
