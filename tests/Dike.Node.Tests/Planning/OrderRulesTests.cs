using Dike.Node.Directory;
using Dike.Node.Liveness;
using Dike.Node.Planning;
using Dike.Wire;

namespace Dike.Node.Tests.Planning;

public sealed class OrderRulesTests
{
    [Theory]
    [InlineData("Drain", 3, "n0", "", 0, "too-few-nodes")]
    [InlineData("Remove", 3, "n0", "n0", 0, "too-few-nodes")]
    [InlineData("Drain", 4, "n0", "n3", 0, "too-few-nodes")]
    [InlineData("Remove", 4, "n0", "n0", 0, "")]
    [InlineData("Remove", 5, "n0", "n0 n1", 0, "no-quorum")]
    [InlineData("Remove", 3, "n9", "", 0, "unknown-node")]
    [InlineData("Reseed", 3, "n0", "n1", 0, "no-quorum")]
    [InlineData("Reseed", 3, "n0", "", 0, "")]
    [InlineData("Transfer", 3, "n0", "n0", 0, "node-unusable")]
    [InlineData("Transfer", 3, "n0", "", 8, "unknown-partition")]
    [InlineData("Move", 3, "n0", "", 0, "has-replica")]
    [InlineData("SetReplicas", 4, "", "", 5, "too-few-nodes")]
    public void Judge_RefusesWhatIsUnsafe(string action, int nodes, string node, string away, int number, string code)
    {
        ClusterLayout layout = Layouts.Of(nodes, 8);
        var order = new ClusterOrder(Enum.Parse<ClusterAction>(action)) { Node = node, To = "n1", Ring = "r", Number = number };

        Ruling ruling = new OrderRules(layout, layout.Facts(away.Split(' ')), 0).Judge(order);

        Assert.Equal((code, code.Length > 0), (ruling.Code, ruling.Layout is null));
    }

    [Fact]
    public void Admit_Node33_IsRefused()
    {
        ClusterLayout layout = Layouts.Of(32, 1);

        Assert.Same(layout, layout.Join(32));
        Assert.Contains("32 nodes", NodeRules.Obstacle(layout, "n32"), StringComparison.Ordinal);
    }

    [Fact]
    public void Admit_EmptyDirectories_ReplaceOneNodeOfAGroup_ButNotARunningOneOrASecond()
    {
        ClusterLayout layout = Layouts.Of(3, 1);
        var claim = new NodeClaim("n0", 77, "n0:1", "", false);
        Assert.Same(layout, NodeRules.Admit(layout, claim, isNameUp: true));

        layout = NodeRules.Admit(layout, claim, isNameUp: false);

        Assert.Equal((4, 77UL), (layout.Nodes[0].Id, layout.Nodes[0].Incarnation));
        Assert.Same(layout, NodeRules.Admit(layout, claim with { Incarnation = 1 }, false));
        Assert.Same(layout, NodeRules.Admit(layout, claim with { Name = "n1", Incarnation = 78 }, false));
    }

    [Fact]
    public void HaltedLearner_FreesItsMoveSlot_AndAReseedCancelsItsMove()
    {
        ClusterLayout layout = Layouts.Of(3, 8).Join(3).Plan();
        ClusterFacts facts = layout.Facts();
        layout = MoveScheduler.Schedule(layout, facts, maxMoves: 1);
        int group = Assert.Single(layout.Groups, one => !one.Next.IsEmpty).Group;
        Assert.Same(layout, MoveScheduler.Schedule(layout, facts, maxMoves: 1));

        NodeFacts halted = facts["n3"] with { Report = new GroupReport([], [group]) };
        facts = facts with { Nodes = new Dictionary<string, NodeFacts>(facts.Nodes) { ["n3"] = halted } };

        Assert.Equal(2, MoveScheduler.Schedule(layout, facts, maxMoves: 1).Groups.Count(one => !one.Next.IsEmpty));
        Assert.Contains("on 'n3' has halted", new LayoutStatus(layout, facts).Make(1).WaitsFor, StringComparison.Ordinal);
        Ruling reseed = new OrderRules(layout, facts, 0).Judge(new(ClusterAction.Reseed) { Ring = "r", Number = group - 1, Node = "n3" });
        Assert.DoesNotContain("n3", reseed.Layout!.Groups[group].Next);
    }

    [Fact]
    public void Recover_NeedsALostQuorum_MayBeRepeated_AndExcludesAnotherSurvivor()
    {
        ClusterLayout layout = Layouts.Of(3, 1);
        var order = new ClusterOrder(ClusterAction.Recover) { Ring = "r", Node = "n0", Slot = layout.Groups[1].Configuration };
        Assert.Equal("has-quorum", Judge(order, "n1").Code);
        Assert.Equal("no-replica", Judge(order, "n0", "n1").Code);

        layout = Judge(order, "n1", "n2").Layout!;

        Assert.True(layout.Groups[1].IsRecovering() && layout.Groups[1].Needs("n1"));
        Assert.Same(layout, Judge(order).Layout);
        Assert.Equal("stale", Judge(order with { Node = "n1" }, "n0", "n2").Code);

        Ruling Judge(ClusterOrder given, params string[] away) => new OrderRules(layout, layout.Facts(away), 0).Judge(given);
    }

    [Fact]
    public void Reseed_ThatIsUnderWay_IsConfirmedToARetry_WhileItsNodeIsDown()
    {
        ClusterLayout layout = Layouts.Of(3, 1);
        var order = new ClusterOrder(ClusterAction.Reseed) { Ring = "r", Node = "n0", IsRepeat = true };
        Assert.Equal("node-unusable", new OrderRules(layout, layout.Facts("n0"), 0).Judge(order).Code);

        layout = new OrderRules(layout, layout.Facts(), 0).Judge(order).Layout!;

        Assert.Same(layout, new OrderRules(layout, layout.Facts("n0"), 0).Judge(order).Layout);
    }
}
