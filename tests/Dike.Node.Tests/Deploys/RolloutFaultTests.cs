using Dike.Node.Groups;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Testing.Workloads;
using static Dike.Node.Tests.Deploys.KittyScript;

namespace Dike.Node.Tests.Deploys;

/// <summary>Faults in the middle of a rolling deploy.</summary>
public sealed class RolloutFaultTests
{
    [SlowFact]
    public Task MixedStores_AgreeOnANewField_WhileTransactionsArePrepared() => RunAsync(3, async run =>
    {
        run.Configure = (node, options) =>
            options.RecordStore = node == run.Nodes[0] ? new RecordStoreSetup(_ => node.Disk.OpenRecords(), false) : null;
        await run.RollAsync(Old, run.Nodes[0]);
        Task rollout = run.RollAsync(Edited, run.Nodes);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
        {
            while (!rollout.IsCompleted)
            {
                await run.TransferAsync(First, Second, 1);
                await run.TransferAsync(Second, First, 1);
            }
        }));

        await rollout;
        Assert.Equal((300, 300), await run.BalancesAsync());
        Assert.DoesNotContain(run.Log, line => line.Contains("different results", StringComparison.Ordinal));
    });

    [SlowFact]
    public Task SecondNode_DoesNotCountAsCaughtUp_WhileTheFirstIsCutOff() => RunAsync(3, async run =>
    {
        await run.RollAsync(Edited, run.Nodes[0]);
        await run.Nodes[1].StopAsync();
        run.Cluster.Partition([run.Nodes[0]]);
        await run.StartAsync(Edited, run.Nodes[1]);
        await run.WaitAsync(10);
        Assert.Contains("none of those may stop", run.Nodes[1].Shard!.Health.Lag, StringComparison.Ordinal);

        run.Cluster.Network.Heal();
        await run.Cluster.UntilAsync("the health check", () => run.Nodes[1].Shard!.Health.Lag is null);
        run.Nodes[2].Kill();
        Assert.Equal((300, 300), await run.BalancesAsync());
    });

    [SlowFact]
    public Task CommandThatCrashesTheLastOldNode_IsNotTriedByTheOthers() => RunAsync(3, async run =>
    {
        run.Cluster.AllowHalts();
        await run.RollAsync(Unrelated, run.Nodes[0]);
        await run.Nodes[1].StopAsync();
        Task<int> crashing = run.In(First).DepositAsync(13);
        for (int restarts = 0; run.Nodes[2].ReplicaOf(First)?.Log.Loop.QuarantineReason is null; restarts++)
        {
            Assert.InRange(restarts, 0, 10);
            await run.WaitAsync(0.3);
            await run.StartAsync(Old, run.Nodes[2]);
            await run.WaitAsync(2);
        }

        await run.StartAsync(Unrelated, run.Nodes[1]);
        Assert.Contains("crashes the process, and is the same in this build", await run.RefusalAsync(First), StringComparison.Ordinal);
        await Assert.ThrowsAnyAsync<DikeException>(() => crashing);

        static void Unrelated(StateMachineCollection machines) => machines.Add<Wallet>().Add(EditedBuild.Of<Kitty, CappedKitty>("Give"));
    });

    [Fact]
    public void Replica_CatchesUpWithALaterLeader_WhoseLogIsShorter()
    {
        var leadership = new Leadership(null!, null!);
        foreach (long last in (long[])[76, 75, 90])
        {
            leadership.OnReceived(new Effects { Synchronised = new Slot(last) });
        }

        Assert.Equal((false, true), (leadership.HasPassedStart(new Slot(74)), leadership.HasPassedStart(new Slot(75))));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public Task LastOldNode_ThatReturnsEmpty_HandsTheStateOver(bool returnsEdited) => RunAsync(3, async run =>
    {
        VirtualNode last = run.Nodes[2];
        await run.RollAsync(Edited, run.Nodes[0]);
        await run.Nodes[1].StopAsync();
        await run.TransferAsync(First, Second, 250);
        last.Wipe();
        await run.StartAsync(Edited, run.Nodes[1]);
        if (returnsEdited)
        {
            await run.StartAsync(Edited, last);
            Assert.Contains("start the previous build once", await run.RefusalAsync(Second), StringComparison.Ordinal);
        }

        await run.RollAsync(Old, last);
        await run.RollAsync(Edited, last);
        Assert.Equal((50, 550), await run.BalancesAsync());
        await run.Cluster.VerifyReplicasAsync();
    });
}
