using Dike.Testing;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Tests.Events;
using Dike.Testing.Virtual;

namespace Dike.Node.Tests.Deploys;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Backups after the rollback of a deploy that added a machine.</summary>
public sealed class RolledBackMachineTests
{
    [SampledTheory]
    [InlineData(1, 1, 0)]
    [InlineData(3, 3, 0)]
    [InlineData(3, 2, 0)]
    [InlineData(3, 3, 1)]
    public async Task NeverCalled_IsLeftOutAndNamed_AndTheBackupRestores(int nodes, int rolledBack, int down)
    {
        using var backup = new MemoryStream();
        await BellScript.RunAsync(
            async run =>
            {
                await run.RollAsync<Wallet>(run.Nodes[..rolledBack]);
                Array.ForEach(run.Nodes[..down], node => node.Kill());

                BackupInfo all = await DikeBackup.CreateAsync(run.Client, backup);
                BackupInfo chosen = await DikeBackup.CreateAsync(run.Client, Stream.Null, new() { Rings = { "Wallet", "Bell" } });

                Assert.Equal("Wallet", Assert.Single(all.Rings).Name);
                Assert.Matches("Ring 'Bell' is not in this backup.*empty.*dike rings delete Bell", Assert.Single(all.Notices));
                Assert.Equal(all.Notices[0], Assert.Single(chosen.Notices));
            },
            nodes: nodes);

        await using DikeTestCluster target = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<Wallet>(wallets => wallets.Partitions = 1));
        backup.Position = 0;
        await DikeBackup.RestoreAsync(target.Client, backup);
        Assert.Equal(1001, await target.Client.Wallet("key").SpentAsync());
    }

    [SampledTheory]
    [InlineData(true)]
    [InlineData(false)]
    public Task WithData_IsNeverLeftOut_ThoughOneReplicaIsEmpty(bool allRun) => BellScript.RunAsync(
        async run =>
        {
            await run.RollAsync<Wallet>(run.Nodes[0]);
            await run.RingAsync("a");
            await run.RollAsync<Wallet>(run.Nodes[1]);
            VirtualNode last = run.Nodes[2];
            await (allRun ? run.RollAsync<Wallet>(last) : last.StopAsync());

            var error = await Assert.ThrowsAsync<DikeUnavailableException>(() => DikeBackup.CreateAsync(run.Client, Stream.Null));

            Assert.Contains("To back up without ring 'Bell'", error.Message, StringComparison.Ordinal);
        },
        nodes: 3);
}
