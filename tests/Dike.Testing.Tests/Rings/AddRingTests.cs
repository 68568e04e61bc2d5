using Dike.Node;
using Dike.Node.Groups;
using Dike.Testing.Tests.Memory;
using static Dike.Testing.Tests.Rings.RingClusters;

namespace Dike.Testing.Tests.Rings;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class AddRingTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 20).Select(number => $"k{number}")];

    [Fact]
    public async Task NewRings_HaveOnePartition_UnlessACountIsGiven()
    {
        await using var cluster = await DikeTestCluster.StartAsync(
            Options().AddUniqueValues().AddRing<Page>().AddRing<Bell>(ring => ring.Partitions = 2));

        Assert.Equal(["Bell 2x3", "dike.unique 1x3", "Page 1x3"], await cluster.RingsAsync());
    }

    [Fact]
    public async Task TestCluster_KeepsSeveralPartitions()
    {
        await using var cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions().AddRing<Page>().AddUniqueValues());

        Assert.Equal(["dike.unique 4x3", "Page 4x3"], await cluster.RingsAsync());
    }

    [Fact]
    public void EarlierDeclarations_KeepTheirMeaning()
    {
        StateMachineCollection machines = new StateMachineCollection().Add<Page>(ring => ring.Replicas = 3).Add<Bell>().AddUniqueValues();

        Assert.Equal([("Page", 16)], Node.Runtime.RingDeclaration.AllOf(machines).Select(ring => (ring.Name, ring.FirstPartitions)));
    }

    [Fact]
    public async Task ExistingRing_KeepsItsCountAndData()
    {
        bool isAdded = false;
        await using var cluster = await DikeTestCluster.StartAsync(
            Options(node => _ = isAdded ? node.StateMachines.AddRing<Page>() : node.StateMachines.Add<Page>(ring => ring.Partitions = 8)));
        await cluster.Client.Page("a").AppendAsync("x");

        isAdded = true;
        foreach (DikeTestNode node in cluster.Nodes)
        {
            await node.RestartAsync();
        }

        Assert.Equal(["Page 8x3"], await cluster.RingsAsync());
        Assert.Equal("x", await cluster.Client.Page("a").ReadAsync());
        Assert.Equal(128 << 20, OptionsOf(cluster, "Page").MaxOutboxBytes);
    }

    [Theory]
    [InlineData(1, 16)]
    [InlineData(4, 4)]
    [InlineData(32, 1)]
    public async Task UnsetLimits_AddUpToThoseOf16Partitions(int partitions, int factor)
    {
        await using var cluster = await DikeTestCluster.StartAsync(
            Options(nodes: 1).AddRing<Page>(ring => ring.Partitions = partitions).AddStateMachine<Bell>(ring => ring.Partitions = 1));

        Assert.Equal((factor << 20, factor * (64 << 20), factor * (8L << 20)), LimitsOf(cluster, "Page"));
        Assert.Equal((1 << 20, 64 << 20, 8L << 20), LimitsOf(cluster, "Bell"));
    }

    [Fact]
    public async Task SetLimits_Stay_EvenAtTheirDefaults()
    {
        DikeTestClusterOptions options = Options(
            node => node.Limits = new() { MaxTimers = 1 << 20, MaxIdempotencyBytes = 64 << 20, MaxOutboxBytes = 4096 }, nodes: 1);
        await using var cluster = await DikeTestCluster.StartAsync(options.AddRing<Page>(ring => ring.MaxEventBytes = 8 << 20));

        Assert.Equal((1 << 20, 4096, 8L << 20), LimitsOf(cluster, "Page"));
        Assert.Equal(64 << 20, OptionsOf(cluster, "Page").IdempotencyLimit);
    }

    [SlowTheory]
    [InlineData(null, "Page 2x3")]
    [InlineData(8, "Page 8x3")]
    public async Task Restore_ChoosesTheCount_KeepsTheDeclaredReplicas_AndPausesNewRings(int? raised, string expected)
    {
        using MemoryStream backup = await BackUpOneNodeAsync();
        await using var cluster = await DikeTestCluster.StartAsync(
            Options(node => node.Cluster.WaitForRestore = true).AddRing<Page>().AddRing<Bell>());
        DikeException early = await Assert.ThrowsAsync<DikeUnavailableException>(() => cluster.Client.Page("k0").AppendAsync("early"));
        Assert.Matches("WaitForRestore.*dike backup restore", early.Message);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        Assert.Contains("WaitForRestore", (await cluster.Client.Admin.GetStatusAsync())[0].Findings.Single(), StringComparison.Ordinal);

        var options = new RestoreOptions();
        if (raised is int count)
        {
            options.Partitions["Page"] = count;
        }

        BackupInfo info = await DikeBackup.RestoreAsync(cluster.Client, backup, options);
        foreach (DikeTestNode node in cluster.Nodes)
        {
            await node.RestartAsync();
        }

        Assert.Equal(["Bell 1x3", expected], await cluster.RingsAsync());
        Assert.Equal(["Bell"], info.PausedRings);
        Assert.Equal(Keys, await Task.WhenAll(Keys.Select(key => cluster.Client.Page(key).ReadAsync())));
    }

    [Fact]
    public async Task Restore_IntoARingThatExists_NamesTheSetting()
    {
        using MemoryStream backup = await BackUpOneNodeAsync();
        await using var cluster = await DikeTestCluster.StartAsync(Options().AddRing<Page>());

        var error = await Assert.ThrowsAsync<DikeConfigurationException>(() => DikeBackup.RestoreAsync(cluster.Client, backup));

        Assert.Matches("WaitForRestore.*Nothing was restored", error.Message);
    }

    [SlowFact]
    public async Task Leaders_MeetOnOneNode_AndStayTogetherAfterItIsLost()
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options().AddRing<Page>().AddRing<Bell>().AddUniqueValues());
        await cluster.Client.Admin.Cluster.WaitAsync(status => status.IsBalanced);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        DikeTestNode first = cluster.LeaderOf<Page>("a");
        Assert.Equal([first.Name], await LeadersAsync());

        await first.KillAsync();
        for (int step = 0; step < 20; step++)
        {
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        }

        string second = Assert.Single(await LeadersAsync())!;
        await first.RestartAsync();
        await cluster.Client.Admin.Cluster.WaitAsync(status => status.IsBalanced);

        Assert.NotEqual(first.Name, second);
        Assert.Equal([second], await LeadersAsync());

        async Task<IEnumerable<string?>> LeadersAsync() =>
            (await cluster.Client.Admin.Cluster.GetStatusAsync()).Partitions.Select(partition => partition.Leader).Distinct();
    }

    [Fact]
    public async Task LargeRing_IsToldToGrow_WithoutFailingStatus()
    {
        DikeTestClusterOptions options = Options(nodes: 1).AddRing<Page>();
        options.ConfigureNode = (node, _) => node.Heap = new FakeHeap();
        await using var cluster = await DikeTestCluster.StartAsync(options);
        await FillAsync(0, 70);
        Assert.Empty(await cluster.WarningsAsync());

        await FillAsync(70, 70);

        string warning = Assert.Single(await cluster.WarningsAsync());
        Assert.Matches(@"'Page' should have more partitions: a partition has 1\d MiB.*'dike rings split Page 4'", warning);
        Assert.Empty((await cluster.Client.Admin.GetStatusAsync())[0].Findings);

        async Task FillAsync(int first, int count)
        {
            foreach (int key in Enumerable.Range(first, count))
            {
                await cluster.Client.Page($"{key}").AppendAsync(new string('x', 100_000));
            }
        }
    }

    [SlowFact]
    public async Task BusyRing_IsToldToGrow_AfterFiveMinutes()
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options(SlowDown, nodes: 1).AddRing<Bell>());
        DateTimeOffset start = cluster.Now;

        await Task.WhenAll(Enumerable.Range(0, 8).Select(caller => StrikeAsync(caller, TimeSpan.FromMinutes(4))));
        Assert.Empty(await cluster.WarningsAsync());
        await Task.WhenAll(Enumerable.Range(0, 8).Select(caller => StrikeAsync(caller, TimeSpan.FromMinutes(5.5))));

        Assert.Contains("keep one thread busy", Assert.Single(await cluster.WarningsAsync()), StringComparison.Ordinal);

        static void SlowDown(DikeNodeOptions node)
        {
            node.Shards = 2;
            node.SimulatedRoundTime = () => TimeSpan.FromMilliseconds(200);
        }

        async Task StrikeAsync(int caller, TimeSpan until)
        {
            for (int call = 0; cluster.Now - start < until; call++)
            {
                await cluster.Client.Bell($"{caller}-{call % 10}").StrikeAsync();
            }
        }
    }

    private static async Task<MemoryStream> BackUpOneNodeAsync()
    {
        await using var source = await DikeTestCluster.StartAsync(Options(nodes: 1).AddStateMachine<Page>(ring => ring.Partitions = 2));
        await Task.WhenAll(Keys.Select(key => source.Client.Page(key).AppendAsync(key)));
        var backup = new MemoryStream();
        await DikeBackup.CreateAsync(source.Client, backup);
        backup.Position = 0;
        return backup;
    }

    private static RingCore ReplicaOf(DikeTestCluster cluster, string ring) => cluster.Cluster.Replicas.First(core => core.Description.Ring == ring);

    private static GroupOptions OptionsOf(DikeTestCluster cluster, string ring) => ReplicaOf(cluster, ring).Options;

    private static (int, int, long) LimitsOf(DikeTestCluster cluster, string ring)
    {
        GroupOptions options = OptionsOf(cluster, ring);
        return (options.MaxTimers, options.MaxOutboxBytes, ReplicaOf(cluster, ring).Feed.Policy.Retention.Bytes);
    }
}
