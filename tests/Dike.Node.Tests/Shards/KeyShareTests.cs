using Dike.Client;
using Dike.Testing;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Without a setting, the idempotency keys of all rings share a quarter of the heap.</summary>
public sealed class KeyShareTests
{
    private const int ResultBytes = 200_000;

    [Fact]
    public async Task FullShare_RefusesOnlyNewKeys_UntilThoseOfAnIdleRingExpire()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeClient dike = cluster.Client;
        await dike.Admin.CreateRingAsync(nameof(Mill), 1, 1, name: "other");
        await FillAsync(ring: null, keys: 124);
        Assert.Matches(@"is 9\d% full.*a quarter of its heap", Assert.Single((await dike.Admin.GetStatusAsync())[0].Findings));
        await FillAsync("other", keys: 7);

        var full = await Assert.ThrowsAsync<DikeOverloadedException>(() => dike.Mill("a", Once("other", "more")).GrindAsync(1));

        Assert.Matches("no room for another idempotency key.*a quarter of its heap", full.Message);
        Assert.Single(await dike.Mill("new").GrindAsync(1));
        Assert.Equal(ResultBytes, (await dike.Mill("a", Once(null, "0")).GrindAsync(ResultBytes)).Length);

        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(12));
        await WaitAsync(cluster);
        Assert.Single(await dike.Mill("a", new() { Ring = "other", IdempotencyKey = "more" }).GrindAsync(1));

        async Task FillAsync(string? ring, int keys)
        {
            for (int key = 0; key < keys; key++)
            {
                await dike.Mill("a", Once(ring, $"{key}")).GrindAsync(ResultBytes);
            }

            await WaitAsync(cluster);
        }
    }

    [Fact]
    public async Task Import_IsToldTheShare()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Mill("a").GrindAsync(1);

        NodeLimits limits = ToolChannel.Of(cluster.Client.Admin).Shell.Cluster().Limits;

        Assert.Equal((25L << 20, 5L << 20), (limits.IdempotencyBytesFor(1), limits.IdempotencyBytesFor(5)));
    }

    private static DikeCallOptions Once(string? ring, string key) =>
        new() { Ring = ring, IdempotencyKey = key, IdempotencyRetention = ring is null ? TimeSpan.FromMinutes(10) : null };

    private static async Task WaitAsync(DikeTestCluster cluster)
    {
        for (int second = 0; second < 3; second++)
        {
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        }
    }

    private static Task<DikeTestCluster> StartAsync() => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Nodes = 1, ConfigureNode = (node, _) => node.Heap = new SmallHeap() }.AddRing<Mill>());

    private sealed class SmallHeap : IHeap
    {
        public long Limit => 100 << 20;

        public long Allocated => 0;

        public long Used => 0;

        public (long Number, long Live) LastFull => default;

        public void Collect()
        {
        }
    }
}

[StateMachine]
internal sealed partial class Mill
{
    private int _runs;

    [Command]
    public byte[] Grind(int bytes)
    {
        _runs++;
        return new byte[bytes];
    }
}
