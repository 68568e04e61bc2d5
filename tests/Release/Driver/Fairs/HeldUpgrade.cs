namespace Dike.Release;

/// <summary>Upgrades a cluster that its last node holds at level 7. That node is refused until a majority is upgraded and logs level 8.</summary>
internal static class HeldUpgrade
{
    private const int HeldLevel = 7;
    private const int HeldNode = 2;
    private const int Partitions = 3;
    private const int Keys = 12;

    public static async Task RunAsync(string directory, string release, string build)
    {
        using var cluster = new ProcessCluster(directory);
        await cluster.StartAsync(0, release);
        await cluster.StartAsync(1, release);
        await cluster.StartAsync(HeldNode, release, heldAt: HeldLevel);
        await using DikeClient client = await cluster.ConnectAsync(Expect.Timeout);
        await UntilAsync(client, nodes => nodes.All(node => node.FeatureLevel?.Active == HeldLevel), "the held level");
        RingRoute ring = (await client.Admin.CreateRingAsync("Account", Partitions, replicas: 3)).Rings.Single();
        await DepositAsync(client, expected: 1);

        await ReplaceAsync(cluster, 0, build);
        string refusal = $"refuses node '{ProcessCluster.NameOf(HeldNode)}'";
        await UntilAsync(client, nodes => nodes[0].Warnings.Any(text => text.Contains(refusal, StringComparison.Ordinal)), "the refusal");

        // The restart brings elections, which the new node must not win: the second would pass its level on.
        await ReplaceAsync(cluster, 1, release);
        await DepositAsync(client, expected: 2);
        await ExpectLevelAsync(client, 1, HeldLevel);
        await ExpectLevelAsync(client, HeldNode, HeldLevel);

        await ReplaceAsync(cluster, 1, build);
        await DepositAsync(client, expected: 3);
        await UntilAsync(client, nodes => nodes[0].Groups.Any(group => group is { Group: 0, Version: HeldLevel + 1 }), "the floor");
        await ExpectLevelAsync(client, HeldNode, HeldLevel + 1);

        await ReplaceAsync(cluster, HeldNode, build);
        await Levels.ReachNewestAsync(client);
        await DepositAsync(client, expected: 4);
        await Expect.EqualReplicasAsync(client, ring);
        await cluster.StopAllAsync(kill: false);
        Console.WriteLine($"The held node stayed at level {HeldLevel} until a majority was upgraded.");
    }

    private static async Task ReplaceAsync(ProcessCluster cluster, int node, string build)
    {
        await cluster.StopAsync(node, kill: false);
        await cluster.StartAsync(node, build);
    }

    private static async Task DepositAsync(IDikeClient client, int expected)
    {
        for (int key = 0; key < Keys; key++)
        {
            Expect.Equal(expected, await client.Account($"key-{key}").DepositAsync(1, "caller"), $"The balance of key {key}");
        }
    }

    private static async Task ExpectLevelAsync(IDikeClient client, int node, int level)
    {
        // A node that has just started reports a lower level until it has read its log.
        int? active = null;
        await UntilAsync(client, nodes => (active = nodes[node].FeatureLevel?.Active) >= level, $"the level of {ProcessCluster.NameOf(node)}");
        Expect.Equal(level, active, $"The level of {ProcessCluster.NameOf(node)}");
    }

    private static Task UntilAsync(IDikeClient client, Func<NodeStatus[], bool> isReached, string what) => Expect.EventuallyAsync(
        async () =>
        {
            NodeStatus[] nodes = [.. (await client.Admin.GetStatusAsync()).OrderBy(node => node.Name, StringComparer.Ordinal)];
            return nodes.Length == ProcessCluster.Size && isReached(nodes);
        },
        what);
}
