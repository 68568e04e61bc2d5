using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Testing.Workloads;
using static Dike.Testing.Tests.Deploys.DeployScript;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Indexes;

/// <summary>Every script starts with the wallet "key", which has spent 1001.</summary>
public sealed class IndexDeployTests
{
    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Index_RemovedAndAddedAgain_HasTheWritesInBetween(bool isOnDisk) => RunAsync(3, async run =>
    {
        await FillAsync(run, 3, isOnDisk);
        await run.RollAsync<Wallet>(run.Nodes);
        Assert.Matches("has no index BySpent", await FailureAsync<ContractMismatchException>(All(run)));
        await run.PayAsync(2000, "0");
        await Task.WhenAll(run.Nodes.Select(node => node.SnapshotAsync()));
        await run.PayAsync(3000, "1");

        await run.RollAsync(machines => machines.Add(Indexed()), run.Nodes);

        Assert.Equal(["2", "key", "0", "1"], await All(run).KeysAsync().ToListAsync());
        Assert.Equal(0, run.Switches);
        Assert.Empty(await ProblemsAsync(run));
    });

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Index_Redefined_RefusesOldCallersAndCursors(bool isOnDisk) => RunAsync(3, async run =>
    {
        await FillAsync(run, 3, isOnDisk);
        string? cursor = (await All(run).KeysAsync().ToKeyPageAsync(1)).NextCursor;

        await run.RollAsync<IndexedWideWallet>(run.Nodes);

        IAsyncEnumerable<string> wide = run.Client.IndexedWideWalletPartitions().BySpent().From(2).KeysAsync();
        Assert.Equal(["1", "2", "key"], await wide.ToListAsync());
        Assert.Matches("other members, types", await FailureAsync<ContractMismatchException>(All(run)));
        await Assert.ThrowsAsync<ArgumentException>("cursor", () => wide.ToKeyPageAsync(1, cursor));
    });

    [Fact]
    public Task Enum_MayGrow_ButAReorderedOneRefusesOldCallers() => RunAsync(1, async run =>
    {
        await run.RollAsync(machines => machines.Add<Wallet>().Add<GrownBill>(ring => ring.Partitions = 1), run.Nodes);
        await run.Client.Bill("paid").SetAsync(Stage.Paid);
        await run.Client.Bill("open").SetAsync(Stage.Open);
        Assert.Equal([("paid", Stage.Paid)], await run.Client.BillPartitions().ByStage(Stage.Paid).ReadAsync().ToListAsync());

        await run.RollAsync(machines => machines.Add<Wallet>().Add<SwappedBill>(ring => ring.Partitions = 1), run.Nodes);

        Assert.Equal(["paid"], await run.Client.SwappedBillPartitions().ByStage(SwappedStage.Paid).KeysAsync().ToListAsync());
        Assert.Matches("enum values", await FailureAsync<ContractMismatchException>(run.Client.BillPartitions().ByStage(Stage.Paid)));
    });

    [SlowFact]
    public Task OnDisk_RestartsAndACodeDeploy_NeedNoBuild() => RunAsync(3, async run =>
    {
        await FillAsync(run, 20, isOnDisk: true);
        string? cursor = (await All(run).Descending().KeysAsync().ToKeyPageAsync(1)).NextCursor;
        foreach (VirtualNode node in run.Nodes)
        {
            await run.RollAsync<IndexedFeeWallet>(node);
            for (int left = 4; left > 0; left--)
            {
                await run.PayAsync(100, "0");
                await run.Leader.SnapshotAsync();
                await run.WaitAsync(1);
            }
        }

        // The query's result has another type on the nodes.
        Assert.Equal([new("19", 20), new("18", 19)], (await All(run).Descending().SpentAsync().ToKeyPageAsync(2, cursor)).Items);
        Assert.Empty(await ProblemsAsync(run));
        Assert.All(run.Nodes, node => Assert.Equal(0, IndexOn(node)!.KeysRead));
    });

    [Fact]
    public Task Build_ShowsProgress_LetsCommandsRun_AndIsSaved() => RunAsync(1, async run =>
    {
        // The full tier needs several calls for a count.
        int keys = Tier.Pick(quick: 1_500, full: 17_000);
        foreach (int[] batch in Enumerable.Range(0, keys).Chunk(100))
        {
            await run.Client.TransactAsync(all => Array.ForEach(batch, key => all.Wallet($"{key}").Pay(0)));
        }

        UseDisk(run);
        run.Configure += (_, options) => (options.Shards, options.SimulatedRoundTime) = (1, () => TimeSpan.FromMilliseconds(5));
        MachineType slow = Indexed();
        slow.IndexSliceKeys = 1;
        await run.RollAsync(machines => machines.Add(slow), run.Nodes);
        await run.PayAsync(1, "0");
        await run.PayAsync(1, "999");
        Assert.Matches(@"building the indexes of ring 'Wallet'.* \d+ %", Assert.Single((await run.Client.Admin.GetStatusAsync())[0].Warnings));
        IDikeIndexKeys hasty = run.Client.IndexedWalletPartitions(new() { Timeout = TimeSpan.FromMilliseconds(200) }).BySpent();
        Assert.Matches(@"building the index BySpent.* \d+ %", await FailureAsync<DikeUnavailableException>(hasty));

        await run.Leader.SnapshotAsync();
        slow.IndexSliceKeys = 512;
        await run.Cluster.UntilAsync("a snapshot with the index", () => IndexOn(run.Leader)!.Entries.IsSaved);
        await run.RollAsync(machines => machines.Add(Indexed()), run.Nodes);

        Assert.Equal(keys + 1, await All(run).CountAsync());
        Assert.Equal(["0", "999", "key"], await All(run).After(1).KeysAsync().ToListAsync());
        Assert.Equal(0, IndexOn(run.Leader)!.KeysRead);
        Assert.Empty(await ProblemsAsync(run));
    });

    [Theory]
    [InlineData(false, "lacks the entry of key '0'")]
    [InlineData(true, "outdated entry of key '0'")]
    public Task Check_FindsAWrongEntryOnAFollower_WhichBuildsAgain(bool isPresent, string problem) => RunAsync(3, async run =>
    {
        await FillAsync(run, 3, isOnDisk: true);
        VirtualNode follower = run.Followers[0];
        byte[] entry = IndexOn(follower)!.Entries.Scan([], [IndexEncoding.Unreadable]).First().Bytes.ToArray();
        entry[2] = isPresent ? byte.MaxValue : entry[2];
        IndexOn(follower)!.Entries.Set(entry, isPresent);
        await run.PayAsync(0);
        await follower.SnapshotAsync();

        PartitionCheck check = (await run.Client.Admin.Cluster.CheckAsync("Wallet"))[0];

        Assert.False(check.Agrees);
        Assert.Matches($"{follower.Name}.*{problem}", Assert.Single(check.IndexProblems));
        await run.RollAsync(machines => machines.Add(Indexed()), follower);
        Assert.Empty(await ProblemsAsync(run));
    });

    [SlowFact]
    public async Task DataOfLevel3_RefusesLookUps_UntilTheLevelRises()
    {
        int? level = 3;
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<Bill>().Configure(node => node.LogAt(level)));
        await cluster.Client.Bill("k").SetAsync(Stage.Open);

        Assert.Matches("data of an old release", await FailureAsync<DikeUnavailableException>(cluster.Client.BillPartitions().ByStage()));
        Assert.All(await cluster.Client.Admin.Cluster.CheckAsync(), check => Assert.True(check.Agrees));

        level = null;
        await cluster.Nodes[0].RestartAsync();
        Assert.Equal(1, await cluster.Client.BillPartitions().ByStage().CountAsync());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(5, 1)]
    [InlineData(6, 2)]
    public async Task Store_GetsItsNewFormat_OnlyWhenNoEarlierReleaseCanReturn(int level, byte format)
    {
        VirtualNode? only = null;
        var options = new DikeTestClusterOptions { Nodes = 1 };
        options.ConfigureNode = (node, settings) => settings.RecordStore = new RecordStoreSetup(_ => (only = node).Disk.OpenRecords());
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(
            options.AddStateMachine<Bill>(ring => ring.Partitions = 1).Configure(node => node.LogAt(level)));
        await cluster.Client.Bill("k").SetAsync(Stage.Paid);
        await cluster.Client.Bill("k").SetAsync(Stage.Open);
        await cluster.SnapshotAndRestoreAsync();

        Assert.Equal(1, await cluster.Client.BillPartitions().ByStage(Stage.Open).CountAsync());
        Assert.Equal(format, only!.Disk.Records!.Find(GroupKeys.KeyOf(1, 0, []))![0]);
    }

    [Fact]
    public Task OnDisk_ALongListOfValues_IsRefused() => RunAsync(3, async run =>
    {
        UseDisk(run);
        await run.RollAsync(machines => machines.Add(Indexed()).AddRing<Post>(), run.Nodes);
        await run.Client.Post("a").SetAsync(new("7", 1, []));
        string[] authors = [.. Enumerable.Range(0, 2_001).Select(number => $"{number}")];

        Assert.Equal(1, await run.Client.PostPartitions().ByAuthor(authors[..^1]).CountAsync());
        var refusal = await Assert.ThrowsAnyAsync<DikeException>(() => run.Client.PostPartitions().ByAuthor(authors).CountAsync());
        Assert.Contains("at most 2000 values", refusal.Message, StringComparison.Ordinal);
    });

    private static MachineType Indexed() => EditedBuild.Of<Wallet, IndexedWallet>();

    private static IIndexedWalletPartitions.IRange<int> All(DeployScript run) => run.Client.IndexedWalletPartitions().BySpent();

    private static LocalIndex? IndexOn(VirtualNode node) => ReplicaOn(node).AppliedRing.States.Indexes![0];

    private static void UseDisk(DeployScript run) =>
        run.Configure = (node, options) => options.RecordStore = new RecordStoreSetup(_ => node.Disk.OpenRecords());

    private static async Task<IEnumerable<string>> ProblemsAsync(DeployScript run) =>
        (await run.Client.Admin.Cluster.CheckAsync("Wallet"))[0].IndexProblems;

    private static async Task<string> FailureAsync<TError>(IDikeIndexKeys lookup)
        where TError : DikeException =>
        Assert.IsType<TError>((await Assert.ThrowsAsync<PartitionsFailedException>(() => lookup.CountAsync())).Errors.Values.Single()).Message;

    private static async Task FillAsync(DeployScript run, int keys, bool isOnDisk)
    {
        if (isOnDisk)
        {
            UseDisk(run);
        }

        await run.RollAsync(machines => machines.Add(Indexed()), run.Nodes);
        await Task.WhenAll(Enumerable.Range(0, keys).Select(key => run.PayAsync(key, $"{key}")));
        await run.WaitAsync(1);
        await Task.WhenAll(run.Nodes.Select(node => node.SnapshotAsync()));
    }
}
