using Dike.TestCluster.Tests.Backup;
using Dike.Testing;
using static Dike.TestCluster.Tests.Operations.Supplier;

namespace Dike.TestCluster.Tests.Operations;

public sealed class OutboxBackupTests
{
    /// <summary>A backup of <see cref="Supplier.StartStuckAsync"/>.</summary>
    private static byte[] Stored => File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Backup", "format3-outbox.dikebak"));

    [Fact]
    public async Task Restore_KeepsPendingWork_AndPausesEffects()
    {
        var supplier = new Supplier();
        await using DikeTestCluster source = await new Supplier().StartStuckAsync(), target = await supplier.StartAsync();
        Guid id = await source.Client.Depot("c", new() { IdempotencyKey = "once" }).OrderAsync(8);
        byte[] file = await source.Client.BackUpAsync();

        BackupInfo info = await target.Client.RestoreAsync(file);
        await target.SnapshotAndRestoreAsync();
        await target.Client.Admin.CreateRingAsync("Depot", 1, 3, "far");
        await SettleAsync(target);

        Assert.Equal(5, file[7]);
        Assert.Equal(new BackupRing("Depot", "Depot", 4, 3, 3, 0) { Messages = 1, Effects = 2, DeadLetters = 1 }, info.Rings.Single());
        Assert.Equal("Depot", info.PausedRings.Single());
        Assert.Matches("dike outbox resume", info.Notices.Single());
        Assert.Equal(id, await target.Client.Depot("c", new() { IdempotencyKey = "once" }).OrderAsync(8));
        Assert.Equal(2, await target.Client.Depot("b", new() { Ring = "far" }).StockAsync());
        Assert.Empty(supplier.Sales);

        await target.Client.Admin.ResumeEffectsAsync();
        await SettleAsync(target);
        Assert.Contains(id, supplier.Sales);
        Assert.Equal(8, await target.Client.Depot("c").StockAsync());
    }

    [Fact]
    public async Task StoredBackup_WithALaterBuild_ConvertsEachItemOnce()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<DepotOfCrates>();

        await cluster.Client.RestoreAsync(Stored);
        await cluster.Client.Admin.CreateRingAsync("Depot", 1, 3, "far");
        await cluster.Client.Admin.ResumeEffectsAsync();
        await cluster.Client.Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await SettleAsync(cluster);

        Assert.Equal(10 - 2 - 4, await cluster.Client.DepotOfCrates("a").StockAsync());
        Assert.Equal(20, await cluster.Client.DepotOfCrates("b", new() { Ring = "far" }).StockAsync());
        Assert.Equal(40, await cluster.Client.DepotOfCrates("shut").StockAsync());
        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task MethodIsMissingOrOfTheOtherKind_NothingIsRestored()
    {
        Assert.Matches("runs Buy, which is missing", await RefusalAsync<DepotWithoutBuy>(Stored));
        Assert.Matches("Depot.Buy as an effect", await RefusalAsync<DepotThatBuysByCommand>(Stored));
        Assert.Matches("Note.Append as a command", await RefusalAsync<NoteThatAppendsByEffect>(Backups.Stored));
    }

    [Fact]
    public async Task OneOfTwoRings_BackupAndRestoreSayWhatThatMeans()
    {
        await using DikeTestCluster source = await new Supplier().StartStuckAsync(), target = await new Supplier().StartAsync();
        await source.Client.Admin.CreateRingAsync("Depot", 1, 3, "far");
        await SettleAsync(source);
        using var file = new MemoryStream();

        BackupInfo info = await DikeBackup.CreateAsync(source.Client, file, new BackupOptions { Rings = { "far" }, AcceptWarnings = true });

        Assert.Matches("lost or repeated", info.Notices.Single());
        Assert.Matches("not sent again", (await target.Client.RestoreAsync(file.ToArray())).Notices[0]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RingThatTheBackupLacks_IsPausedToo_UnlessTheClusterIsInUse(bool isInUse)
    {
        var supplier = new Supplier();
        await using DikeTestCluster cluster = await supplier.StartAsync(node => node.Cluster.WaitForRestore = !isInUse);
        await cluster.Client.Admin.CreateRingAsync("Depot", 1, 3, "far");
        IDepot far = cluster.Client.Depot("b", new() { Ring = "far" });
        await (isInUse ? far.ShutAsync(false) : Task.CompletedTask);

        BackupInfo info = await cluster.Client.RestoreAsync(Stored);
        await far.OrderAsync(1);
        await SettleAsync(cluster);

        Assert.Equal(isInUse ? ("Depot", 1) : ("Depot far", 0), (string.Join(' ', info.PausedRings), supplier.Sales.Count));
    }

    private static async Task<string> RefusalAsync<T>(byte[] file)
        where T : class, IStateMachine<T>
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<T>(nodes: 1);
        ContractMismatchException refusal = await Assert.ThrowsAsync<ContractMismatchException>(() => cluster.Client.RestoreAsync(file));
        Assert.Equal(Outcome.NotApplied, refusal.Outcome);
        return refusal.Message;
    }
}
