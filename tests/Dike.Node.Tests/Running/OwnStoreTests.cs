using Dike.Storage;

namespace Dike.Node.Tests.Running;

/// <summary>A node does not forget its votes with a store that takes no care of that itself.</summary>
public sealed class OwnStoreTests
{
    private Action<DikeNodeOptions> _choose = static options => options.UseLogStore(static (_, _, _) => new MemoryLogStore());

    [Fact]
    public async Task Start_StoreComesBackEmpty_IsRefused()
    {
        await using TestCluster cluster = await StartAndStopAsync();

        await AssertRefusedAsync(cluster, "is gone, and with it the votes of this node");
    }

    [SlowFact]
    public async Task Start_StoreOfOneOfThreeComesBackEmpty_ComesBackAsANewMember()
    {
        await using TestCluster cluster = await StartAndStopAsync(nodes: 3);

        await cluster.StartAllAsync();

        Assert.Equal(1, cluster.Logs[0].Count(DamagedCluster.IsSetAside));
        Assert.Equal(2, await cluster.Client.Tally("k").AddAsync(1));
    }

    [SlowFact]
    public async Task Start_AnotherStoreOverAJournal_IsRefusedAndTheJournalGoesOn()
    {
        Action<DikeNodeOptions> memory = _choose;
        _choose = static _ => { };
        await using TestCluster cluster = await StartAndStopAsync();

        _choose = memory;
        await AssertRefusedAsync(cluster, "is kept by the store 'journal', not by 'MemoryLogStore'");

        // A store that only wraps the journal has its records.
        _choose = static options => options.UseLogStore(static (directory, identity, logger) => WriteAheadLog.Open(directory, identity, new WriteAheadLogOptions(), logger));
        await cluster.StartAllAsync();
        Assert.Equal(2, await cluster.Client.Tally("k").AddAsync(1));
        await cluster.StopNodeAsync(0);

        _choose = memory;
        await AssertRefusedAsync(cluster, "is kept by the store 'WriteAheadLog', not by 'MemoryLogStore'");
    }

    [Fact]
    public async Task Start_TheJournalOverAnotherStore_IsRefused()
    {
        await using TestCluster cluster = await StartAndStopAsync();

        _choose = static _ => { };

        await AssertRefusedAsync(cluster, "is kept by the store 'MemoryLogStore', not by 'journal'");
    }

    private static async Task AssertRefusedAsync(TestCluster cluster, string reason) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<DikeStorageException>(cluster.StartAllAsync)).Message, StringComparison.Ordinal);

    /// <summary>A cluster that has taken a command, and whose first node is stopped.</summary>
    private async Task<TestCluster> StartAndStopAsync(int nodes = 1)
    {
        TestCluster cluster = await TestCluster.StartAsync(nodes, (_, options) => _choose(options));
        await cluster.Nodes[0]!.Client.Admin.CreateRingAsync("Tally", 1, nodes);
        await cluster.Client.Tally("k").AddAsync(1);
        await cluster.CompareUntilAsync("Tally", 0, replicas => replicas.All(replica => replica.IsCompared), "the command on all nodes");
        await cluster.StopNodeAsync(0);
        return cluster;
    }
}
