#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Indexes;

/// <summary>Offsets, long lists of values and their limits, on more posts than a page of entries holds.</summary>
public sealed class ListPageTests
{
    private const int Posts = 2_000;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1, false)]
    [InlineData(16, false)]
    [InlineData(2, true)]
    public async Task Offsets_RunNoQueryForSkippedKeys(int partitions, bool isSkewed)
    {
        // In a skewed ring, all early posts are in one partition, so the other's share of an offset is far from the mean.
        string[] keys = [.. Enumerable.Range(0, Posts).Select(number => $"{number}").OrderBy(key => isSkewed ? KeyRing.PartitionOf(key, 2) : 0)];
        await using DikeTestCluster cluster = await StartAsync(partitions, keys);
        IPostPartitions.IMatches all = cluster.Client.PostPartitions().ByTag("all");

        foreach (int offset in (int[])[0, 1, 700, Posts - 20, Posts - 1, Posts, int.MaxValue])
        {
            DikeOffsetPage<KeyValuePair<string, int>> page = await all.SinceAsync(offset).ToOffsetPageAsync(offset, 20, withCount: true);
            Assert.Equal(keys.Skip(offset).Take(20), page.Items.Select(item => item.Key));
            Assert.Equal(Posts, page.TotalCount);

            DikeOffsetPage<string> back = await all.Descending().KeysAsync().ToOffsetPageAsync(offset, 20);
            Assert.Equal(Enumerable.Reverse(keys).Skip(offset).Take(20), back.Items);
            Assert.Null(back.TotalCount);
        }
    }

    [Fact]
    public async Task ManyValues_AreMerged_AndMayChangeBetweenPages()
    {
        await using DikeTestCluster cluster = await StartAsync(2, [.. Enumerable.Range(0, 300).Select(number => $"{number}")]);
        IPostPartitions posts = cluster.Client.PostPartitions();
        string[] odd = [.. Enumerable.Range(0, 10_000).Select(number => $"author {(2 * number) + 1}")];

        DikeKeyPage<string> first = await posts.ByAuthor(odd.Concat(odd)).Descending().KeysAsync().ToKeyPageAsync(2);
        DikeKeyPage<string> second = await posts.ByAuthor(["author 298", "author 2"]).Descending().KeysAsync().ToKeyPageAsync(2, first.NextCursor);

        Assert.Equal(["299", "297", "2"], [.. first.Items, .. second.Items]);
        Assert.Equal(150, await posts.ByAuthor(odd).CountAsync());
        Assert.Equal(0, await posts.ByAuthor([]).CountAsync());
        Assert.Matches("at most 10000 values", Assert.Throws<ArgumentException>(() => posts.ByAuthor(odd.Append("one more"))).Message);
        Assert.Throws<ArgumentNullException>(() => posts.ByAuthor((List<string>)null!));
    }

    [SlowFact]
    public async Task WrongPages_AreRefused_AndOtherSequencesKeepTheirOrder()
    {
        await using DikeTestCluster cluster = await StartAsync(2, ["c", "a", "b", "d"]);
        IPostPartitions posts = cluster.Client.PostPartitions();
        string? ofKeys = (await posts.ByAuthor().KeysAsync().ToKeyPageAsync(1)).NextCursor;

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>("offset", () => posts.ByTag().KeysAsync().ToOffsetPageAsync(-1, 1));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>("limit", () => posts.ByTag().DistinctAsync(0));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>("limit", () => posts.ByTag().PaddedAsync(3_000_000).ToOffsetPageAsync(0, 4));
        await Assert.ThrowsAsync<ArgumentException>("cursor", () => posts.ByAuthor().DistinctAsync(1, ofKeys));
        Assert.Equal(["b", "c"], (await posts.KeysAsync().ToOffsetPageAsync(1, 2)).Items);
        DikeOffsetPage<string> filtered = await posts.ByTag().KeysAsync().Where(key => key != "d").ToOffsetPageAsync(1, 9, withCount: true);
        Assert.Equal(("a b", 3), (string.Join(' ', filtered.Items), filtered.TotalCount));
    }

    [Fact]
    public async Task DistinctValue_IsWholeAndKeepsItsCase()
    {
        await using DikeTestCluster cluster = await StartAsync(1, []);
        string tag = "Long" + new string('x', 600);
        await cluster.Client.Post("a").SetAsync(new("ann", 1, [tag]));
        await cluster.Client.Post("b").SetAsync(new("bob", 2, [tag.ToUpperInvariant(), tag]));

        Assert.Equal([new(tag, 2)], (await cluster.Client.PostPartitions().ByTag().DistinctAsync()).Items);
    }

    private static async Task<DikeTestCluster> StartAsync(int partitions, string[] keys)
    {
        DikeTestCluster cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<Post>(ring => ring.Partitions = partitions));
        var byPartition = keys.Index().GroupBy(one => KeyRing.PartitionOf(one.Item, partitions));
        foreach ((int Index, string Key)[] batch in byPartition.SelectMany(all => all.Chunk(100)))
        {
            await cluster.Client.TransactAsync(
                transaction => Array.ForEach(batch, one => transaction.Post(one.Key).Set(new($"author {one.Index}", one.Index, ["all"]))));
        }

        return cluster;
    }
}
