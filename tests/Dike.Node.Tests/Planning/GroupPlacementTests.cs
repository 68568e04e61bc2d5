using Dike.Node.Directory;

namespace Dike.Node.Tests.Planning;

public sealed class GroupPlacementTests
{
    [Fact]
    public void ReportOfADeposedLeader_ChangesNothing()
    {
        GroupPlacement group = Layouts.Of(3, 1).Groups[1];

        Assert.Same(group, group.Observe(group.Configuration - 1, [new("gone", 9)]));
    }
}
