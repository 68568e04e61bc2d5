using Dike.Node.Hosting;
using Dike.Node.Identity;
using Dike.Node.Shards;
using Dike.Storage;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Dike.Node.Tests.Running;

/// <summary>Ordinary mistakes cost no data, and status and health checks name them.</summary>
public sealed class OperatorMistakeTests
{
    [SlowTheory]
    [InlineData(null)]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public async Task SecondNode_JoinsOnlyOnceTheFirstHasSeeds_AndGetsNoOnlyCopy(string? ownHost)
    {
        bool hasSeeds = false;
        await using TestCluster cluster = TestCluster.Make(3, (node, options) =>
        {
            if (node == 0 && !hasSeeds)
            {
                string[] seeds = ownHost is null ? [] : [options.Cluster.Seeds[0].Replace("127.0.0.1", ownHost, StringComparison.Ordinal)];
                options.Cluster.Seeds.Clear();
                Array.ForEach(seeds, options.Cluster.Seeds.Add);
            }

            options.StateMachines.OptionsOf("Tally").Partitions = 4;
            options.StateMachines.OptionsOf("Tally").Replicas = 3;
        });
        await cluster.StartNodeAsync(0);
        await cluster.Client.Tally("k").AddAsync(1);
        Assert.Empty((await cluster.Client.Admin.GetStatusAsync())[0].Warnings);
        Assert.Contains("list three nodes in Dike:Cluster:Seeds", cluster.Logs[0].Single(2416).Text, StringComparison.Ordinal);

        await UntilAsync(ReadyHealthCheck.Judge, await cluster.StartNodeAsync(1), HealthStatus.Unhealthy, "'node-0' lets no node join.*restart it");
        Assert.Single((await cluster.Client.Admin.Cluster.GetStatusAsync()).Nodes);

        await cluster.StopNodeAsync(0);
        hasSeeds = true;
        await cluster.StartNodeAsync(0);
        Assert.Equal([4, 0], await ReplicasAsync());
        await cluster.StartNodeAsync(2);
        Assert.Equal([4, 4, 4], await ReplicasAsync());

        // A cluster that has grown under an earlier release still opens.
        await cluster.StopNodeAsync(0);
        hasSeeds = false;
        await cluster.StartNodeAsync(0);
        Assert.Equal([4, 4, 4], await ReplicasAsync());
        Assert.Equal(1, await cluster.Client.Tally("k").ReadAsync());

        async Task<IEnumerable<int>> ReplicasAsync()
        {
            await cluster.ReadyAsync();
            return (await cluster.Client.Admin.Cluster.WaitAsync().WaitAsync(TestCluster.Bound)).Nodes.Select(node => node.Replicas);
        }
    }

    [SlowFact]
    public async Task NodeWithAnOnlyCopy_StartsWithoutItsVolume_WaitsAndTakesTheVolumeBack()
    {
        await using TestCluster cluster = await MembershipTests.StartAsync(founders: 1, nodes: 2);
        string volume = cluster.DirectoryOf(1);
        await cluster.StopNodeAsync(1);
        System.IO.Directory.Move(volume, volume + "-real");

        await UntilAsync(ReadyHealthCheck.Judge, await cluster.StartNodeAsync(1), HealthStatus.Unhealthy, "holds the only copy");

        await cluster.StopNodeAsync(1);
        System.IO.Directory.Delete(volume, recursive: true);
        System.IO.Directory.Move(volume + "-real", volume);
        await cluster.StartAllAsync();
        Assert.Equal(2, (await MembershipTests.BalancedAsync(cluster)).Nodes[1].Id);
    }

    [SlowFact]
    public async Task UnreachableSeed_IsNamedWithItsCause()
    {
        await using TestCluster cluster = TestCluster.Make(3);
        await cluster.StartNodeAsync(1);
        await cluster.StopNodeAsync(1);

        await UntilAsync(ReadyHealthCheck.Judge, await cluster.StartNodeAsync(0), HealthStatus.Unhealthy, $"{cluster.Addresses[1]}: [^.]*refused");
    }

    [SlowFact]
    public async Task CaughtUp_NeedsALeaderOnce_AndThenOutlastsTheQuorum()
    {
        await using TestCluster cluster = await MembershipTests.StartAsync(founders: 3, nodes: 3);
        await UntilAsync(CaughtUpHealthCheck.Judge, cluster.Nodes[0], HealthStatus.Healthy);
        await Task.WhenAll(cluster.AbortNodeAsync(1), cluster.AbortNodeAsync(2));
        await Eventually.TrueAsync(() => cluster.Nodes[0]!.Monitor.QuorumProblem() is not null, "the loss of the quorum");
        Assert.Equal(HealthStatus.Healthy, CaughtUpHealthCheck.Judge(cluster.Nodes[0]).Status);

        await cluster.AbortNodeAsync(0);
        DikeNode node = await cluster.StartNodeAsync(0);
        await UntilAsync(CaughtUpHealthCheck.Judge, node, HealthStatus.Degraded, "with the directory");
        Assert.Equal(HealthStatus.Healthy, ReadyHealthCheck.Judge(node).Status);

        await cluster.StartNodeAsync(1);
        await UntilAsync(CaughtUpHealthCheck.Judge, node, HealthStatus.Healthy);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1, HealthStatus.Degraded)]
    [InlineData(4, HealthStatus.Unhealthy)]
    public async Task HaltedReplicas_ShowInReady_AndStopARollout(int halted, HealthStatus expected)
    {
        await using TestCluster cluster = await MembershipTests.StartAsync(founders: 1, nodes: 1);
        await cluster.StopNodeAsync(0);
        using (var directory = DataDirectory.Open(cluster.DirectoryOf(0)))
        {
            var marks = new ApplyMarks(directory, new NodeIdentity("node-0", 1, 1), new ShardQueue(1));
            Enumerable.Range(1, halted).ToList().ForEach(group => marks.SaveRefutation(new GroupId(group), "It differs."));
        }

        DikeNode node = await cluster.StartNodeAsync(0);

        await UntilAsync(ReadyHealthCheck.Judge, node, expected, "It differs");
        await UntilAsync(CaughtUpHealthCheck.Judge, node, expected, "[Gg]roup 1");
    }

    [SlowFact]
    public async Task RolledBackBuild_ThatLacksALoggedCommand_IsNotReady()
    {
        bool isRolledBack = false;
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) =>
        {
            options.StateMachines.OptionsOf("Purse").Partitions = 1;
            Action add = isRolledBack ? () => options.StateMachines.Add<OldPurse>() : () => options.StateMachines.Add<NewPurse>();
            add();
        });
        await cluster.Client.NewPurse("k").RefundAsync();
        await cluster.AbortNodeAsync(0);
        isRolledBack = true;

        await UntilAsync(ReadyHealthCheck.Judge, await cluster.StartNodeAsync(0), HealthStatus.Unhealthy, "build");
    }

    private static Task<string> UntilAsync(Func<DikeNode?, HealthCheckResult> judge, DikeNode? node, HealthStatus status, string pattern = "") =>
        Eventually.GetAsync(
            () => Task.FromResult(judge(node) is var result ? $"{result.Status} {result.Description}" : ""),
            text => System.Text.RegularExpressions.Regex.IsMatch(text, $"^{status} .*{pattern}"),
            $"{status} {pattern}");
}
