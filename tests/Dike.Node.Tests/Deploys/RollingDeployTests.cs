using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

public sealed class RollingDeployTests
{
    [SampledTheory(IsSlow = true)]
    [InlineData(5)]
    [InlineData(3)]
    public Task UnderLoad_NoCallFails_AndTheFeeChangesOnceEachWay(int nodes) => RunAsync(nodes, async run =>
    {
        List<long> fees = [1];
        long spent = 1001;
        Task deploy = DeployAsync();
        while (!deploy.IsCompleted)
        {
            long fee = await run.PayAsync(0) - spent;
            spent += fee;
            fees.AddRange(fee == fees[^1] ? [] : [fee]);
        }

        await deploy;
        Assert.Equal([1, 2, 1], fees);
        await run.Cluster.VerifyReplicasAsync();

        async Task DeployAsync()
        {
            await run.RollAsync<FeeWallet>(run.Nodes);
            await run.RollAsync<Wallet>(run.Nodes);
        }
    });

    [Fact]
    public Task AcceptedReplay_IsNotUsed_WhileAMemberHasTheState() => RunAsync(3, async run =>
    {
        run.AcceptReplay = $"{BuildRevision.Of(new MachineType<FeeWallet>()).Own}";
        await run.RollAsync<FeeWallet>(run.Nodes);

        Assert.Equal(1013, await run.PayAsync(10));
        Assert.DoesNotContain(run.Log, line => line.Contains("again with changed code", StringComparison.Ordinal));
    });

    [Fact]
    public Task Canary_IsNotPromotedByAStop_AndCanBeTakenBack() => RunAsync(3, async run =>
    {
        await run.RollAsync<FeeWallet>(run.Nodes[0]);
        await run.Nodes[1].StopAsync();
        await run.WaitAsync(15);
        Assert.Equal(1012, await run.PayAsync(10));

        await run.RollAsync<Wallet>(run.Nodes[1], run.Nodes[0]);
        Assert.Equal((1023, 0), (await run.PayAsync(10), run.Switches));
        await run.Cluster.VerifyReplicasAsync();
    });

    [Fact]
    public Task Canary_LeavesUnusedPartitionsToTheMajoritysBuild() => RunAsync(3, async run =>
    {
        await run.RollAsync<FeeWallet>(run.Nodes[0]);
        await run.Client.Admin.CreateRingAsync("Wallet", 6, 3, "unused");
        await run.Cluster.UntilAsync("the canary to lead", () => Enumerable.Range(2, 6).Any(group => run.Cluster.LeaderOf(group) == run.Nodes[0]));

        var ring = new DikeCallOptions { Ring = "unused" };
        long[] fees = await Task.WhenAll(Enumerable.Range(0, 40).Select(key => run.Client.Wallet($"k{key}", ring).PayAsync(0)));
        Assert.Equal((1, 0), (fees.Max(), run.Switches));
    });

    [SlowFact]
    public Task Canary_CompactsItsLog_WithTheLeadersSnapshot() => RunAsync(3, async run =>
    {
        await run.RollAsync<WideWallet>(run.Nodes[0]);
        RingCore canary = ReplicaOn(run.Nodes[0]);
        long saved = canary.Log.Replica.Snapshot!.Slot.Value;
        for (int round = 0; round < 20; round++)
        {
            await Task.WhenAll(Enumerable.Range(0, 500).Select(_ => run.PayAsync(1, new string('k', 500))));
        }

        await run.Cluster.UntilAsync("the compaction", () => canary.Log.Replica.Snapshot.Slot.Value > saved);
        Assert.Equal(DeployStage.Standby, canary.Log.Deploy.Status!.Stage);
        Assert.Equal([DeployState.Standby, DeployState.None, DeployState.None], run.Nodes.Select(node => node.Shard!.Health.Deploy));
    });

    [Fact]
    public Task AmbiguousChange_IsRefusedByTheFirstNode_WhileTheOthersServe() => RunAsync(3, async run =>
    {
        await run.WaitAsync(0.1);
        var error = await Assert.ThrowsAsync<DikeConfigurationException>(() => run.RollAsync<RenamedWallet>(run.Nodes[0]));
        Assert.Contains("RenamedFrom", error.Message, StringComparison.Ordinal);

        // An empty node has no snapshot to try at its start.
        run.Nodes[0].Wipe();
        await run.StartAsync<RenamedWallet>(run.Nodes[0]);
        Assert.Contains("RenamedFrom", await run.RefusalAsync(run.Nodes[0]), StringComparison.Ordinal);
        Assert.Equal(1012, await run.PayAsync(10));
        Assert.NotNull(run.Nodes[0].Shard!.Health.Lag);
        await run.Cluster.UntilAsync("the refusal in its health", () => run.Nodes[0].Shard!.Health.Deploy == DeployState.Refused);
    });

    [Fact]
    public Task Rollback_ThatTheFinalStateDoesNotFit_IsCancelled_UntilItFits() => RunAsync(3, async run =>
    {
        await run.RollAsync<WideWallet>(run.Nodes);
        await run.RollAsync<Wallet>(run.Nodes[0]);
        await run.Nodes[1].StopAsync();
        await run.PayAsync(int.MaxValue - 1);

        await run.StartAsync<Wallet>(run.Nodes[1]);
        await run.RefusalAsync(run.Nodes[1]);
        Assert.Equal((1002, 1), (await run.PayAsync(-int.MaxValue), run.Switches));

        await run.Cluster.UntilAsync("the switch", () => ReplicaOn(run.Nodes[1]).HasCaughtUp);
        Assert.Equal((1002, 2), (await run.SpentAsync(), run.Switches));
    });

    [Fact]
    public Task NondeterministicMigration_IsNeverActivated() => RunAsync(3, async run =>
    {
        await run.RollAsync<RandomWallet>(run.Nodes[0]);
        await run.StartAsync<RandomWallet>(run.Nodes[1]);

        Assert.Contains("different results", await run.RefusalAsync(run.Nodes[1]), StringComparison.Ordinal);
        Assert.Equal((1012, 0), (await run.PayAsync(10), run.Switches));
    });

    [Fact]
    public Task Move_KeepsTheLastReplicaThatApplies() => RunAsync(
        3,
        async run =>
        {
            (VirtualNode from, VirtualNode to) = (run.Leader, run.Followers[0]);
            await run.RollAsync<FeeWallet>(to);
            await run.Cluster.Admin.MoveReplicaAsync("Wallet", 0, from.Name, to.Name, CancellationToken.None);
            await run.WaitAsync(10);
            Assert.Equal((1012, from), (await run.PayAsync(10), run.Leader));

            await run.RollAsync<FeeWallet>(from);
            await run.Cluster.UntilAsync("the move", () => run.Leader == to);
            Assert.Equal(1024, await run.PayAsync(10));
        },
        replicas: 1);

    [Fact]
    public Task NewNodes_CanReplaceAllOldOnes() => RunAsync(3, async run =>
    {
        foreach (VirtualNode old in run.Nodes)
        {
            VirtualNode added = run.Cluster.AddNode();
            await run.StartAsync<FeeWallet>(added);
            await run.Cluster.WaitAsync("the join", status => status.Nodes.Any(node => node.Name == added.Name && node.State == NodeState.Active));
            await run.Cluster.Admin.RemoveNodeAsync(old.Name, cancellationToken: CancellationToken.None);
            await run.Cluster.WaitAsync("the removal", _ => old.WasRefused);
        }

        Assert.Equal(1013, await run.PayAsync(10));
    });
}
