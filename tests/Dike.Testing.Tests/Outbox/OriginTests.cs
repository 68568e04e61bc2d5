using Dike.Node;
using Dike.Node.Replicated;
using Dike.Node.Tests.Wire;
using Dike.Testing.Tests.Deploys;
using Dike.Wire;

namespace Dike.Testing.Tests.Outbox;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>A cluster is backed up and runs on. Another restores the backup, and must make the same calls under the same ids.</summary>
public sealed class OriginTests
{
    private const string Fixture = "format5-origins.dikebak";

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(2, false)]
    [InlineData(6, true)]
    public async Task Restore_RepeatsEveryCallUnderItsFirstId(int partitions, bool inTransaction)
    {
        byte[] file = [];
        (Guid[] Started, string[] Secrets, Guid[] Guids) drawn = ([], [], []);
        HashSet<(string Way, Guid Id)> first = await RunAsync(3, 2, async run =>
        {
            await (inTransaction ? JoinInTransactionAsync(run) : run.Client.Club("key").JoinAsync());
            await run.Cluster.SnapshotAndRestoreAsync(run.Nodes);
            file = await BackUpAsync(run);

            // The restore loses this command, which keeps the schedule's times and so its origin.
            await run.Client.Club("key").SubscribeAsync();
            await LiveAsync(run);
            drawn = await run.Client.Club("key").DrawnAsync();
        });

        HashSet<(string Way, Guid Id)> second = await RunAsync(1, partitions, async run =>
        {
            await RestoreAsync(run, file, partitions);
            await LiveAsync(run);
            (Guid[] started, string[] secrets, Guid[] guids) = await run.Client.Club("key").DrawnAsync();
            Assert.Equal(drawn.Started, started);
            Assert.Equal(drawn.Secrets, secrets.Distinct());
            Assert.NotEqual(drawn.Guids, guids);
        });

        Assert.Equal(
            "check|dead letter|fee 10|other machine|request|request|result|schedule|schedule|second timer|twin|twin",
            string.Join('|', first.Select(charge => charge.Way).Order(StringComparer.Ordinal)));
        Assert.Equal(first.Count, first.DistinctBy(charge => charge.Id).Count());
        Assert.Equal(first.Order(), second.Order());
        Assert.Equal(5, file["DIKEBAK".Length]);
    }

    [Fact]
    public async Task CallWithOtherArguments_GetsAnotherId_AndTheRestKeepTheirs()
    {
        byte[] file = [];
        HashSet<(string Way, Guid Id)> first = await RunAsync(1, 2, async run =>
        {
            await run.Client.Club("key").JoinAsync();
            file = await BackUpAsync(run);
            await run.Client.Club("key").SetFeeAsync(20);
            await LiveAsync(run);
        });

        HashSet<(string Way, Guid Id)> second = await RunAsync(1, 2, async run =>
        {
            await RestoreAsync(run, file, 2);
            await LiveAsync(run);
        });

        Assert.Equal("fee 10", Assert.Single(second.ExceptBy(first.Select(charge => charge.Id), charge => charge.Id)).Way);
    }

    [Fact]
    public Task Rollback_RunsAHeldCommandAgain_WithItsIds() => RunAsync(1, 2, async run =>
    {
        await run.Client.Club("key").JoinAsync();
        await run.Cluster.AdvanceAsync(TimeSpan.FromMinutes(31));
        (Guid[] started, string[] secrets, _) = await run.Client.Club("key").DrawnAsync();

        await Assert.ThrowsAsync<CommandFailedException>(() => run.Client.Club("key").FailAsync());

        Assert.Equal(started, (await run.Client.Club("key").DrawnAsync()).Started);
        Assert.Equal(secrets, (await run.Client.Club("key").DrawnAsync()).Secrets);
    });

    [Fact]
    public async Task StoredBackup_GivesItsRecordedIds()
    {
        byte[] file = await File.ReadAllBytesAsync(Path.Combine(AppContext.BaseDirectory, "Outbox", Fixture));

        HashSet<(string Way, Guid Id)> charges = await RunAsync(1, 2, async run =>
        {
            await RestoreAsync(run, file, 2);
            await LiveAsync(run);
        });

        GoldenFile.Matches("Outbox/RestoredIds.hex", [.. charges.Order().SelectMany(charge => charge.Id.ToByteArray())]);
    }

    [Fact]
    public void ItemsAndDeliveries_KeepTheirBytes()
    {
        var origin = new IdSecret(new UInt128(1, 2));
        var effect = new OutboxItem(WorkKind.Effect, "key", 5, new byte[] { 3 }) { IdOrigin = origin, Stop = EffectStop.Retries };
        var letter = new Letter(1, "from", new(5, "to", new byte[] { 3 }));
        ReadOnlyMemory<byte> item = Payloads.Encode(writer => OutboxCodec.Write(writer, effect));
        ReadOnlyMemory<byte> delivery = new Delivery(SystemCommandKind.Messages, 1, 77, "far", [letter, letter with { Origin = origin }]).Encode();

        GoldenFile.Matches("Outbox/Origins.hex", [.. item.Span, .. delivery.Span]);
        Assert.Equal(origin, Payloads.Decode(item, OutboxCodec.Read).IdOrigin);
        Assert.Equal([null, origin], ((Delivery)SystemCommands.Decode(delivery.Span)).Letters.Select(one => one.Origin));
    }

    private static async Task<HashSet<(string Way, Guid Id)>> RunAsync(int nodes, int partitions, Func<DeployScript, Task> script)
    {
        var bank = new ClubBank();
        await PostOffice.RunAsync(nodes, Build, (run, _) =>
        {
            run.Cluster.Services = bank;
            return script(run);
        });
        return bank.Charges;

        void Build(StateMachineCollection machines) =>
            machines.Add<Wallet>().Add<Club>(ring => ring.Partitions = partitions).Add<Treasury>(ring => ring.Partitions = 1);
    }

    private static Task JoinInTransactionAsync(DeployScript run) => run.Client.TransactAsync(transaction =>
    {
        transaction.Wallet("key").Pay(1);
        transaction.Club("key").Join();
    });

    /// <summary>The timers fire, the schedule runs twice, and an operator retries the timer that has failed.</summary>
    private static async Task LiveAsync(DeployScript run)
    {
        await run.Cluster.AdvanceAsync(TimeSpan.FromMinutes(140));
        await run.Client.Club("key").RepairAsync();
        await run.Client.Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await run.WaitAsync(1);
    }

    private static async Task<byte[]> BackUpAsync(DeployScript run)
    {
        using var file = new MemoryStream();
        await DikeBackup.CreateAsync(run.Client, file, new BackupOptions { Rings = { nameof(Club), nameof(Treasury) }, AcceptWarnings = true });
        return file.ToArray();
    }

    private static async Task RestoreAsync(DeployScript run, byte[] file, int partitions)
    {
        var options = new RestoreOptions { Partitions = { [nameof(Club)] = partitions }, AcceptWarnings = true };
        BackupInfo info = await DikeBackup.RestoreAsync(run.Client, new MemoryStream(file), options);
        Assert.Contains(info.Notices, notice => notice.Contains("gets a new id", StringComparison.Ordinal));
        await run.Client.Admin.ResumeEffectsAsync();
    }
}
