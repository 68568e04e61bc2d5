using Dike.Wire;

namespace Dike.Node.Tests.Running;

/// <summary>Calls that their callers abandon, on real nodes.</summary>
public sealed class AbandonedCallTests
{
    private static readonly DikeCallOptions Patient = new() { MaxWait = TimeSpan.FromMinutes(10) };

    [Fact]
    public async Task CancelledWaits_LeaveRoomForOtherCalls()
    {
        await using TestCluster cluster = await StartAsync(options => options.Limits.MaxInFlight = 200);
        await using DikeClient client = await cluster.ConnectAsync();
        for (int round = 1; round <= 5; round++)
        {
            using var cancellation = new CancellationTokenSource();
            Task[] waits = [.. Enumerable.Range(0, 80).Select(_ => client.Depot("a", Patient).WaitAsync(cancellation.Token))];
            await Eventually.GetAsync(() => client.Depot("a").WaitsAsync(), count => count == 80 * round, "the waits");
            await cancellation.CancelAsync();
            await Assert.ThrowsAsync<DikeCanceledException>(() => Task.WhenAll(waits));
        }

        Assert.Equal(4096, (await client.Depot("b").FetchAsync()).Length);
    }

    [Fact]
    public async Task CancelledWait_KeepsOnlyItsOwnResult_WhichARetryGets()
    {
        await using TestCluster cluster = await StartAsync();
        await using DikeClient client = await cluster.ConnectAsync();
        using var cancellation = new CancellationTokenSource();
        Task wait = client.Depot("a", Patient).WaitAsync(cancellation.Token);
        await Eventually.GetAsync(() => client.Depot("a").WaitsAsync(), count => count == 1, "the wait");
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => client.Depot("b").FetchAsync()));
        await cancellation.CancelAsync();
        CommandId id = (await Assert.ThrowsAsync<DikeCanceledException>(() => wait)).CommandId;

        await Eventually.TrueAsync(() => SessionBytes(cluster) < 1024, "the release");

        IDepot duplicate = client.Depot("b", new DikeCallOptions { CommandId = id with { Sequence = id.Sequence + 1 } });
        await Assert.ThrowsAsync<ReplyFailedException>(() => duplicate.FetchAsync());
        Assert.Equal(20, await client.Depot("b").FetchesAsync());
        Assert.True(await client.Depot("a").WakeAsync(7));
        Assert.Equal(7, await client.Depot("a", new DikeCallOptions { CommandId = id }).WaitAsync());
    }

    [Fact]
    public async Task DisposedClient_ReleasesItsLastResults()
    {
        await using TestCluster cluster = await StartAsync();
        await using (DikeClient client = await cluster.ConnectAsync())
        {
            await client.Depot("a").FetchAsync();
            await Eventually.TrueAsync(() => SessionBytes(cluster) > 4096, "the result");
        }

        await Eventually.TrueAsync(() => SessionBytes(cluster) < 1024, "the release");
    }

    [Fact]
    public async Task DisposedClient_LetsItsTicketLapse()
    {
        await using TestCluster cluster = await StartAsync();
        IDepot depot = cluster.Client.Depot("a");
        await depot.WakeAsync(0);
        long idle = SessionBytes(cluster);
        Task wait;
        long waiting;
        await using (DikeClient client = await cluster.ConnectAsync())
        {
            wait = client.Depot("a", Patient).WaitOrLapseAsync();
            await Eventually.GetAsync(() => depot.WaitsAsync(), count => count == 1, "the wait");
            await Eventually.TrueAsync(() => SessionBytes(cluster) > idle, "the ticket");
            waiting = SessionBytes(cluster);
        }

        await Assert.ThrowsAsync<DikeCanceledException>(() => wait);
        await Eventually.TrueAsync(() => SessionBytes(cluster) < waiting, "the release");
        Assert.False(await depot.WakeAsync(7));
    }

    private static long SessionBytes(TestCluster cluster) => cluster.Nodes[0]!.Runtime.Member!.Shard.Groups.Find(1)!.SessionBytes;

    private static async Task<TestCluster> StartAsync(Action<DikeNodeOptions>? configure = null)
    {
        TestCluster cluster = await TestCluster.StartAsync(1, (_, options) =>
        {
            options.StateMachines.Add<Depot>();
            configure?.Invoke(options);
        });
        await cluster.Client.Admin.CreateRingAsync("Depot", 1, 1);
        await Eventually.TrueAsync(() => cluster.Nodes[0]!.Runtime.Parts.Local.Features.Active == FeatureLevels.Newest, "the feature level");
        return cluster;
    }
}
