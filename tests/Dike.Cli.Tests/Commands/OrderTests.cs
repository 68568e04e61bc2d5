using Dike.Cli.Scaling;

namespace Dike.Cli.Tests.Commands;

public sealed class OrderTests
{
    [Theory]
    [InlineData("abc", 5, "abc", true, "waiting")]
    [InlineData("abc", 6, "ab", false, "waiting")]
    [InlineData("abc", 7, "abc", false, "done")]
    [InlineData("abc", 6, "abc", false, "cancelled")]
    [InlineData("ab", 6, "abc", false, "done")]
    public void Reseed_IsDoneOnlyIfTheNodeHasLeftAndReturned(string before, int configuration, string members, bool isMoving, string expected)
    {
        var order = Order.Reseed("r", 0, "c", Status(5, before, isMoving: false));
        ClusterStatus status = Status(configuration, members, isMoving);

        Assert.Equal(expected, order.IsDone(status) ? "done" : order.IsSuperseded!(status) ? "cancelled" : "waiting");
    }

    private static ClusterStatus Status(int configuration, string members, bool isMoving) => new()
    {
        Nodes = [],
        Partitions = [],
        Directory = new()
        {
            Ring = "r",
            Configuration = configuration,
            Members = [.. members.Select(char.ToString)],
            Desired = ["a", "b", "c"],
            IsMoving = isMoving,
        },
    };
}
