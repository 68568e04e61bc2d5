using Dike.TestCluster.Tests.Backup;
using Dike.Testing;
using static Dike.TestCluster.Tests.Backup.Backups;
using static Dike.TestCluster.Tests.Operations.Supplier;

namespace Dike.TestCluster.Tests.Operations;

public sealed class MorePartitionsTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 40).Select(key => $"k{key}")];
    private static readonly DikeCallOptions Far = new() { Ring = "far" };

    [SlowFact]
    public async Task StatesTimersAndIdempotencyKeys_FollowTheirKeys_AlsoAfterAnInterruption()
    {
        await using DikeTestCluster source = await StartAsync(), target = await StartWithAsync<Note>(12);
        await source.Client.FillAsync(40, 20_000);
        await source.Client.FillAsync(40, 20_000);
        await Task.WhenAll(Keys.Select(key => source.Client.Note(key).AppendLaterAsync("late", TimeSpan.FromHours(1))));
        var stamps = await StampAllAsync(source, "once");
        byte[] file = await source.Client.BackUpAsync();
        RestoreOptions interrupted = new() { Partitions = { ["Note"] = 12 }, Progress = new Interruption() };

        await Assert.ThrowsAsync<IOException>(() => DikeBackup.RestoreAsync(target.Client, new MemoryStream(file), interrupted));
        BackupInfo info = await RaiseAsync(target, file, "Note", 12);

        Assert.Matches("12 partitions instead of 4", info.Notices.Single());
        Assert.Equal(stamps, await StampAllAsync(target, "once"));
        await source.AdvanceTimeAsync(TimeSpan.FromHours(2));
        await target.AdvanceTimeAsync(TimeSpan.FromHours(2));
        Assert.Equal(await ReadAllAsync(source), await ReadAllAsync(target));
        Assert.True((await StampAllAsync(target, "new")).Min(stamp => stamp.Index) > stamps.Max(stamp => stamp.Index));
        await target.VerifyReplicasAsync();

        static Task<string[]> ReadAllAsync(DikeTestCluster cluster) => Task.WhenAll(Keys.Select(key => cluster.Client.Note(key).ReadAsync()));

        static Task<(long Index, DateTimeOffset Time)[]> StampAllAsync(DikeTestCluster cluster, string once) =>
            Task.WhenAll(Keys.Select(key => cluster.Client.Note(key, new() { IdempotencyKey = once }).StampAsync()));
    }

    [SlowFact]
    public async Task EffectsAndDeadLetters_RunOnce_AlsoInALaterBuild()
    {
        await using DikeTestCluster source = await new Supplier { IsDown = true }.StartAsync(), target = await StartWithAsync<DepotOfCrates>(16);
        foreach (string key in Keys)
        {
            await source.Client.Depot(key).OrderAsync(1);
            await source.Client.Depot(key).ShutAsync(true);
            await source.Client.Depot("sender").MoveAsync("Depot", key, 2);
        }

        await SettleAsync(source);
        await RaiseAsync(target, await source.Client.BackUpAsync(), "Depot", 16);
        await target.SnapshotAndRestoreAsync();
        await target.Client.Admin.ResumeEffectsAsync();
        await target.Client.Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await SettleAsync(target);

        Assert.All(await Task.WhenAll(Keys.Select(key => target.Client.DepotOfCrates(key).StockAsync())), stock => Assert.Equal(30, stock));
    }

    [SlowFact]
    public async Task MessagesFromAnotherRing_ArriveOnce()
    {
        await using DikeTestCluster source = await new Supplier().StartAsync(), target = await new Supplier().StartAsync();
        await source.Client.Admin.CreateRingAsync("Depot", 2, 3, "far");
        for (int round = 0; round < 30; round++)
        {
            await Task.WhenAll(Keys.Select(key => source.Client.Depot(key).MoveAsync("far", key, 1)));
        }

        BackupInfo info = await RaiseAsync(target, await source.Client.BackUpAsync(), "far", 8);
        await SettleAsync(target);

        Assert.True(info.Rings.Sum(ring => ring.Messages) > 0);
        Assert.All(await Task.WhenAll(Keys.Select(key => target.Client.Depot(key, Far).StockAsync())), stock => Assert.Equal(30, stock));
    }

    [SlowFact]
    public async Task Events_KeepTheirIds_AndAConsumerGetsOnlyTheRest()
    {
        using Books before = new(), after = new();
        await using DikeTestCluster source = await before.StartAsync<Till>();
        await using DikeTestCluster target = await after.StartAsync<Till>(seed: 2);
        await source.Client.Admin.CreateRingAsync("Till", 2, 3, "far");
        await Task.WhenAll(Keys.Select(key => source.Client.Till(key, Far).SellAsync(1)));
        await SettleAsync(source);
        await source.Client.Admin.PauseConsumerAsync("books");
        await Task.WhenAll(Keys.Select(key => source.Client.Till(key, Far).SellAsync(2)));

        await RaiseAsync(target, await source.Client.BackUpAsync(), "far", 8);
        await target.Client.Admin.ResumeEffectsAsync();
        await target.Client.Admin.ResumeConsumerAsync("books");
        await SettleAsync(target);

        foreach (string key in Keys)
        {
            Guid[] ids = [.. (await EventBackupTests.HistoryAsync(source.Client.TillEvents(key, Far))).Select(one => one.Id)];
            Assert.Equal(ids, (await EventBackupTests.HistoryAsync(target.Client.TillEvents(key, Far))).Select(one => one.Id));
            Assert.Equal(ids[^1], after.Events.Single(one => one.Key == key).Id);
        }
    }

    [Fact]
    public async Task Indexes_FindEachKeyOnce()
    {
        await using DikeTestCluster source = await StartWithAsync<Resident>(2), target = await StartWithAsync<Resident>(8);
        await Task.WhenAll(Keys.Select((key, number) => source.Client.Resident(key).MoveAsync(number < 10 ? "Oslo" : "Rome")));

        await RaiseAsync(target, await source.Client.BackUpAsync(), "Resident", 8);

        Assert.Equal(Keys[..10], await target.Client.ResidentPartitions().ByCity("Oslo").KeysAsync().Order().ToListAsync());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Note", 6, "Choose a multiple of 4")]
    [InlineData("Note", 2, "Choose a multiple of 4")]
    [InlineData("Note", 0, "Choose a multiple of 4")]
    [InlineData("Note", 8192, "up to 4096")]
    [InlineData("note", 8, "Its rings are: Note")]
    [InlineData("Note", 4, "--partitions Note=8")]
    [InlineData("Note", 16, "Partitions = 16")]
    public async Task WrongCount_IsRefused_AndTheRightOneStillWorks(string ring, int count, string advice)
    {
        await using DikeTestCluster cluster = await StartWithAsync<Note>(8);

        Assert.Matches(advice, await RefusalAsync(cluster, Stored, ring, count));

        await RaiseAsync(cluster, Stored, "Note", 8);
        Assert.Equal("beta", await cluster.Client.Note("é").ReadAsync());
    }

    [Fact]
    public async Task MessageUnderWayOrSharedState_IsRefused()
    {
        await using DikeTestCluster stuck = await new Supplier().StartStuckAsync(), shared = await StartWithAsync<Census>(2);

        Assert.Matches("key 'a' has a message under way", await RefusalAsync(stuck, await stuck.Client.BackUpAsync(), "Depot", 8));
        Assert.Matches("StateScope.Partition", await RefusalAsync(shared, await shared.Client.BackUpAsync(), "Census", 8));
    }

    private static Task<DikeTestCluster> StartWithAsync<T>(int partitions)
        where T : class, IStateMachine<T> =>
        DikeTestCluster.StartAsync(new DikeTestClusterOptions().AddStateMachine<T>(ring => ring.Partitions = partitions));

    private static Task<BackupInfo> RaiseAsync(DikeTestCluster cluster, byte[] file, string ring, int count) =>
        DikeBackup.RestoreAsync(cluster.Client, new MemoryStream(file), new() { Partitions = { [ring] = count } });

    private static async Task<string> RefusalAsync(DikeTestCluster cluster, byte[] file, string ring, int count) =>
        (await Assert.ThrowsAsync<DikeConfigurationException>(() => RaiseAsync(cluster, file, ring, count))).Message;

    private sealed class Interruption : IProgress<BackupProgress>
    {
        public void Report(BackupProgress value)
        {
            if (value.Stage == BackupStage.Restoring)
            {
                throw new IOException("interrupted");
            }
        }
    }
}

[StateMachine]
[StateIndex("ByCity", nameof(_city))]
internal sealed partial class Resident
{
    private string _city = "";

    [Command]
    public void Move(string city) => _city = city;
}

[StateMachine(Scope = StateScope.Partition)]
internal sealed partial class Census
{
    private int _count;

    [Command]
    public int Add() => ++_count;
}
