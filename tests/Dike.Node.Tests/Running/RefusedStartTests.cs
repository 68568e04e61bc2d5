using Dike.Node.Persistence;
using Dike.Wire;

namespace Dike.Node.Tests.Running;

/// <summary>A node is stopped, and started with a build whose command has changed.</summary>
public sealed class RefusedStartTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_RefusedOrCancelled_LetsGoOfTheStore(bool isCancelled)
    {
        using var giveUp = new CancellationTokenSource();
        Action<StateMachineCollection> build = machines => machines.Add<OldPurse>();
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => build(options.StateMachines));
        await Eventually.GetAsync(
            () => cluster.Client.Admin.GetStatusAsync(), all => all[0].FeatureLevel?.Active == FeatureLevels.Newest, "the level");
        await cluster.Client.Admin.CreateRingAsync("Purse", 1, 1);
        await cluster.Client.OldPurse("k").AddAsync(7);
        await cluster.StopNodeAsync(0);

        // A later release refuses the edit that comes with it.
        build = machines => machines.Add<GreedyPurse>();
        DikeNodeOptions next = cluster.OptionsOf(0);
        next.Release = isCancelled ? next.Release : new Version(next.Release.Major + 1, 0);
        bool isAbandoned = false;
        next.OpenStore = (directory, identity, logger) =>
        {
            NodeStore store = NodeStore.OpenJournal(directory, identity, logger);
            if (isCancelled)
            {
                giveUp.Cancel();
            }

            return store with { Abandon = store.Abandon + (() => isAbandoned = true) };
        };

        Type expected = isCancelled ? typeof(OperationCanceledException) : typeof(DikeConfigurationException);
        await Assert.ThrowsAsync(expected, () => DikeNode.StartAsync(next, giveUp.Token));

        Assert.True(isAbandoned);
    }
}
