using Dike.Client;

namespace Dike.Tests.Client;

public sealed class NodeCoverTests
{
    [Theory]
    [InlineData("abc bca cab", "aaa")]
    [InlineData("a b c", "abc")]
    [InlineData("ab cb db ef gf", "bbbff")]
    public void Of_Members_AsksFewNodes(string members, string expected) => Assert.Equal(
        expected, string.Concat(NodeCover.Of(new RingRoute("ring", "machine", [.. members.Split(' ').Select(nodes => new PartitionRoute(1, [.. nodes.Select(char.ToString)], null))]))));
}
