using Dike.Testing;

namespace Dike.TestCluster.Tests.Effects;

public sealed class IdleTests : PurchaseCluster
{
    [Fact]
    public async Task FutureTimer_IsNotPending()
    {
        await StartAsync(Ok);
        await Order.PayTomorrowAsync();

        Assert.Equal("", await ResultsWhenIdleAsync());
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(1));
        Assert.Equal("ok", await ResultsWhenIdleAsync());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("idle")]
    [InlineData("advance")]
    [InlineData("caller")]
    public async Task RealWait_DoesNotTimeOut(string waiter)
    {
        await StartAsync(async effect =>
        {
            using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(300));
            await timer.WaitForNextTickAsync(effect.CancellationToken).ConfigureAwait(false);
            return "ok";
        });
        long start = TimeProvider.System.GetTimestamp();

        await (waiter == "caller" ? (Task)Order.CheckoutAsync() : Order.PayAsync(Way.Card));
        await (waiter == "advance" ? Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2)) : Task.CompletedTask);

        Assert.Equal("ok", await ResultsWhenIdleAsync());
        TimeSpan most = TimeProvider.System.GetElapsedTime(start) + TimeSpan.FromMilliseconds(200);
        Assert.InRange(await Order.EndedAtAsync() - Assert.Single(Calls).At, TimeSpan.Zero, most);
    }

    [Fact]
    public async Task AdvanceTime_RunsAHangingAttemptToItsTimeout()
    {
        Tier.FullOnly();
        await StartAsync(effect => effect.Attempt == 1 ? Hang(effect) : Ok(effect), nodes: 1);
        await Order.PayAsync(Way.Card);

        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(1));

        Assert.InRange((Calls[1].At - Calls[0].At).TotalSeconds, 30.7, 31.1);
    }

    [Fact]
    public async Task FailingEffect_IsNamed_AndTheClusterStaysUsable()
    {
        bool isDown = true;
        await StartAsync(effect => isDown ? Down(effect) : Ok(effect), nodes: 1);
        await Order.PayAsync(Way.Card);

        await AssertStuckAsync("effect Card of key 'order'.*IOException: down");
        isDown = false;
        Assert.Equal("ok", await ResultsWhenIdleAsync());
    }

    [Fact]
    public async Task DeadLetter_IsNotPending_AndIsListed()
    {
        await StartAsync(effect => effect.Key == "order" ? throw new PermanentEffectException("no such address") : Ok(effect));
        await Order.PayAsync(Way.Mail);
        await Cluster.Client.Purchase("other").PayAsync(Way.Mail);

        await Cluster.RunUntilIdleAsync();

        DikeOutboxEntry entry = Assert.Single((await Cluster.Client.Admin.GetOutboxAsync()).Entries);
        Assert.Equal((true, "order", "no such address"), (entry.IsDeadLetter, entry.Key, entry.LastError));
    }

    [Fact]
    public async Task PausedEffect_IsCancelled_AndNamedWithTheRemedy()
    {
        await StartAsync(effect => Calls.Count == 1 ? Hang(effect) : Ok(effect), nodes: 1);
        await Order.PayAsync(Way.Card);
        await Cluster.Client.Admin.PauseEffectsAsync();

        await AssertStuckAsync("effect Card of key 'order'.*paused.*ResumeEffectsAsync");
        Assert.True(Assert.Single(Calls).Effect.CancellationToken.IsCancellationRequested);
        await Cluster.Client.Admin.ResumeEffectsAsync();
        Assert.Equal("ok", await ResultsWhenIdleAsync());
    }

    [Fact]
    public async Task MissingRing_IsNamed()
    {
        await StartAsync(Ok, nodes: 1);
        await Order.ForwardAsync("other", "archive");

        await AssertStuckAsync("message Pay from key 'order' to key 'other'.*There is no ring 'archive'");
    }

    [SampledTheory]
    [InlineData(1)]
    [InlineData(0)]
    public async Task LostQuorum_IsNamed(int survivors)
    {
        await StartAsync(Down);
        await Order.PayAsync(Way.Card);
        await Task.WhenAll(Cluster.Nodes.Skip(survivors).Select(node => node.KillAsync()));

        await AssertStuckAsync("Ring 'Purchase', partition 0: it has no leader");
    }

    [Fact]
    public async Task CycleOfMessages_IsNamed()
    {
        Tier.FullOnly();
        await StartAsync(Ok, nodes: 1);
        await Order.CircleAsync();

        await AssertStuckAsync("(?s)cycle.*Circle");
    }

    private async Task AssertStuckAsync(string pattern) =>
        Assert.Matches(pattern, (await Assert.ThrowsAsync<DikeTestException>(Cluster.RunUntilIdleAsync)).Message);
}
