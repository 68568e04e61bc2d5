using Dike.Node.Directory;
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
}
