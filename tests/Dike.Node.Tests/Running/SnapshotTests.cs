using Dike.Node.Tests.Groups;

namespace Dike.Node.Tests.Running;

/// <summary>A node on its own disk that starts from a snapshot.</summary>
public sealed class SnapshotTests
{
    [Fact]
    public async Task StartAsync_MachineThatExportsItself_IsAsItWas()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) =>
        {
            options.StateMachines.Add<Shelf>();
            options.SnapshotEverySlots = 8;
        });
        await cluster.Client.Admin.CreateRingAsync("Shelf", 1, 1);
        await cluster.Client.Shelf("k").PutAsync(7);
        await cluster.Client.Shelf("k").PutAsync(8);
        await cluster.Client.Shelf("k").TakeAsync(7);
        await cluster.Client.Shelf("k").PutAsync(7);
        Assert.False(await cluster.Client.Shelf("k").IsRestoredAsync());

        // The second one is saved only when the log starts behind the first.
        await Eventually.GetAsync(() => cluster.Client.Shelf("other").PutAsync(1), _ => SnapshotsOf(cluster, group: 1) == 2, "two snapshots of the group");
        await cluster.AbortNodeAsync(0);
        await cluster.StartNodeAsync(0);

        Assert.True(await cluster.Client.Shelf("k").IsRestoredAsync());
        long[] items = await cluster.Client.Shelf("k").ItemsAsync();
        Assert.Equal([8L, 7L], items);
        Assert.Equal(3, await cluster.Client.Shelf("k").PutAsync(9));
    }

    /// <summary>More than a node keeps in memory, less than makes a snapshot due.</summary>
    [SlowFact]
    public async Task StartAsync_FarBehindTheOthers_IsFedFromTheirJournalsWithoutASnapshot()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, static (_, options) => options.SavesAtRest = false);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await cluster.StopNodeAsync(2);
        for (int command = 0; command < 48; command++)
        {
            await cluster.Client.Tally("k", new DikeCallOptions { Timeout = TestCluster.Bound }).AddPaddedAsync(1, new byte[500_000]);
        }

        await cluster.StartNodeAsync(2);
        await cluster.RequireEqualReplicasAsync("the return");

        Assert.Equal(0, SnapshotsOf(cluster, group: 1));
    }

    private static int SnapshotsOf(TestCluster cluster, int group) =>
        System.IO.Directory.GetFiles(Path.Combine(cluster.DirectoryOf(0), "snapshots"), $"{group}-*.snapshot").Length;
}
