using Dike.Node;
using Dike.Node.Replicated;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Tests.Memory;
using Dike.Testing.Tests.Splits;
using Dike.Testing.Workloads;
using static Dike.Testing.Tests.Indexes.ArticleBase;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Indexes;

/// <summary>The limit on a key's entries, and the memory that entries take.</summary>
public sealed class IndexLimitTests
{
    private static readonly string Title = new('t', 500);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RepeatedBytes_PastTheLimit_AreRejected_AlsoInATransaction(bool isOnDisk)
    {
        await using DikeTestCluster cluster = await StartAsync<Article>(isOnDisk, nodes: 1);
        IArticle article = cluster.Client.Article("a");
        await article.PostAsync(new string('語', 500), Tags(5_000));

        Assert.Matches("not applied.*limit is 16 MiB.*ByTag", await RejectionAsync(article.PostAsync(Title, Tags(40_000))));
        await RejectionAsync(cluster.Client.Article("new").PostAsync(Title, Tags(40_000)));
        await RejectionAsync(cluster.Client.TransactAsync(all =>
        {
            all.Article("b").Post("short", ["Tag1"]);
            all.Article("a").Post(Title, Tags(40_000));
        }));

        Assert.Equal((500, 5_000), await article.SizesAsync());
        Assert.Equal(["a"], await cluster.Client.ArticlePartitions().ByTag("tag1").KeysAsync().ToListAsync());
    }

    [SlowFact]
    public async Task Items_MayReachTheLimit_HoweverTheyAreRolledBack()
    {
        await using DikeTestCluster cluster = await StartAsync<Idol>(isOnDisk: false, nodes: 1, node =>
            node.StateMachines.Add<FrozenIdol>().Find(nameof(FrozenIdol))!.MostIndexedItems = 10);
        IIdol idol = cluster.Client.Idol("a");
        IFrozenIdol frozen = cluster.Client.FrozenIdol("a");
        await idol.GainAsync(99_999);
        await frozen.GainAsync(9);

        Assert.Matches("100,001 items in the index ByFan, and the limit is 100,000", await RejectionAsync(idol.GainAsync(2)));
        await RejectionAsync(cluster.Client.TransactAsync(all => all.Idol("a").Gain(2)));
        await RejectionAsync(frozen.GainAsync(2));

        Assert.Equal((100_000, 10), (await idol.GainAsync(1), await frozen.GainAsync(1)));
        Assert.Equal(0, await cluster.Client.IdolPartitions().ByFan(100_000).CountAsync());
    }

    [Fact]
    public async Task Import_RejectsOnlyTheRowPastTheLimit()
    {
        await using DikeTestCluster cluster = await StartAsync<Idol>(isOnDisk: false, nodes: 1);
        DirectoryInfo folder = Directory.CreateTempSubdirectory("dike-import-");
        var options = new DikeImportOptions { Ring = nameof(Idol), Command = "Gain", JournalDirectory = folder.FullName };

        DikeImportResult result = await DikeImport.RunAsync(cluster.Client, new MemoryStream("key,count\na,100001\nb,3\n"u8.ToArray()), options);
        folder.Delete(recursive: true);

        Assert.Equal((1, 1), (result.Applied, result.Rejected));
        Assert.Equal(["b"], await cluster.Client.IdolPartitions().ByFan().KeysAsync().ToListAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task KeyFromBeforeTheLimit_IsFound_AndMayShrink(bool isOnDisk)
    {
        int? level = 7;
        await using DikeTestCluster cluster = await StartAsync<Article>(isOnDisk, nodes: 1, node =>
        {
            node.LogAt(level);
            node.StateMachines.Find(nameof(Article))!.MostIndexedItems = 10;
        });
        IArticle article = cluster.Client.Article("a");
        await article.PostAsync(Title, Tags(30));
        level = null;
        await cluster.Nodes[0].RestartAsync();
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));

        Assert.Equal(1, await cluster.Client.ArticlePartitions().ByTag("tag29").CountAsync());
        await RejectionAsync(article.PostAsync(Title, Tags(31)));
        await article.RetitleAsync("short");
        await article.PostAsync("short", Tags(20));

        Assert.Equal(20, (await cluster.Client.ArticlePartitions().ByTag().DistinctAsync(100)).Items.Count);
        Assert.Empty((await cluster.Client.Admin.Cluster.CheckAsync()).SelectMany(check => check.IndexProblems));
    }

    [SlowTheory]
    [InlineData(true)]
    [InlineData(false)]
    public Task ReplicasOfDifferentBuilds_FollowTheLeadersIndexes(bool leaderHasIndex) => DeployScript.RunAsync(3, async run =>
    {
        await run.RollAsync(BuildOf(leaderHasIndex), run.Nodes);
        await run.Client.Article("a").PostAsync("first", Tags(1));
        int group = run.Cluster.Replicas.First(replica => replica.Machine == nameof(Article)).Description.Group.Value;
        await run.RollAsync(BuildOf(!leaderHasIndex), run.Nodes.First(node => node != run.Cluster.LeaderOf(group)));
        bool isLimited = run.Cluster.LeaderOf(group)!.ReplicaOf(group)!.AppliedRing.Contract.Indexes.Length > 0;

        Exception? error = await Record.ExceptionAsync(() => run.Client.Article("a").PostAsync("second", Tags(11)));

        Assert.Equal(isLimited ? IndexLimit.Code : null, (error as CommandRejectedException)?.RejectionCode);
        Assert.Equal(isLimited ? (5, 1) : (6, 11), await run.Client.Article("a").SizesAsync());
        Assert.All(await run.Client.Admin.Cluster.CheckAsync(nameof(Article)), check => Assert.True(check.Agrees));
        Assert.Equal(0, run.Switches);

        static Action<StateMachineCollection> BuildOf(bool hasIndex) => machines =>
        {
            MachineType type = hasIndex ? new MachineType<Article>() : EditedBuild.Of<Article, BareArticle>();
            type.MostIndexedItems = 10;
            machines.Add<Wallet>().Add(type).OptionsOf(nameof(Article)).Partitions = 1;
        };
    });

    [Fact]
    public async Task Entries_ExistWhenTheCommandIsAnswered_AndRepeatNothingInMemory()
    {
        await using DikeTestCluster cluster = await StartAsync<Article>(isOnDisk: false, nodes: 1);
        await cluster.Client.Article("a").PostAsync(Title, []);
        await cluster.Client.Article("a").PostAsync(Title, Tags(5_000));

        long bytes = cluster.Cluster.Replicas.Sum(replica => replica.AppliedRing.States.Indexes?.MemoryBytes ?? 0);

        Assert.InRange(bytes, 2 * 5_000 * 20, 2 * 5_000 * 60);
    }

    [Fact]
    public async Task WithoutRoomOnTheHeap_ABuildWaits()
    {
        var heap = new FakeHeap();
        var options = new DikeTestClusterOptions { Nodes = 1, ConfigureNode = (node, _) => node.Heap = heap };
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(options.AddStateMachine<Article>(ring => ring.Partitions = 1));
        var soon = new DikeCallOptions { Timeout = TimeSpan.FromMilliseconds(500) };
        await cluster.Client.Article("a").PostAsync(Title, Tags(3));
        await cluster.SnapshotAndRestoreAsync();

        heap.LiveMiB = 90;
        await cluster.Nodes[0].RestartAsync();
        var failed = await Assert.ThrowsAsync<PartitionsFailedException>(() => cluster.Client.ArticlePartitions(soon).ByTag().CountAsync());
        Assert.Contains("needs memory to build the index ByTag", failed.Message, StringComparison.Ordinal);

        heap.LiveMiB = 30;
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(1, await cluster.Client.ArticlePartitions().ByTag().CountAsync());
    }

    [SlowFact]
    public async Task Burst_IsHeldBack_UntilTheGuardHasSeenIt()
    {
        var heap = new FakeHeap { LiveMiB = 69 };
        var options = new DikeTestClusterOptions { Nodes = 1, ConfigureNode = (node, _) => node.Heap = heap };
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(options.AddStateMachine<Article>(ring => ring.Partitions = 1));
        await cluster.Client.Article("first").PostAsync(Title, Tags(3));

        // Each article takes 2 MiB of this heap, so all of them do not fit.
        AppliedRing applier = cluster.Cluster.Replicas.Single(replica => replica.Machine == nameof(Article)).AppliedRing;
        applier.AppliedLog.BeforeEntry += _ => heap.LiveMiB = 69 + (2 * applier.States.Count);
        string[] tags = [.. Enumerable.Repeat("tag", 15_000)];
        Task[] burst = [.. Enumerable.Range(0, 20).Select(key => cluster.Client.Article($"{key}").PostAsync("", tags))];
        await Assert.ThrowsAsync<DikeOverloadedException>(() => Task.WhenAll(burst));

        Assert.InRange(heap.LiveMiB, 70, 90);
        Assert.Equal(1 + burst.Count(post => post.IsCompletedSuccessfully), await cluster.Client.ArticlePartitions().ByTag().CountAsync());
    }

    private static async Task<string> RejectionAsync(Task call)
    {
        var rejection = await Assert.ThrowsAnyAsync<CommandRejectedException>(() => call);
        Assert.Equal("index-too-large", rejection.RejectionCode);
        return rejection.Message;
    }

    private static Task<DikeTestCluster> StartAsync<T>(bool isOnDisk, int nodes, Action<DikeNodeOptions>? configure = null)
        where T : class, IStateMachine<T> => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Nodes = nodes, ConfigureNode = isOnDisk ? SplitCluster.KeepRecordsOnDisk : null }
            .AddStateMachine<T>(ring => ring.Partitions = 2)
            .Configure(node => configure?.Invoke(node)));
}
