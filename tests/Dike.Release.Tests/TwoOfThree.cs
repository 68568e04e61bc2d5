namespace Dike.Release.Tests;

/// <summary>The first start on an archive lacks the last node, so the others must reach the floor of the feature levels without it.</summary>
internal static class TwoOfThree
{
    private const int Floor = 8;

    /// <summary>A request for status waits this long for the absent node.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    /// <summary>Waits until the cluster has logged the floor and has its map, and each group that is on both nodes has a leader.</summary>
    public static Task ServeAsync(string[] running) => Expect.EventuallyAsync(() => IsServingAsync(running), "two of three nodes to serve");

    private static async Task<bool> IsServingAsync(string[] running)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        IReadOnlyList<NodeStatus> nodes;
        try
        {
            await using DikeClient client = await DikeClient.ConnectAsync(running, new DikeClientOptions { Timeout = Patience }, token);
            await client.Admin.Cluster.GetStatusAsync(token);
            nodes = await client.Admin.GetStatusAsync(token);
        }
        catch (DikeException)
        {
            return false;
        }

        GroupStatus[] voters = [.. nodes.SelectMany(node => node.Groups).Where(one => one.Role is GroupRole.Leader or GroupRole.Follower)];
        IEnumerable<IGrouping<int, GroupStatus>> onBoth = voters.GroupBy(one => one.Group).Where(group => group.Count() == running.Length);
        return voters.Count(one => one is { Group: 0, Version: >= Floor }) == running.Length
            && onBoth.All(group => group.Any(one => one.Role == GroupRole.Leader));
    }
}
