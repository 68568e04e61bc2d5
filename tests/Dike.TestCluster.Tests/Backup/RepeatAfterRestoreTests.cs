using Dike.Testing;
using static Dike.TestCluster.Tests.Backup.Backups;

namespace Dike.TestCluster.Tests.Backup;

/// <summary>Each letter is a ring. The target creates its rings before the restore, as nodes do with declared ones.</summary>
public sealed class RepeatAfterRestoreTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("ba", "")]
    [InlineData("ba", "ab")]
    [InlineData("ab", "b")]
    [InlineData("bca", "cab")]
    [InlineData("abcde", "edcba")]
    [InlineData("fedcba", "")]
    public async Task Repeat_InAnyOrderOfRings_GetsTheFirstResult_AndOtherArgumentsAreRefused(string created, string declared)
    {
        await using DikeTestCluster source = await StartWithAsync(created), target = await StartWithAsync(declared);
        long[][] first = await StampAllAsync(source);

        await target.Client.RestoreAsync(await source.Client.BackUpAsync());

        Assert.Equal(first, await StampAllAsync(target));
        var error = await Assert.ThrowsAsync<CommandRejectedException>(() => StampAsync(target, created, "other", "once0"));
        Assert.Equal("idempotency-key-reused", error.RejectionCode);
        foreach (char ring in created)
        {
            List<string> notes = await target.Client.NotePartitions(new() { Ring = $"{ring}" }).ReadAsync().Select(note => note.Result).ToListAsync();
            Assert.Equal(Enumerable.Repeat("!", 16), notes);
        }

        Task<long[][]> StampAllAsync(DikeTestCluster cluster) =>
            Task.WhenAll(Enumerable.Range(0, 8).Select(number => StampAsync(cluster, created, $"k{number}", $"once{number}")));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("a", "a")]
    [InlineData("ab", "ab")]
    [InlineData("abc", "cab")]
    public async Task Repeat_AfterTwoRaisesOfThePartitionCount_GetsTheFirstResult(string rings, string declared)
    {
        await using DikeTestCluster first = await StartWithAsync(rings), second = await StartWithAsync(declared, partitions: 4);
        await using DikeTestCluster third = await StartWithAsync(rings, partitions: 12);
        long[][] early = await StampAllAsync(first, 20);
        await RaiseAsync(first, second, rings, 4);
        long[][] all = await StampAllAsync(second, 40);

        await RaiseAsync(second, third, rings, 12);

        Assert.Equal(early, all[..20]);
        Assert.Equal(all, await StampAllAsync(third, 40));
        var error = await Assert.ThrowsAsync<CommandRejectedException>(() => StampAsync(third, rings, "other", "once0"));
        Assert.Equal("idempotency-key-reused", error.RejectionCode);
        List<string> notes = await third.Client.NotePartitions(new() { Ring = "a" }).ReadAsync().Select(note => note.Result).ToListAsync();
        Assert.Equal(Enumerable.Repeat("!", 80), notes);

        Task<long[][]> StampAllAsync(DikeTestCluster cluster, int count) =>
            Task.WhenAll(Enumerable.Range(0, count).Select(number => StampAsync(cluster, rings, $"k{number}", $"once{number}")));
    }

    [SlowTheory]
    [InlineData(2)]
    [InlineData(16)]
    public async Task FirstCallOnlyClaimedItsKey_ConcurrentRepeatsRunOnce(int partitions)
    {
        await using DikeTestCluster source = await StartAsync(), target = await StartWithAsync("ab", partitions: partitions);
        await source.Client.Admin.CreateRingAsync("Note", 2, 3, "b");
        await source.Client.Admin.CreateRingAsync("Note", 2, 3, "a");
        await source.Client.Admin.CreateRingAsync("Note", 2, 1, "c");
        await source.Client.Note("k", new() { Ring = "c" }).ReadAsync();
        DikeTestNode holder = source.LeaderOf<Note>("k", "c");
        await holder.KillAsync();
        await Assert.ThrowsAnyAsync<DikeException>(() => StampAsync(source, "abc", "k", "once"));
        await holder.RestartAsync();
        await RaiseAsync(source, target, "ab", partitions);
        await Assert.ThrowsAsync<CommandRejectedException>(() => StampAsync(target, "abc", "other", "once"));
        Assert.Empty(await target.Client.Note("k", new() { Ring = "a" }).ReadAsync());

        long[][] results = await Task.WhenAll(StampAsync(target, "abc", "k", "once"), StampAsync(target, "abc", "k", "once"));

        Assert.Equal(results[0], results[1]);
        Assert.Equal("!", await target.Client.Note("k", new() { Ring = "a" }).ReadAsync());
    }

    [Fact]
    public async Task Repeat_OverTooManyReorderedRings_IsNotToldToUseANewKey()
    {
        await using DikeTestCluster source = await StartWithAsync("abcdef"), target = await StartWithAsync("f");
        await StampAsync(source, "abcdef", "k", "once");
        await target.Client.RestoreAsync(await source.Client.BackUpAsync());

        var error = await Assert.ThrowsAsync<CommandRejectedException>(() => StampAsync(target, "abcdef", "k", "once"));

        Assert.Matches("Check whether the first call took effect", error.Message);
    }

    private static async Task RaiseAsync(DikeTestCluster source, DikeTestCluster target, string rings, int partitions)
    {
        var options = new RestoreOptions();
        foreach (char ring in rings)
        {
            options.Partitions[$"{ring}"] = partitions;
        }

        await DikeBackup.RestoreAsync(target.Client, new MemoryStream(await source.Client.BackUpAsync()), options);
    }

    private static async Task<DikeTestCluster> StartWithAsync(string rings, int partitions = 2)
    {
        DikeTestCluster cluster = await StartAsync(nodes: 1);
        foreach (char ring in rings)
        {
            await cluster.Client.Admin.CreateRingAsync("Note", partitions, 1, $"{ring}");
        }

        return cluster;
    }

    private static async Task<long[]> StampAsync(DikeTestCluster cluster, string rings, string key, string idempotencyKey)
    {
        string[] keys = [key, $"{key}+"];
        TransactionResult<(long Index, DateTimeOffset Time)>[] results = await cluster.Client.TransactAsync(
            transaction =>
            {
                return rings.Order().SelectMany(ring => keys.Select(one => transaction.Note(one, $"{ring}").Stamp())).ToArray();
            },
            new DikeCallOptions { IdempotencyKey = idempotencyKey });
        return [.. results.Select(result => result.Value.Index + result.Value.Time.UtcTicks)];
    }
}
