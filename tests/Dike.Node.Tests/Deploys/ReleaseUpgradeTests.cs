using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Wire;

namespace Dike.Node.Tests.Deploys;

/// <summary>Each script begins with a cluster of an earlier release, one feature level below the newest.</summary>
public sealed class ReleaseUpgradeTests
{
    private const int Before = FeatureLevels.Newest - 1;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public Task Upgrade_KeepsTheLevelForADay_AcrossRestarts(int nodes) => RunAsync(nodes, async run =>
    {
        run.Configure = null;
        await run.RollAsync<Wallet>(run.Nodes);
        await run.Cluster.AdvanceAsync(TimeSpan.FromHours(23));
        await run.RollAsync<Wallet>(run.Nodes);
        await run.WaitAsync(2);
        Assert.All(run.Nodes, node => Assert.Equal(Before, LevelOf(node).Active));
        Assert.Contains("keeps the way back to the previous Dike until", LevelOf(run.Nodes[0]).PendingReason, StringComparison.Ordinal);

        await run.Cluster.AdvanceAsync(TimeSpan.FromHours(1));
        await RiseAsync(run);
        Assert.Equal(1012, await run.PayAsync(10));
    });

    [Fact]
    public Task Upgrade_LetsThePreviousReleaseReturn_AndWaitsAgainAtTheNextUpgrade() => RunAsync(3, async run =>
    {
        run.Configure = null;
        await run.RollAsync<Wallet>(run.Nodes);
        run.Configure = Earlier;
        await run.RollAsync<Wallet>(run.Nodes);
        await run.Cluster.AdvanceAsync(TimeSpan.FromDays(2));

        run.Configure = null;
        await run.RollAsync<Wallet>(run.Nodes);
        await run.WaitAsync(2);
        Assert.All(run.Nodes, node => Assert.Equal(Before, LevelOf(node).Active));

        run.Configure = (_, options) => options.Cluster.MaxFeatureLevel = FeatureLevels.Newest;
        await run.RollAsync<Wallet>(run.Nodes);
        await RiseAsync(run);
    });

    /// <summary>At the floor, it would refuse peers of another culture, and give a new ring a log of its own.</summary>
    [Fact]
    public Task Restart_WithinTheDay_KnowsTheLevelOfSharedLogs_BeforeAnyPeerTellsIt() => DeployScript.RunAsync(
        3,
        async run =>
        {
            VirtualNode fourth = run.Cluster.AddNode();
            await run.Cluster.StartAsync([fourth]);
            await run.Cluster.UntilAsync("the map", () => fourth.Runtime!.Parts.Maps.Current is { Directory.HasSharedLogs: true });
            Assert.Null(fourth.ReplicaOf(0));
            await run.StopAllAsync();

            run.Configure = (_, options) => options.StateMachines.AddRing<Kitty>(ring => ring.Partitions = 1);
            await fourth.StartAsync();

            Assert.Equal(FeatureLevels.SharedLogs, LevelOf(fourth).Active);
        },
        configure: (node, options) =>
        {
            Earlier(node, options);
            options.StateMachines.AddRing<Kitty>(ring => ring.Partitions = 1);
        });

    [Fact]
    public Task NewCluster_DoesNotWait() => DeployScript.RunAsync(3, async run =>
    {
        await RiseAsync(run);
        await run.RollAsync<FeeWallet>(run.Nodes);
        Assert.Equal(0, Count(run, "upgrade"));
    });

    [Fact]
    public Task NewNode_DoesNotProlongTheDay() => RunAsync(3, async run =>
    {
        run.Configure = null;
        await run.RollAsync<Wallet>(run.Nodes);
        await run.Cluster.AdvanceAsync(TimeSpan.FromHours(23));
        await run.RollAsync<Wallet>(run.Nodes[0]);
        await run.Cluster.StartAsync([run.Cluster.AddNode()]);
        Assert.Equal(Before, LevelOf(run.Nodes[0]).Active);

        await run.Cluster.AdvanceAsync(TimeSpan.FromHours(1));
        await RiseAsync(run);
        await run.Cluster.StartAsync([run.Cluster.AddNode()]);
        await RiseAsync(run);
    });

    [Fact]
    public Task AcceptUpgrade_ExcusesOnlyItsRelease_AndKeepsTheDay() => RunAsync(3, async run =>
    {
        run.Configure = (_, options) => options.StateMachines.OptionsOf("Wallet").AcceptUpgrade = "0.5";
        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => run.RollAsync<FeeWallet>(run.Nodes[0]));
        Assert.Matches($"set Dike:StateMachines:Wallet:AcceptUpgrade to {new DikeNodeOptions().Release}", refusal.Message);

        run.Configure = (_, options) => options.StateMachines.OptionsOf("Wallet").AcceptUpgrade = $"{options.Release}";
        await run.RollAsync<FeeWallet>(run.Nodes);

        Assert.Equal(1013, await run.PayAsync(10));
        Assert.All(run.Nodes, node => Assert.Equal(Before, LevelOf(node).Active));
    });

    [Fact]
    public Task Upgrade_RefusesAnEditInTheSameDeploy_AndTakesItInTheNext() => RunAsync(3, async run =>
    {
        run.Configure = null;
        for (int start = 0; start < 2; start++)
        {
            var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => run.RollAsync<FeeWallet>(run.Nodes[0]));
            Assert.Matches("also changes Wallet.*Deploy the new Dike with the previous code first", refusal.Message);
        }

        await run.RollAsync<Wallet>(run.Nodes);
        await run.RollAsync<FeeWallet>(run.Nodes);
        Assert.Equal(1013, await run.PayAsync(10));
    });

    [Fact]
    public Task Development_NeitherRefusesNorWaits() => RunAsync(1, async run =>
    {
        run.Configure = (_, options) => options.IsDevelopment = true;
        await run.RollAsync<FeeWallet>(run.Nodes);
        await RiseAsync(run);
    });

    private static Task RunAsync(int nodes, Func<DeployScript, Task> script) => DeployScript.RunAsync(nodes, script, configure: Earlier);

    private static void Earlier(VirtualNode node, DikeNodeOptions options)
    {
        options.Release = new Version(0, 4);
        options.Cluster.MaxFeatureLevel = Before;
    }

    private static FeatureLevelStatus LevelOf(VirtualNode node) => node.Runtime!.Parts.Local.Features.Status;

    private static Task RiseAsync(DeployScript run) =>
        run.Cluster.UntilAsync("the newest level", () => run.Nodes.All(node => LevelOf(node).Active == FeatureLevels.Newest));

    private static int Count(DeployScript run, string words) => run.Log.Count(line => line.Contains(words, StringComparison.Ordinal));
}
