namespace Dike.Release.Tests;

/// <summary>The first start on an archive lacks the last node, so the others must reach the floor of the feature levels without it.</summary>
internal static class TwoOfThree
{
    public const int LastNode = ProcessCluster.Size - 1;

    /// <summary>Waits until the cluster has its map, and the two nodes have replayed each partition that they can serve to the same hash.</summary>
    public static async Task ServeAsync(IDikeClient client)
    {
        ClusterStatus status = await client.Admin.Cluster.GetStatusAsync(TestContext.Current.CancellationToken);
        string absent = ProcessCluster.NameOf(LastNode);
        PartitionPlacement[] served = [.. status.Partitions.Where(one => 2 * Running(one) > one.Members.Length)];

        Assert.NotEmpty(served);
        await Task.WhenAll(served.Select(one => Expect.EqualReplicasAsync(client, one.Ring, one.Partition, Running(one))));

        int Running(PartitionPlacement partition) => partition.Members.Count(node => node != absent);
    }
}
