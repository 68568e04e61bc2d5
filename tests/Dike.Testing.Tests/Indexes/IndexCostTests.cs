using Dike.Testing.Tests.Deploys;
using Dike.Testing.Tests.Splits;
using static Dike.Testing.Tests.Indexes.ArticleBase;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Indexes;

/// <summary>Ten times the input allocates about ten times as much. The client and the node run on the script's thread.</summary>
public sealed class IndexCostTests
{
    private const int MostGrowth = 16;

    /// <summary>The small input fits into a layer's buffer, and the large one also pays for the virtual store.</summary>
    private const int MostGrowthOnDisk = 30;

    public enum Growing
    {
        Keys,
        KeysOfOneValue,
        SharedItems,
        ItemsOfOneKey,
    }

    public static MatrixTheoryData<Growing, bool> Inputs => new(Enum.GetValues<Growing>(), [false, true]);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Inputs))]
    public async Task EveryOperation_IsLinear(Growing input, bool isOnDisk)
    {
        Dictionary<string, long> small = await MeasureAsync(input, isOnDisk, size: 200);
        Dictionary<string, long> large = await MeasureAsync(input, isOnDisk, size: 2_000);

        int most = isOnDisk ? MostGrowthOnDisk : MostGrowth;
        Assert.All(small, cost => Assert.InRange(large[cost.Key], 1, most * cost.Value));
    }

    [Fact]
    public Task Command_CostsNothingForTheItemsThatItLeavesAlone() => DeployScript.RunAsync(1, async run =>
    {
        await run.RollAsync(machines => machines.Add<Wallet>().Add<Idol>(ring => ring.Partitions = 1), run.Nodes);
        await run.Client.Idol("small").GainAsync(2_000);
        await run.Client.Idol("large").GainAsync(20_000);

        long small = await AllocatedAsync(() => GainAsync("small"));
        long large = await AllocatedAsync(() => GainAsync("large"));

        Assert.InRange(large, 1, 2 * small);

        async Task GainAsync(string key)
        {
            for (int left = 100; left > 0; left--)
            {
                await run.Client.Idol(key).GainAsync(1);
            }
        }
    });

    [Theory]
    [InlineData(20, true)]
    [InlineData(100, true)]
    [InlineData(150, false)]
    public Task KeysOfAPage_StayLive_IfItIsShort(int limit, bool staysLive) => DeployScript.RunAsync(1, async run =>
    {
        await run.RollAsync(machines => machines.Add<Wallet>().Add<Invoice>(ring => ring.Partitions = 1), run.Nodes);
        await Task.WhenAll(Enumerable.Range(0, 150).Select(key => run.Client.Invoice($"{key}").SetAsync(new("acme", Stage.Open, default, null))));
        await run.Cluster.SnapshotAndRestoreAsync(run.Nodes);
        var states = run.Nodes[0].Replicas.Single(replica => replica.Description.Ring == nameof(Invoice)).AppliedRing.States;
        await run.Client.InvoicePartitions().ByStage("acme").UnlessAsync(Stage.Paid).ToKeyPageAsync(limit);
        long imported = states.ImportedBytes;

        await run.Client.InvoicePartitions().ByStage("acme").UnlessAsync(Stage.Paid).ToKeyPageAsync(limit);

        Assert.True(imported > 0);
        Assert.Equal(staysLive, states.ImportedBytes == imported);
    });

    private static async Task<long> AllocatedAsync(Func<Task> work)
    {
        int thread = Environment.CurrentManagedThreadId;
        long before = GC.GetAllocatedBytesForCurrentThread();
        await work();
        Assert.Equal(thread, Environment.CurrentManagedThreadId);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static async Task<Dictionary<string, long>> MeasureAsync(Growing input, bool isOnDisk, int size)
    {
        string[][] articles = input switch
        {
            Growing.Keys => [.. Enumerable.Range(0, size).Select(key => (string[])["Tag0", $"Tag{key}"])],
            Growing.KeysOfOneValue => [.. Enumerable.Repeat(Tags(2), size)],
            Growing.SharedItems => [.. Enumerable.Repeat(Tags(size), 8)],
            _ => [Tags(2 * size)],
        };
        Dictionary<string, long> costs = [];
        await DeployScript.RunAsync(1, async run =>
        {
            run.Configure = isOnDisk ? SplitCluster.KeepRecordsOnDisk : null;
            await run.RollAsync(machines => machines.Add<Wallet>().Add<Article>(ring => ring.Partitions = 2), run.Nodes);
            foreach ((string name, Func<Task> operation) in OperationsOn(run, articles))
            {
                costs[name] = await AllocatedAsync(operation);
            }
        });
        return costs;
    }

    private static (string Name, Func<Task> Run)[] OperationsOn(DeployScript run, string[][] articles)
    {
        IArticlePartitions all = run.Client.ArticlePartitions();
        IArticlePartitions.IMatches both = all.ByTag().And(all.ByTitle("new")).And(all.ByTag("tag0"));
        int keys = articles.Length;
        int tags = articles.SelectMany(one => one).Distinct().Count();
        return
        [
            ("write", () => ChangeAsync((article, key) => article.PostAsync("old", articles[key]))),
            ("rewrite", () => ChangeAsync((article, _) => article.RetitleAsync("new"))),
            ("build", BuildAsync),
            ("look-up", async () => Assert.Equal(keys, await all.ByTag("tag0").KeysAsync().CountAsync())),
            ("count", async () => Assert.Equal(keys, await all.ByTag().CountAsync())),
            ("prefix", async () => Assert.Equal(keys, await all.ByTitle("new").CountAsync())),
            ("range", async () => Assert.Equal(keys, await all.ByTag().From("tag0").Before("tag7").CountAsync())),
            ("several", async () => Assert.Equal(keys, await all.ByTag(["tag0", "tag1"]).CountAsync())),
            ("descending", async () => Assert.Equal(keys, await all.ByTag().Descending().KeysAsync().CountAsync())),
            ("states", async () => Assert.Equal(keys, await all.ByTag().SizesAsync().CountAsync())),
            ("pages", async () => Assert.Equal(keys, await CountPagesAsync(cursor => all.ByTag().SizesAsync().ToKeyPageAsync(20, cursor)))),
            ("and", async () => Assert.Equal(keys, await CountPagesAsync(cursor => both.SizesAsync().ToKeyPageAsync(20, cursor)))),
            ("and count", async () => Assert.Equal(keys, await both.CountAsync())),
            ("offset", async () => Assert.Single((await all.ByTag().KeysAsync().ToOffsetPageAsync(keys - 1, 5, withCount: true)).Items)),
            ("distinct", async () => Assert.Equal(tags, await CountPagesAsync(cursor => all.ByTag().DistinctAsync(50, cursor)))),
            ("distinct titles", async () => Assert.Equal([new("new", keys)], (await all.ByTitle().DistinctAsync()).Items)),
            ("check", async () => Assert.All(await run.Client.Admin.Cluster.CheckAsync(nameof(Article)), check => Assert.True(check.Agrees))),
        ];

        async Task ChangeAsync(Func<IArticle, int, Task> change)
        {
            foreach (int[] batch in Enumerable.Range(0, keys).Chunk(100))
            {
                await Task.WhenAll(batch.Select(key => change(run.Client.Article($"{key}"), key)));
            }

            Assert.Equal(keys, await all.ByTag("tag0").CountAsync());
        }

        async Task BuildAsync()
        {
            run.Cluster.Replicas.ToList().ForEach(replica => replica.AppliedRing.States.Indexes?.Discard());
            Assert.Equal((keys, 0), (await all.ByTag("tag0").CountAsync(), await all.ByTitle("old").CountAsync()));
        }
    }

    private static async Task<int> CountPagesAsync<T>(Func<string?, Task<DikeKeyPage<T>>> read)
    {
        int count = 0;
        string? cursor = null;
        do
        {
            DikeKeyPage<T> page = await read(cursor);
            count += page.Items.Count;
            cursor = page.NextCursor;
        }
        while (cursor is not null);
        return count;
    }
}
