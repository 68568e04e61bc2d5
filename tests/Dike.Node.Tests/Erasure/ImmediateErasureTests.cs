using Dike.Testing.Tests.Erasure;
using Dike.Testing.Workloads;
using Guest = Dike.Testing.Tests.Erasure.Guest;

namespace Dike.Node.Tests.Erasure;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class ImmediateErasureTests : ErasureCluster<Guest>
{
    [Fact]
    public async Task Erase_ThatDropsWork_NamesItOnce_AndLeavesNoData()
    {
        await StartAsync(nodes: 3);
        await Client.Admin.PauseEffectsAsync();
        await Client.Guest("<ann>").SayAsync("secret");
        await Client.Guest("<ann>").PostAsync();

        await Client.Guest("<ann>").EraseAsync();
        await Client.Admin.PurgeAsync();

        Assert.Contains("An erasure has dropped the effect Mail.", Assert.Single(Warnings), StringComparison.Ordinal);
        await Cluster.Nodes[0].KillAsync();
        Assert.Empty(DiskSearch.Find(Cluster.Nodes[0].Node, "secret", "<ann>"));
    }
}
