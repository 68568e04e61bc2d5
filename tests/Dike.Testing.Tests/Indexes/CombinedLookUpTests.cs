using Dike.Testing.Tests.Deploys;
using Dike.Testing.Tests.Splits;
using Dike.Testing.Virtual;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Indexes;

/// <summary>The calls, cursors and refusals of <c>And</c>. <see cref="ListModelTests"/> has its results.</summary>
public sealed class CombinedLookUpTests
{
    private const int Posts = 1_500;
    private const int RareFan = 7;
    private const int CommonFan = 1;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Page_IsOneCall_AlsoForARareFilterUnderManyKeys(bool isOnDisk) => DeployScript.RunAsync(1, async run =>
    {
        run.Configure = isOnDisk ? SplitCluster.KeepRecordsOnDisk : null;

        // An answer can pass only a third of the posts.
        await run.RollAsync(
            machines => machines.Add<Wallet>().Add<Post>(ring => ring.Partitions = 1).Find(nameof(Post))!.IndexAnswerWork = isOnDisk ? 2_000 : 1_000,
            run.Nodes);
        foreach (int[] batch in Enumerable.Range(0, Posts).Chunk(100))
        {
            await Task.WhenAll(batch.Select(at => run.Client.Post($"{at}").SetAsync(new("ann", at, ["all"], at < 3 ? [RareFan] : [CommonFan]))));
        }

        int calls = 0;
        var process = new VirtualProcess("reader", run.Cluster.Loop, run.Cluster.Network);
        IPostPartitions posts = new DikeClient(run.Cluster.CreateShell(process, () => calls++), process.Time).PostPartitions();
        IPostPartitions.IMatches newest = posts.ByTag("ALL").Descending();
        Assert.Equal(Posts, await newest.And(posts.ByVoter()).And(posts.ByAuthor()).CountAsync());

        calls = 0;
        var rare = await newest.And(posts.ByAuthor("ann")).And(posts.ByVoter(RareFan)).AtAsync().ToOffsetPageAsync(1, 20, withCount: true);
        Assert.Equal(("1 0", 3, 1), (string.Join(' ', rare.Items.Select(item => item.Key)), rare.TotalCount, calls));
        var common = await newest.And(posts.ByVoter(CommonFan)).AtAsync().ToKeyPageAsync(3);
        Assert.Equal(("1499 1498 1497", 2), (string.Join(' ', common.Items.Select(item => item.Key)), calls));
        Assert.Equal((0, 3), (await newest.And(posts.ByVoter([])).CountAsync(), calls));
    });

    [Fact]
    public async Task Cursor_FitsOnlyItsCombination_AndWrongFiltersAreRefused()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IPostPartitions posts = cluster.Client.PostPartitions();
        IPostPartitions.IMatches first = posts.ByAuthor("ann");
        string? cursor = (await first.And(posts.ByTag("x")).KeysAsync().ToKeyPageAsync(1)).NextCursor;
        string? plain = (await first.KeysAsync().ToKeyPageAsync(1)).NextCursor;

        Assert.Equal(["2"], (await first.And(posts.ByTag("X").Before(9)).KeysAsync().ToKeyPageAsync(9, cursor)).Items);
        await Assert.AllAsync(
            [first, first.And(posts.ByTag("y")), first.And(posts.ByProduct("x")), first.And(posts.ByTag("x")).And(posts.ByFans())],
            (IPostPartitions.IMatches other) => Assert.ThrowsAsync<ArgumentException>("cursor", () => other.KeysAsync().ToKeyPageAsync(1, cursor)));
        await Assert.ThrowsAsync<ArgumentException>("cursor", () => first.And(posts.ByTag("x")).KeysAsync().ToKeyPageAsync(1, plain));

        IPostPartitions.IMatches most = Enumerable.Repeat(first, 9).Aggregate((all, one) => all.And(one));
        IPostPartitions.IMatches elsewhere = cluster.Client.PostPartitions(new() { Ring = "archive" }).ByTag("x");
        Assert.Equal(4, await most.CountAsync());
        Assert.Matches("at most 8", Assert.Throws<ArgumentException>("other", () => most.And(first)).Message);
        Assert.Matches("same ring", Assert.Throws<ArgumentException>("other", () => first.And(elsewhere)).Message);
        Assert.Throws<ArgumentNullException>("other", () => first.And(null!));
    }

    [Fact]
    public async Task Loop_MeetsEachKeyOnce_AndAProcedureSeesItsOwnChanges()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IPostPartitions posts = cluster.Client.PostPartitions();

        Assert.Equal("2 0, then 0", await cluster.Client.Curator("c").DeleteNewestAsync("ann", "X"));
        await foreach (string key in posts.ByAuthor("ann").And(posts.ByTag("y")).KeysAsync())
        {
            await cluster.Client.Post(key).SetAsync(new("ann", 99, ["y", "x"]));
        }

        Assert.Equal(["0", "1", "3"], await posts.ByAuthor("ann").And(posts.ByTag("x")).KeysAsync().ToListAsync());
        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public Task Filter_ThatTheNodesLack_IsRefused() => DeployScript.RunAsync(1, async run =>
    {
        await run.RollAsync(machines => machines.Add<Wallet>().Add<TaggedArticle>(ring => ring.Partitions = 1), run.Nodes);
        IArticlePartitions articles = run.Client.ArticlePartitions();

        var error = await Assert.ThrowsAsync<PartitionsFailedException>(() => articles.ByTag().And(articles.ByTitle("a")).CountAsync());

        Assert.Matches("no index ByTitle", error.Message);
    });

    private static async Task<DikeTestCluster> StartAsync()
    {
        DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions().AddRing<Post>().AddRing<Curator>());
        await Task.WhenAll(Enumerable.Range(0, 4).Select(at => cluster.Client.Post($"{at}").SetAsync(new("ann", at, [at % 2 == 0 ? "x" : "y"]))));
        await cluster.Client.Post("other").SetAsync(new("bob", 5, ["x"]));
        return cluster;
    }
}

[StateMachine(nameof(Article), ClientName = nameof(TaggedArticle)), StateIndex("ByTag", "_tags", "_title", IgnoreCase = ["_tags"])]
internal sealed partial class TaggedArticle : ArticleBase;

[StateMachine]
internal sealed partial class Curator
{
    [Procedure]
    private static string DeleteNewest(string author, string tag, ProcedureContext call)
    {
        ProcedureMatches newest = call.PostPartitions().ByAuthor(author).And(call.PostPartitions().ByTag(tag)).Descending();
        IReadOnlyList<string> before = newest.Take(9);
        call.Post(before[0]).Delete();
        return $"{string.Join(' ', before)}, then {string.Join(' ', newest)}";
    }
}
