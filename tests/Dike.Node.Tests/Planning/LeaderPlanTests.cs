using Dike.Node.Directory;
using Dike.Node.Planning;

namespace Dike.Node.Tests.Planning;

/// <summary>The leaders of six rings of one partition, beside a ring "r" of twelve.</summary>
public sealed class LeaderPlanTests
{
    private static readonly string[] Small = ["a", "b", "c", "d", "e", "f"];

    [Theory]
    [InlineData(3, 1)]
    [InlineData(5, 2)]
    [InlineData(9, 3)]
    public void GatheredRings_HaveFewLeaders_AndTheOthersStayEven(int nodes, int mostLeaders)
    {
        ClusterLayout layout = Plan(Start(nodes), Small).Finish();

        Assert.InRange(LeadersOf(layout).Length, 1, mostLeaders);
        Assert.InRange(layout.Spread((group, node) => layout.RingOf(group.Group)!.Name == "r" && group.Desired[0] == node), 0, 1);
        Assert.Same(layout, Plan(layout, Small));
    }

    [Fact]
    public void RingsThatAreDeclaredOtherwise_StaySpread() => Assert.Equal(3, LeadersOf(Plan(Start(3), [])).Length);

    [Fact]
    public void PinnedLeader_Stays()
    {
        ClusterLayout layout = Plan(Start(3), Small).Finish();
        int pinned = layout.FindRing("a")!.FirstGroup;
        layout = layout.WithGroups(group => group.Group == pinned ? group with { Desired = [.. group.Desired.Reverse()], IsPinned = true } : group);

        Assert.Same(layout, Plan(layout, Small));
        Assert.Equal(2, LeadersOf(layout).Length);
    }

    private static ClusterLayout Start(int nodes)
    {
        DirectoryMachine directory = Layouts.Directory(nodes, partitions: 12);
        Assert.All(Small, name => Assert.False(directory.CreateRing(name, "M", 1, 3, [], []).IsRejected));
        return directory.Layout!;
    }

    private static ClusterLayout Plan(ClusterLayout layout, string[] gathered) =>
        Planner.Plan(layout, layout.Facts() with { Gathered = [.. gathered, "r"] }, startsOver: true);

    private static string[] LeadersOf(ClusterLayout layout) =>
        [.. Small.Select(name => layout.Groups[layout.FindRing(name)!.FirstGroup].Desired[0]).Distinct()];
}
