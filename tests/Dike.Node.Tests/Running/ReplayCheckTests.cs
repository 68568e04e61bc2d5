namespace Dike.Node.Tests.Running;

/// <summary>A node is stopped, and started with a build whose command has changed without a new version.</summary>
public sealed class ReplayCheckTests
{
    private const int IsStalled = 2413;
    private const int IsUnchecked = 2118;

    private bool _isGreedy;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Start_ChangedCommand_ServesNothingUntilTheEarlierBuildIsBack(int nodes)
    {
        await using TestCluster cluster = await StartAsync(nodes);

        // Twice: the stop of a node that has failed the check must not make its state the one to come to.
        for (int start = 1; start <= 2; start++)
        {
            await RestartAsync(cluster, isGreedy: true);
            await Eventually.TrueAsync(() => cluster.Logs.All(log => log.Count(IsStalled) == start), "the stalls");
        }

        DikeException refused = await Assert.ThrowsAnyAsync<DikeException>(() => cluster.Client.OldPurse("k", TestCluster.InVain).ReadAsync());
        Assert.Equal(Outcome.NotApplied, refused.Outcome);
        Assert.All(cluster.Nodes, node => Assert.Contains("the log of Purse comes to another state", node!.StalledReason, StringComparison.Ordinal));

        await RestartAsync(cluster, isGreedy: false);
        Assert.Equal(8, await cluster.Client.OldPurse("k").AddAsync(1));
    }

    [Fact]
    public async Task Start_ChangedCommandOnOneOfThree_TheOthersGoOnWithItsVoteAndItComesBack()
    {
        await using TestCluster cluster = await StartAsync(3);
        await cluster.StopNodeAsync(0);
        _isGreedy = true;
        await cluster.StartAllAsync();
        await Eventually.TrueAsync(() => cluster.Nodes[0]!.StalledReason is not null, "the stall");

        await cluster.StopNodeAsync(1);
        Assert.Equal(8, await cluster.Client.OldPurse("k").AddAsync(1));

        await cluster.StopNodeAsync(0);
        _isGreedy = false;
        await cluster.StartAllAsync();
        await cluster.RequireEqualReplicasAsync("the earlier build", "Purse");
    }

    /// <summary>Only the second start has a snapshot due within the log.</summary>
    [Fact]
    public async Task Start_ChangedCommandPassesASnapshot_TakesNone()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, (node, options) =>
        {
            Register(node, options);
            options.SnapshotEverySlots = _isGreedy ? 4 : options.SnapshotEverySlots;
        });
        await cluster.Client.Admin.CreateRingAsync("Purse", 1, 1);
        for (int add = 0; add < 10; add++)
        {
            await cluster.Client.OldPurse("k").AddAsync(2);
        }

        await RestartAsync(cluster, isGreedy: true);
        await Assert.ThrowsAnyAsync<DikeException>(() => cluster.Client.OldPurse("k", TestCluster.InVain).ReadAsync());

        await RestartAsync(cluster, isGreedy: false);
        Assert.Equal(20, await cluster.Client.OldPurse("k").ReadAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_DocumentDeletedOrDamaged_TheOldCommandsCountAsTheNewBuildRunsThem(bool isDamaged)
    {
        await using TestCluster cluster = await StartAsync(1);
        await cluster.StopNodeAsync(0);
        string path = Path.Combine(cluster.DirectoryOf(0), "replay.dike");
        byte[] bytes = await File.ReadAllBytesAsync(path);
        bytes[bytes.AsSpan().IndexOf("Purse"u8)] ^= 1;
        File.Delete(path);
        if (isDamaged)
        {
            await File.WriteAllBytesAsync(path, bytes);
        }

        _isGreedy = true;
        await cluster.StartAllAsync();

        Assert.Equal(6, await cluster.Client.OldPurse("k").ReadAsync());
        Assert.Equal(isDamaged ? 1 : 0, cluster.Logs[0].Count(IsUnchecked));
    }

    [Fact]
    public async Task Start_BehindACrash_ChecksAsFarAsTheLastPlannedStop()
    {
        await using TestCluster cluster = await StartAsync(1);
        await RestartAsync(cluster, isGreedy: false);
        await cluster.Client.OldPurse("k").AddAsync(1);
        await cluster.AbortNodeAsync(0);

        _isGreedy = true;
        await cluster.StartAllAsync();

        await Eventually.TrueAsync(() => cluster.Nodes[0]!.StalledReason is not null, "the stall");
    }

    private async Task RestartAsync(TestCluster cluster, bool isGreedy)
    {
        await Task.WhenAll(Enumerable.Range(0, cluster.Nodes.Length).Select(cluster.StopNodeAsync));
        _isGreedy = isGreedy;
        await cluster.StartAllAsync();
    }

    /// <summary>Every replica has applied one command.</summary>
    private async Task<TestCluster> StartAsync(int nodes)
    {
        TestCluster cluster = await TestCluster.StartAsync(nodes, Register);
        await cluster.Client.Admin.CreateRingAsync("Purse", 1, nodes);
        await cluster.Client.OldPurse("k").AddAsync(7);
        await cluster.CompareUntilAsync("Purse", 0, all => all.All(one => one.IsCompared), "all replicas");
        return cluster;
    }

    private void Register(int node, DikeNodeOptions options) => _ = _isGreedy ? options.StateMachines.Add<GreedyPurse>() : options.StateMachines.Add<OldPurse>();
}
