using Dike.Node;
using Dike.Node.Stored;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Testing.Workloads;
using static Dike.Testing.Tests.Deploys.DeployScript;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Indexes;

/// <summary>Each build looks up without a pause for as long as one node runs it. The wallet "key" has spent 1001, and "small" 1.</summary>
public sealed class IndexRolloutTests
{
    private static readonly Dictionary<string, Build> Builds = new()
    {
        ["bare"] = new(machines => machines.Add<Wallet>(), _ => []),
        ["indexed"] = new(
            machines => machines.Add(EditedBuild.Of<Wallet, IndexedWallet>()), dike => [dike.IndexedWalletPartitions().BySpent().From(2)]),
        ["wide"] = new(machines => machines.Add<IndexedWideWallet>(), dike => [dike.IndexedWideWalletPartitions().BySpent().From(2)]),
        ["renamed"] = new(machines => machines.Add<RenamedIndexedWallet>(), dike => [dike.RenamedIndexedWalletPartitions().BySpent().From(2)]),
        ["tiered"] = new(machines => machines.Add<TieredWallet>(), dike => [dike.TieredWalletPartitions().BySpent(["basic", "gold"]).From(2)]),
    };

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("bare", "indexed", false)]
    [InlineData("bare", "indexed", true)]
    [InlineData("indexed", "bare", true)]
    [InlineData("indexed", "tiered", false)]
    [InlineData("indexed", "tiered", true)]
    [InlineData("indexed", "wide", false)]
    [InlineData("indexed", "renamed", true)]
    public Task RollingDeploy_FailsNoLookUp(string from, string to, bool isOnDisk) => RunAsync(3, async run =>
    {
        if (isOnDisk)
        {
            run.Configure = (node, options) => options.RecordStore = new RecordStoreSetup(_ => node.Disk.OpenRecords());
        }

        await run.RollAsync(Builds[from].Install, run.Nodes);
        await run.PayAsync(0, "small");
        VirtualNode[] nodes = [.. run.Followers, run.Leader];
        foreach (VirtualNode node in nodes)
        {
            await node.StopAsync();
            await run.StartAsync(Builds[to].Install, node);
            Build[] running = node == nodes[^1] ? [Builds[to]] : [Builds[to], Builds[from]];
            do
            {
                foreach (IDikeIndexKeys lookup in running.SelectMany(build => build.LookUps(run.Client)))
                {
                    Assert.Equal(["key"], await lookup.KeysAsync().ToListAsync());
                }

                await run.WaitAsync(0.05);
            }
            while (node.Shard?.Health is not { Lag: null });
        }

        Assert.Empty((await run.Client.Admin.Cluster.CheckAsync("Wallet"))[0].IndexProblems);
        await run.Cluster.UntilAsync("the old indexes to go", () => run.Nodes.Select(node => ReplicaOn(node).AppliedRing)
            .All(applier => (applier.States.Indexes?.Open.Count() ?? 0) == applier.Contract.Indexes.Length));
    });

    [Fact]
    public Task NewCollection_HasItsInitialItems_OnAnOldLeader() => RunAsync(3, async run =>
    {
        await run.RollAsync<TieredWallet>(run.Followers[0]);

        Assert.Equal([new("new", 1)], (await run.Client.TieredWalletPartitions().ByTag().DistinctAsync()).Items);
        Assert.Equal(0, run.Switches);
    });

    [SlowFact]
    public Task IndexedMember_ThatAMethodConverts_IsKeptOut_UntilAllNodesStop() => RunAsync(3, async run =>
    {
        await run.RollAsync(Builds["indexed"].Install, run.Nodes);
        await run.Nodes[0].StopAsync();
        await run.StartAsync<ConvertedIndexedWallet>(run.Nodes[0]);
        await run.WaitAsync(5);

        const string Advice = "Look-ups by BySpent would fail, because _spent is converted by a migration method";
        Assert.Contains(run.Log, line => line.Contains(Advice, StringComparison.Ordinal));
        Assert.NotNull(run.Nodes[0].Shard!.Health.Lag);
        Assert.Equal(1, await run.Client.IndexedWalletPartitions().BySpent(1001).CountAsync());

        await run.StopAllAsync();
        await run.StartAsync<ConvertedIndexedWallet>(run.Nodes);
        Assert.Equal(1, await run.Client.ConvertedIndexedWalletPartitions().BySpent(10.01m).CountAsync());
    });

    private sealed record Build(Action<StateMachineCollection> Install, Func<IDikeClient, IDikeIndexKeys[]> LookUps);
}
