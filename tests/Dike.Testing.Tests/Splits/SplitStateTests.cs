using Dike.Testing.Tests.Erasure;
using Dike.Testing.Tests.Uniqueness;
using Dike.Testing.Workloads;
using Dike.Uniqueness;

namespace Dike.Testing.Tests.Splits;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>What keys have stored is still theirs after a split.</summary>
public sealed class SplitStateTests : SplitCluster
{
    /// <summary>In these seeds a transaction's form from before the split still holds its idempotency key when the new form arrives.</summary>
    [SlowTheory]
    [InlineData(401919)]
    [InlineData(500349)]
    public Task IdempotentTransaction_UnderWayInAnotherRing_IsNotTakenForAReuse(int seed) => Workloads.GrowthWorkload.Draw(seed).RunAsync();

    private static readonly DikeCallOptions Once = new() { IdempotencyKey = "once" };

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task States_SurviveTwoSplitsAndACrash(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        await Task.WhenAll(Keys.Select((key, number) => Client.Stall(key).AddAsync(number)));

        await SplitAsync(2);
        await AddToAllAsync(100);
        await SplitAsync(6);
        await CrashAsync();

        Assert.Equal(Enumerable.Range(101, Keys.Length), await AddToAllAsync(1));
        Assert.Equal(Keys, await Client.StallPartitions().KeysAsync().Order().ToArrayAsync());
        Assert.Equal(Keys.Length, await Client.StallPartitions().CountAsync());
        await Cluster.VerifyReplicasAsync();
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task PartitionsWithoutKeys_Serve(bool isOnDisk)
    {
        await StartAsync(isOnDisk);

        await SplitAsync();
        await Cluster.SnapshotAndRestoreAsync();

        Assert.Equal(0, await Client.StallPartitions().CountAsync());
        await AddToAllAsync(1);
        await AssertStocksAsync(1);
    }

    [Fact]
    public async Task Indexes_OfCommands_KeepRising_AndNewIdsDiffer()
    {
        await StartAsync();
        long[] before = await OnAllAsync(key => Client.Stall(key).StampAsync());
        Guid[] ids = await OnAllAsync(key => Client.Stall(key).DrawAsync());

        await SplitAsync();

        Assert.True((await OnAllAsync(key => Client.Stall(key).StampAsync())).Min() > before.Max());
        Assert.Distinct(ids.Concat(await OnAllAsync(key => Client.Stall(key).DrawAsync())));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task IdempotencyKeys_ReplayTheirResults(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        int[] first = await AddToAllAsync(1, Once);
        await AddToAllAsync(10);

        await SplitAsync();

        Assert.Equal(first, await AddToAllAsync(1, Once));
        await AssertStocksAsync(11);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task IdempotencyKey_OfATransaction_ReplaysItsResults_AfterEachSplit(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        await Task.WhenAll(Keys.Select((key, number) => Client.Stall(key).AddAsync(number)));
        var later = new DikeCallOptions { IdempotencyKey = "later" };
        int[] first = await AddTogetherAsync(Once);

        await SplitAsync(2);
        Assert.Equal(first, await AddTogetherAsync(Once));
        int[] second = await AddTogetherAsync(later);
        await SplitAsync(4);

        Assert.Equal(first, await AddTogetherAsync(Once));
        Assert.Equal(second, await AddTogetherAsync(later));
        Assert.Equal(Enumerable.Range(200, Keys.Length), await OnAllAsync(key => Client.Stall(key).StockAsync()));

        async Task<int[]> AddTogetherAsync(DikeCallOptions options)
        {
            var results = await Client.TransactAsync(all => Array.ConvertAll(Keys, key => all.Stall(key).Add(100)), options);
            return [.. results.Select(result => result.Value)];
        }
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task UniqueValues_StayTaken_AlsoAfterASplitOfTheRegistry(bool isOnDisk)
    {
        await StartAsync<Member>(isOnDisk, node => node.StateMachines.AddUniqueValues(ring => ring.Partitions = 1));
        await OnAllAsync(key => Client.Member(key).SetEmailAsync($"{key}@shop"));

        foreach (string ring in (string[])[nameof(Member), UniqueContract.Name])
        {
            await SplitAsync(4, ring);

            Assert.Equal(Keys, await OnAllAsync(async key => await Client.MemberPartitions().OwnerOfEmailAsync($"{key}@shop") ?? ""));
            CommandRejectedException[] refusals = await OnAllAsync(key => RejectionAsync(Client.Member($"rival {key}").SetEmailAsync($"{key}@shop")));
            Assert.All(refusals, refusal => Assert.Equal("unique-taken", refusal.RejectionCode));
        }

        await OnAllAsync(key => Client.Member(key).SetEmailAsync($"{key}@home"));
        await OnAllAsync(key => Client.Member($"rival {key}").SetEmailAsync($"{key}@shop"));
        Assert.Equal("rival k03", await Client.MemberPartitions().OwnerOfEmailAsync("k03@shop"));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ErasedKeys_StayErased_AndAPurgeRemovesTheirData(bool isOnDisk)
    {
        await StartAsync<Lodger>(isOnDisk);
        await OnAllAsync(key => Client.Lodger(key, Once).JoinAsync("secret"));
        await OnAllAsync(key => Client.Lodger(key).EraseAsync(null));
        await Client.Lodger("host").JoinAsync("public");

        await SplitAsync(4, nameof(Lodger));
        await OnAllAsync(key => Client.Lodger("host").InviteAsync(key));
        await SettleAsync();

        Assert.Equal(["host"], await Client.LodgerPartitions().KeysAsync().ToArrayAsync());
        await OnAllAsync(key => Assert.ThrowsAsync<ReplyFailedException>(() => Client.Lodger(key, Once).JoinAsync("secret")));
        await Admin.DiscardAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await Admin.PurgeAsync();
        await Task.WhenAll(Cluster.Nodes.Select(node => node.KillAsync()));
        Assert.All(Cluster.Nodes, node => Assert.Empty(DiskSearch.Find(node.Node, "secret")));
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Backup_TakenAfterASplit_Restores(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        int[] first = await AddToAllAsync(1, Once);
        await OnAllAsync(key => Client.Stall(key).AddLaterAsync(10));
        await SplitAsync();
        await AddToAllAsync(100);
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(Client, backup);

        await StartAsync(new DikeTestClusterOptions { Seed = 2 }.AddStateMachine<Stall>(ring => ring.Partitions = 4));
        backup.Position = 0;
        await DikeBackup.RestoreAsync(Client, backup);

        Assert.Equal(first, await AddToAllAsync(1, Once));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));
        await AssertStocksAsync(111);
        Assert.Equal(3 * Keys.Length, await Client.StallEvents().ReadHistoryAsync().CountAsync());
    }
}
