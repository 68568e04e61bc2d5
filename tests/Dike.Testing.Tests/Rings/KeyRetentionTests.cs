using Dike.Node.Groups;
using Dike.Testing.Tests.Memory;
using static Dike.Testing.Tests.Rings.RingClusters;

namespace Dike.Testing.Tests.Rings;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>How long idempotency keys are kept, and what status says of their room.</summary>
public sealed class KeyRetentionTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task ShortRetention_EndsFirst_AlsoAfterAFailover_AndARepeatDoesNotChangeIt()
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options().AddRing<Bell>());
        Assert.Equal((1, 2), (await StrikeAsync("long", null), await StrikeAsync("short", Short)));
        await cluster.LeaderOf<Bell>("a").KillAsync();

        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(4));
        Assert.Equal((1, 2), (await StrikeAsync("long", Short), await StrikeAsync("short", null)));

        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(6));
        Assert.Equal((1, 3), (await StrikeAsync("long", Short), await StrikeAsync("short", Short)));

        Task<int> StrikeAsync(string key, TimeSpan? retention) => cluster.Client.Bell("a", Keyed(key, retention)).StrikeAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Transactions_LeaveNoRecordOrClaim_AfterTheirRetention(int partitions)
    {
        await using var cluster = await DikeTestCluster.StartAsync(
            Options().AddRing<Bell>(ring => ring.Partitions = partitions).AddRing<Page>(ring => ring.Partitions = partitions));
        string[] keys = [.. Enumerable.Range(0, 12).Select(number => $"k{number}")];
        await SendAllAsync("x");
        await SendAllAsync("x");

        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(6));
        await SendAllAsync("y");

        Assert.All(await Task.WhenAll(keys.Select(key => cluster.Client.Page(key).ReadAsync())), text => Assert.Equal("xy", text));

        Task SendAllAsync(string text) => Task.WhenAll(keys.Select(key => cluster.Client.TransactAsync(
            transaction =>
            {
                transaction.Page(key).Append(text);
                transaction.Bell(key).Strike();
            },
            Keyed(key, Short))));
    }

    [Fact]
    public async Task RetentionThatCannotBeKept_IsRefused_AndRunsNothing()
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options().AddRing<Bell>());

        var error = await Assert.ThrowsAsync<DikeConfigurationException>(
            () => cluster.Client.Bell("a", Keyed("k", TimeSpan.FromDays(2))).StrikeAsync());

        Assert.Matches("2.00:00:00.*at most 1.00:00:00.*Dike:Limits:IdempotencyRetention", error.Message);
        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.Client.Bell("a", Keyed("k", TimeSpan.FromSeconds(59))));
        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.Client.Bell("a", Keyed("k", Short) with { MaxWait = 2 * Short }));
        Assert.Equal(1, await cluster.Client.Bell("a", Keyed("k", TimeSpan.FromDays(1))).StrikeAsync());
    }

    [SlowTheory]
    [InlineData(null, "ring 'Bell' will be full in 2 hours, at 1 more keys a second")]
    [InlineData(30, null)]
    public async Task Status_ForecastsAFullTable_UnlessTheKeysExpireInTime(int? minutes, string? expected)
    {
        await using var cluster = await DikeTestCluster.StartAsync(
            Options(node => node.Limits.MaxIdempotencyBytes = 900_000, nodes: 1).AddRing<Bell>());
        for (int second = 0; second < 60; second++)
        {
            await cluster.Client.Bell("a", Keyed($"{second}", minutes * TimeSpan.FromMinutes(1))).StrikeAsync();
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        }

        string? warning = (await cluster.WarningsAsync()).SingleOrDefault();
        Assert.True(expected is null ? warning is null : warning?.Contains(expected, StringComparison.Ordinal), warning);

        for (int second = 0; second < 25; second++)
        {
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        }

        Assert.Empty(await cluster.WarningsAsync());
    }

    [Theory]
    [InlineData(0, 0, 0, 4000, 1000)]
    [InlineData(100, 0, 400, 3600, 700)]
    [InlineData(100, 32, 400, 3600, 200)]
    [InlineData(900, 0, 900, 100, 899)]
    [InlineData(0, 0, 0, 4_000_000, 65_536)]
    public void KeyAllowance_IsAQuarterOfTheDisk_ForAllTables(long own, long inMemory, long all, long free, long expected) =>
        Assert.Equal(expected << 20, KeyAllowance.Share(own << 20, inMemory << 20, 64 << 20, all << 20, free << 20));

    private static DikeCallOptions Keyed(string key, TimeSpan? retention) => new() { IdempotencyKey = key, IdempotencyRetention = retention };
}
