using Dike.Node.Groups;
using Dike.Paxos;
using Dike.Testing.Tests.Deploys;
using static Dike.Node.Tests.Deploys.RaisedWallets;
using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

/// <summary>A raised version spares the handover only where the changed code reads it.</summary>
public sealed class RaisedVersionTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public Task Unguarded_AfterAKill_IsRefused_UntilThePreviousBuildHasRunOnce(int nodes) => RunAsync(nodes, async run =>
    {
        await run.StartAsync<UnguardedWallet>(run.Nodes);
        Assert.Contains("start the previous build once", await run.RefusalAsync(run.Nodes[0]), StringComparison.Ordinal);

        await run.RollAsync<Wallet>(run.Nodes[0]);
        await run.RollAsync<UnguardedWallet>(run.Nodes[0]);
        await UntilActiveAsync(run);
        Assert.Equal(1013, await run.PayAsync(10));
        await run.Cluster.VerifyReplicasAsync();
    });

    [Fact]
    public Task Unguarded_IsHandedOver_CanGoBackBeforeActivation_AndIsActivated() => RunAsync(3, async run =>
    {
        await run.RollAsync<UnguardedWallet>(run.Nodes[0]);
        Assert.Equal(1012, await run.PayAsync(10));
        await run.RollAsync<UnguardedWallet>(run.Nodes[1]);
        Assert.Equal((1024, 1), (await run.PayAsync(10), ReplicaOn(run.Leader).AppliedRing.Version.Number));

        await run.RollAsync<Wallet>(run.Nodes[1], run.Nodes[0]);
        Assert.Equal(1035, await run.PayAsync(10));

        await run.RollAsync<UnguardedWallet>(run.Nodes);
        await UntilActiveAsync(run);
        Assert.Equal(1047, await run.PayAsync(10));
        await run.Cluster.VerifyReplicasAsync();
    });

    [Fact]
    public Task Guarded_RollsWithoutASwitch_AndItsOldBranchCanBeDeleted() => RunAsync(3, async run =>
    {
        await run.RollAsync(Guarded, run.Nodes[0], run.Nodes[1]);
        Assert.Equal(1012, await run.PayAsync(10));
        await run.RollAsync(Guarded, run.Nodes[2]);
        await UntilActiveAsync(run);
        Assert.Equal((1024, 0), (await run.PayAsync(10), run.Switches));

        await run.RollAsync<TidiedWallet>(run.Nodes);
        Assert.Equal(1036, await run.PayAsync(10));
        await run.Cluster.VerifyReplicasAsync();
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task KilledLog_InWhichAnUncheckedBuildRaisedTheVersion_Opens(bool hasOlderSnapshot) => RunAsync(1, async run =>
    {
        run.Configure = (_, options) => options.SavesAtRest = false;
        await (hasOlderSnapshot ? run.Nodes[0].SnapshotAsync() : Task.CompletedTask);
        await run.StartAsync(Unchecked, run.Nodes);

        // Killed before the snapshot that follows an activation.
        for (int step = 0; step < 1_000_000 && run.Nodes[0].ReplicaOf(1)?.AppliedRing.Version.Number != 2; step++)
        {
            await run.WaitAsync(0.000_01);
        }

        RingCore replica = ReplicaOn(run.Nodes[0]);
        Assert.Equal(
            (2, 1), (replica.AppliedRing.Version.Number, replica.AppliedRing.Version.OldestBehind(replica.Log.Replica.Snapshot?.Slot ?? Slot.None)));
        await run.StartAsync<UnguardedWallet>(run.Nodes);

        Assert.Equal((hasOlderSnapshot ? 1013 : 1014, 0), (await run.PayAsync(10), run.Switches));
    });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public Task Nodes_ThatJudgeABuildDifferently_EndUpAlike(int checking) => RunAsync(3, async run =>
    {
        await run.RollAsync<UnguardedWallet>(run.Nodes[..checking]);
        await run.RollAsync(Unchecked, run.Nodes[checking..]);

        await UntilActiveAsync(run);
        Assert.Equal(1013, await run.PayAsync(10));
        await run.Cluster.VerifyReplicasAsync();
    });

    private static Task UntilActiveAsync(DeployScript run) =>
        run.Cluster.UntilAsync(
            "version 2", () => run.Nodes.All(node => node.ReplicaOf(1) is { AppliedRing.Version.Number: 2, Log.Deploy.IsWaiting: false }));
}
