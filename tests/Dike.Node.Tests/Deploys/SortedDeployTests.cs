using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

public sealed class SortedDeployTests
{
    [SlowTheory]
    [InlineData(1)]
    [InlineData(3)]
    public Task ComparerThatMakesStoredKeysCollide_IsRefused_AndNoEntryIsLost(int nodes) => RunAsync(nodes, async run =>
    {
        await run.RollAsync<PlainSortedWallet>(run.Nodes);
        await run.PayAsync(11);
        await run.RollAsync<SortedWallet>(run.Nodes);
        await run.PayAsync(12);
        await run.WaitAsync(0.1);

        var error = await Assert.ThrowsAsync<DikeConfigurationException>(() => run.RollAsync<RoundingWallet>(run.Nodes[0]));
        Assert.Contains("compare as equal", error.Message, StringComparison.Ordinal);

        await run.StartAsync<SortedWallet>(run.Nodes[0]);
        Assert.Equal(11 + 12, await run.SpentAsync());
    });

    [SlowTheory]
    [InlineData(1)]
    [InlineData(3)]
    public Task Refusal_NamesMemberAndKeys_AndItsAdviceDeploys(int nodes) => RunAsync(nodes, async run =>
    {
        await run.RollAsync<SortedWallet>(run.Nodes);
        await run.PayAsync(11);
        await run.PayAsync(12);
        await run.PayAsync(20);
        await run.WaitAsync(0.1);

        var error = await Assert.ThrowsAsync<DikeConfigurationException>(() => run.RollAsync<RoundingWallet>(run.Nodes[0]));
        Assert.Contains("Cannot load _amounts. The keys '11' and '12'", error.Message, StringComparison.Ordinal);
        Assert.Contains("add [RenamedFrom] to it, and merge the keys in a [Migrate] method", error.Message, StringComparison.Ordinal);

        await run.StartAsync<MergingWallet>(run.Nodes[0]);
        await run.RollAsync<MergingWallet>([.. run.Nodes.Skip(1)]);
        Assert.Equal(11 + 20, await run.SpentAsync());
    });

    [Fact]
    public Task CollisionThatAppearsDuringTheDeploy_CancelsTheSwitch() => RunAsync(3, async run =>
    {
        await run.RollAsync<SortedWallet>(run.Nodes);
        await run.PayAsync(11);
        await run.RollAsync<RoundingWallet>(run.Nodes[0]);
        await run.Nodes[1].StopAsync();
        await run.PayAsync(12);

        await run.StartAsync<RoundingWallet>(run.Nodes[1]);

        Assert.Contains("compare as equal", await run.RefusalAsync(run.Nodes[1]), StringComparison.Ordinal);
        Assert.Equal(11 + 12, await run.SpentAsync());
    });
}
