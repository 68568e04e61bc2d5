using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

/// <summary>All nodes stop, and start with another build.</summary>
public sealed class RestartDeployTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public Task CleanStop_NewCodeRunsOnlyNewCommands_AndSoDoesARollback(int nodes) => RunAsync(nodes, async run =>
    {
        await run.StopAllAsync();
        await run.StartAsync<FeeWallet>(run.Nodes);
        Assert.Equal(1013, await run.PayAsync(10));

        await run.StopAllAsync();
        await run.StartAsync<Wallet>(run.Nodes);
        Assert.Equal(1024, await run.PayAsync(10));
        await run.Cluster.VerifyReplicasAsync();
    });

    [Fact]
    public Task Kill_OfAQuietGroup_NeedsNoReplay() => RunAsync(1, async run =>
    {
        await run.WaitAsync(1);
        await run.StartAsync<FeeWallet>(run.Nodes);
        Assert.Equal(1013, await run.PayAsync(10));
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public Task Kill_IsRefused_UntilThePreviousBuildHasRunOnce(int nodes) => RunAsync(nodes, async run =>
    {
        await run.StartAsync<FeeWallet>(run.Nodes);
        var error = await Assert.ThrowsAsync<DikeUnavailableException>(run.SpentAsync);
        Assert.Matches("start the previous build once.*Wallet:AcceptReplay", error.Message);

        // A clean stop of the waiting build vouches for nothing.
        await run.StopAllAsync();
        await run.StartAsync<FeeWallet>(run.Nodes);
        await run.RefusalAsync(run.Nodes[0]);

        await run.RollAsync<Wallet>(run.Nodes[0]);
        await run.RollAsync<FeeWallet>(run.Nodes[0]);
        Assert.Equal(1013, await run.PayAsync(10));
    });

    [Fact]
    public Task AcceptedReplay_IsAlikeOnAllReplicas_AndExcusesOneBuild() => RunAsync(3, async run =>
    {
        // Only this replica has the result of the first payment.
        await run.WaitAsync(0.1);
        await run.Nodes[2].SnapshotAsync();
        await run.PayAsync(10);
        await run.StartAsync<FeeWallet>(run.Nodes);
        run.AcceptReplay = (await run.RefusalAsync(run.Nodes[0]))[^16..];

        await run.RollAsync<FeeWallet>(run.Nodes[0]);
        Assert.Equal(1001 + 12, await run.SpentAsync());
        await run.Cluster.VerifyReplicasAsync();
        Assert.Single(run.Log, line => line.Contains("again with changed code", StringComparison.Ordinal));

        await run.PayAsync(10);
        await run.StartAsync<Wallet>(run.Nodes);
        Assert.Contains("AcceptReplay", await run.RefusalAsync(run.Nodes[0]), StringComparison.Ordinal);
    });

    [Fact]
    public Task CommandThatNoReplicaApplied_IsVoid_AndItsRetryRunsOnce() => RunAsync(3, async run =>
    {
        (VirtualNode leader, VirtualNode[] followers) = (run.Leader, run.Followers);
        run.Cluster.Partition([leader]);
        Task<long> pending = run.PayAsync(10);
        await run.Cluster.UntilAsync("the proposal", () => ReplicaOn(leader).Log.Replica.Last > ReplicaOn(leader).Log.Replica.Decided);
        await run.StopAllAsync();
        run.Cluster.Network.Heal();

        // The missing member could have applied it.
        await run.StartAsync<FeeWallet>(leader, followers[0]);
        await run.WaitAsync(5);
        Assert.Equal((0, false), (run.Switches, pending.IsCompleted));

        // A waiting build may be killed without losing what the clean stop said.
        await run.StartAsync<FeeWallet>(run.Nodes);
        Assert.Equal((1013, 1013), (await pending, await run.SpentAsync()));
        await run.Cluster.VerifyReplicasAsync();
    });

    [Fact]
    public Task CleanStop_BeforeAKilledRun_VoidsNothing() => RunAsync(1, async run =>
    {
        await run.RollAsync<Wallet>(run.Nodes);
        await run.PayAsync(10);
        await run.StartAsync<FeeWallet>(run.Nodes);
        Assert.Contains("AcceptReplay", await run.RefusalAsync(run.Nodes[0]), StringComparison.Ordinal);
    });

    [Fact]
    public Task CleanStop_UnderAnEarlierRevision_VoidsNothing() => RunAsync(1, async run =>
    {
        await run.RollAsync<FeeWallet>(run.Nodes);
        await run.PayAsync(10);
        await run.StartAsync<Wallet>(run.Nodes);
        Assert.Contains("AcceptReplay", await run.RefusalAsync(run.Nodes[0]), StringComparison.Ordinal);
    });

    [Fact]
    public Task RaisedVersion_ReplaysAfterAKill_WithoutASwitch() => RunAsync(3, async run =>
    {
        await run.StartAsync(RaisedWallets.Guarded, run.Nodes);
        await run.Cluster.UntilAsync("version 2", () => run.Nodes.All(node => node.ReplicaOf(1)?.AppliedRing.Version.Number == 2));
        Assert.Equal((1013, 0), (await run.PayAsync(10), run.Switches));
        Assert.Equal(2, ReplicaOn(run.Leader).Log.Deploy.Latest!.Version);
    });
}
