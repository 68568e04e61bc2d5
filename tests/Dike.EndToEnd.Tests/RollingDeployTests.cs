using System.Text.Json.Nodes;
using Dike.Benchmarks.Deploys;
using Dike.Cli;

namespace Dike.EndToEnd.Tests;

/// <summary>Three processes get another build one by one, under load, each as soon as <c>dike status</c> passes.</summary>
public sealed class RollingDeployTests : WalletDeploy
{
    [Fact]
    public Task NewLimit_AppliesOnceAMajorityHasIt_AndStatusShowsEachStep()
    {
        Tier.FullOnly();
        return UnderLoadAsync(async () =>
        {
            string canary = await Cluster.RollAsync(nameof(CappedWallet), 0);
            Assert.Contains("is on n0, and active in 0 of 4", canary, StringComparison.Ordinal);
            Assert.Contains("replicas on n0 only vote", canary, StringComparison.Ordinal);
            Assert.Equal(2002, await PayAsync(1000));

            Assert.Contains("is on n0, n1, and active in 4 of 4", await Cluster.RollAsync(nameof(CappedWallet), 1), StringComparison.Ordinal);
            await AssertCappedAsync();

            Assert.DoesNotContain("the deploy", await Cluster.RollAsync(nameof(CappedWallet), 2), StringComparison.Ordinal);
            Assert.Equal(2013, await PayAsync(10));
        });
    }

    [Theory]
    [InlineData(nameof(CappedWallet), 1012)]
    [InlineData(nameof(FeeWallet), 1013)]
    [InlineData(nameof(WideWallet), 1012)]
    [InlineData(nameof(MarkedSlimWallet), 1012)]
    [InlineData(nameof(MarkedRenamedWallet), 1012)]
    public Task Edit_RolledOutAndBack_KeepsEveryResult(string build, long spent)
    {
        Tier.FullOnly();
        return UnderLoadAsync(async () =>
        {
            await Cluster.RollAsync(build, 0, 1, 2);
            Assert.Equal(spent, await PayAsync(10));

            await Cluster.RollAsync(nameof(Wallet), 2, 1, 0);
            Assert.Equal(spent + 1001, await PayAsync(1000));
        });
    }

    [Fact]
    public Task UndeclaredRename_IsRefusedByTheFirstNode_WhileTheOthersServe()
    {
        Tier.FullOnly();
        return UnderLoadAsync(async () =>
        {
            await Cluster.Nodes[0].StopAsync();
            Cluster.Nodes[0].Start(nameof(RenamedWallet));
            Assert.Equal(ExitCode.Failed, await Cluster.Nodes[0].ExitAsync());
            Assert.Contains("[RenamedFrom(", Cluster.Nodes[0].Log, StringComparison.Ordinal);
            Assert.Equal(1012, await PayAsync(10));

            Cluster.Nodes[0].Start(nameof(Wallet));
            await Cluster.UntilStatusAsync(ExitCode.Done);
        });
    }

    [Fact]
    public Task LastOldNode_IsNamedByTheTools_AndTakesPartInARollback()
    {
        Tier.FullOnly();
        return UnderLoadAsync(async () =>
        {
            await Cluster.RollAsync(nameof(FeeWallet), 0, 1);
            Assert.Equal(1013, await PayAsync(10));

            Assert.Contains("n2 waits for a deploy", (await Cluster.ToolAsync("check", "--timeout", "5s")).Output, StringComparison.Ordinal);
            Assert.Contains("8 of 12 replicas have saved", (await Cluster.ToolAsync("snapshot")).Output, StringComparison.Ordinal);
            JsonNode status = JsonNode.Parse((await Cluster.ToolAsync("status", "--json")).Output)!;
            Assert.Equal([0, 4], status["deploys"]![0]!["revisions"]!.AsArray().Select(use => (int)use!["partitions"]!).Order());

            await Cluster.RollAsync(nameof(Wallet), 1, 0);
            Assert.Equal(1024, await PayAsync(10));
        });
    }

    /// <summary>After the first node the old build answers all reads, and after the second the new one.</summary>
    [Fact]
    public Task ResultThatGainsAMember_IsReadByBothBuildsAtEveryStep()
    {
        Tier.FullOnly();
        return UnderLoadAsync(async () =>
        {
            string[] keys = [.. Enumerable.Range(0, 48).Select(number => $"read-{number}")];
            await Task.WhenAll(keys.Select(key => PayAsync(10, key)));
            string[] results = [];
            foreach (int node in Enumerable.Range(0, 3))
            {
                await Cluster.RollAsync(nameof(RichWallet), node);
                results = [.. (await Task.WhenAll(Cluster.Nodes.Select(one => one.ReadAsync(keys)))).SelectMany(all => all)];
                Assert.All(results, result => Assert.True(result.EndsWith("Spent = 11 }", StringComparison.Ordinal), result));
            }

            Assert.Equal(Enumerable.Repeat(new RichStatement(Payments: 1, Spent: 11).ToString(), 3 * keys.Length), results);
        });
    }

    private async Task UnderLoadAsync(Func<Task> deploy)
    {
        await StartAsync(nodes: 3, partitions: 4);
        Assert.Equal(1001, await PayAsync(1000));
        var payers = new Payers(Cluster.Client, Token);

        await payers.RunDuringAsync(callers: 16, deploy);

        Assert.Empty(payers.Failures);
        Assert.Contains("All replicas agree in 4 of 4", (await Cluster.ToolAsync("check")).Output, StringComparison.Ordinal);
    }
}
