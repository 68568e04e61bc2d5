using System.Text.Json;
using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class PagingTests
{
    [Theory]
    [InlineData(1, "a/1")]
    [InlineData(7, "b/")]
    [InlineData(40, "")]
    [InlineData(10_000, "")]
    [InlineData(5, "none")]
    public async Task Pages_ListEachKeyOnce_InOrder(int limit, string prefix)
    {
        await using var cluster = await StartAsync(partitions: 8);
        string[] keys = [.. Enumerable.Range(0, 120).Select(number => $"{"abc"[number % 3]}/{number}").Order(StringComparer.Ordinal)];
        await Task.WhenAll(keys.Select(key => cluster.Client.Pantry(key).AddAsync(key[^1] < '5' ? "tea" : "rice")));
        string[] expected = Array.FindAll(keys, key => key.StartsWith(prefix, StringComparison.Ordinal));
        IPantryPartitions all = cluster.Client.PantryPartitions();

        Assert.Equal(expected, await ReadAllAsync(limit, cursor => all.KeysAsync(prefix).ToKeyPageAsync(limit, cursor)));
        Assert.Equal(expected, await ReadAllAsync(limit, cursor => expected.ToAsyncEnumerable().Reverse().ToKeyPageAsync(limit, cursor)));
        Assert.Equal(
            expected.Where(key => key[^1] < '5').Select(key => KeyValuePair.Create(key, 1)),
            await ReadAllAsync(limit, cursor => all.CountOfAsync("tea").ToKeyPageAsync(limit, cursor, prefix)));
    }

    [Fact]
    public async Task LongRunOfRejections_IsPassed_ByPagesAndByOption()
    {
        await using var cluster = await StartAsync(partitions: 2);
        await Task.WhenAll(Enumerable.Range(0, 2400).Select(key => cluster.Client.Pantry($"{key:D4}").AddAsync(key < 2390 ? "rice" : "tea")));
        IPantryPartitions all = cluster.Client.PantryPartitions();

        var page = await all.CountOfAsync("tea").ToKeyPageAsync(2);

        Assert.Equal("""[{"Key":"2390","Value":1},{"Key":"2391","Value":1}]""", JsonSerializer.Serialize(page.Items));
        Assert.Equal(10, await cluster.Client.PantryPartitions(new() { SkipRejectedKeys = true }).CountOfAsync("tea").CountAsync());
        Assert.Equal(Enumerable.Range(0, 2300).Select(key => $"{key:D4}"), (await all.KeysAsync().ToKeyPageAsync(2300)).Items);
        await Assert.ThrowsAsync<PartitionsFailedException>(() => all.LaterAsync().ToKeyPageAsync(1));
    }

    [Fact]
    public async Task Cursor_OutlivesAFailover_AndIsRefusedIfDamaged()
    {
        await using var cluster = await StartAsync(partitions: 4);
        await Task.WhenAll("abc".Select(key => cluster.Client.Pantry($"key-{key}").AddAsync()));
        IPantryPartitions all = cluster.Client.PantryPartitions();
        string cursor = (await all.KeysAsync().ToKeyPageAsync(1)).NextCursor!;
        await cluster.LeaderOf<Pantry>("key-b").KillAsync();

        Assert.Equal("Acs2m8RrZXktYQ", cursor);
        Assert.Equal(["key-b", "key-c"], (await all.KeysAsync().ToKeyPageAsync(5, cursor)).Items);
        await Assert.ThrowsAsync<ArgumentException>(() => all.KeysAsync("other").ToKeyPageAsync(5, cursor));
        await Assert.AllAsync(
            [cursor[..^2], cursor + "A", "key-a", "%%", new string('A', 5000)],
            (string damaged) => Assert.ThrowsAsync<ArgumentException>(() => all.KeysAsync().ToKeyPageAsync(5, damaged)));
    }

    private static Task<DikeTestCluster> StartAsync(int partitions) => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { EvictsAtRandom = true }.AddStateMachine<Pantry>(ring => ring.Partitions = partitions));

    private static async Task<List<T>> ReadAllAsync<T>(int limit, Func<string?, Task<DikeKeyPage<T>>> read)
    {
        DikeKeyPage<T> page = await read(null);
        List<T> items = [.. page.Items];
        while (page.NextCursor is not null)
        {
            Assert.Equal(limit, page.Items.Count);
            page = await read(page.NextCursor);
            Assert.NotEmpty(page.Items);
            items.AddRange(page.Items);
        }

        return items;
    }
}
