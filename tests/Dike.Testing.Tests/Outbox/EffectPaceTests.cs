using static Dike.Testing.Tests.Outbox.PostOffice;

namespace Dike.Testing.Tests.Outbox;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class EffectPaceTests
{
    [Theory]
    [InlineData(0.2, 0.2)]
    [InlineData(0.2009, 0.2009)]
    [InlineData(30, 30)]
    [InlineData(3_600, 3_600)]
    [InlineData(0, 0.75)]
    [InlineData(-5, 0.75)]
    public Task RetryAfter_SetsTheWait_OfEffectsAndConsumers(double asked, double least) => RunAsync(1, async (run, office) =>
    {
        office.Serve = _ => Answer(office.Calls.Count);
        office.Consume = () => Answer(office.Events.Count);
        await office.PostAsync(Postage.Tracked);

        Assert.Equal(1, await office.DeliveredWhenIdleAsync());
        Assert.InRange(office.Calls[1].At - office.Calls[0].At, least, least + 0.4);
        Assert.InRange(office.Events[1].At - office.Events[0].At, Math.Max(asked, 0.075), least + 0.4);

        Task Answer(int calls) => calls == 1 ? throw new RetryEffectException(TimeSpan.FromSeconds(asked)) : Task.CompletedTask;
    });

    [Fact]
    public Task RetryAfter_BeyondGiveUpAfter_GivesUpAtOnce() => RunAsync(1, async (run, office) =>
    {
        office.Serve = _ => throw new RetryEffectException(TimeSpan.MaxValue);
        await office.PostAsync(Postage.Expiring);

        Assert.Equal(0, await office.DeliveredWhenIdleAsync());
        Assert.InRange(office.Now - Assert.Single(office.Calls).At, 0, 1);
    });

    [Fact]
    public Task RateLimit_SpansPartitionsAndRetries_AndKeysTakeTurns() => RunAsync(1, async (run, office) =>
    {
        office.Serve = effect => effect.Attempt == 1 ? Down(effect) : Task.CompletedTask;
        await office.PostAsync(Postage.Limited, 40);
        await office.PostOnTenKeysAsync(Postage.Limited, 1);
        await office.IdleAsync();

        Assert.Equal(100, office.Calls.Count);
        Assert.All(office.Calls.Zip(office.Calls.Skip(1)), pair => Assert.InRange(pair.Second.At - pair.First.At, 0.098, 1));
        Assert.Equal(11, office.Calls.Take(13).DistinctBy(call => call.Key).Count());
    });

    [Theory]
    [InlineData((int)Postage.Bulk, 200, 1)]
    [InlineData((int)Postage.Hourly, 1, 9 * 3_600)]
    public Task RateLimit_IsReached_IfHighOrLow(int postage, int each, double seconds) => RunAsync(1, async (run, office) =>
    {
        await office.PostOnTenKeysAsync((Postage)postage, each);
        await office.IdleAsync();

        Assert.InRange((office.Calls[^1].At - office.Calls[0].At) / seconds, 0.97, 1.03);
    });

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1, false)]
    [InlineData(4, false)]
    [InlineData(1, true)]
    public Task HangingTenants_DelayNoOtherKey(int tenants, bool ignoresToken) => RunAsync(1, async (run, office) =>
    {
        office.Serve = effect => effect.Key.Length == 1 ? Task.CompletedTask : ignoresToken ? new TaskCompletionSource().Task : Hang(effect);
        for (int tenant = 0; tenant < tenants; tenant++)
        {
            await office.PostAsync(Postage.Tracked, 300, $"tenant-{tenant}");
        }

        await run.WaitAsync(ignoresToken ? 280 : 1);
        await office.PostOnTenKeysAsync(Postage.Tracked, 5);
        await run.WaitAsync(0.2);

        Assert.Equal(50, office.Calls.Count(call => call.Key.Length == 1));
    });

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("kill", true)]
    [InlineData("kill", false)]
    [InlineData("pause", true)]
    [InlineData("quorum", true)]
    [InlineData("quorum", false)]
    public Task Outage_LeavesAnEffectItsRetries(string outage, bool recovers) => RunAsync(3, async (run, office) =>
    {
        office.Serve = Down;
        await office.PostAsync(Postage.Expiring);
        await run.WaitAsync(2);
        Virtual.VirtualNode leader = run.Nodes.Single(node => node.Replicas.Any(one => one.IsLeader && one.AppliedRing.Outbox.HasWork));
        Virtual.VirtualNode[] down = outage == "kill" ? run.Nodes : outage == "quorum" ? [.. run.Nodes.Except([leader])] : [];

        Array.ForEach(down, node => node.Kill());
        await (outage == "pause" ? run.Client.Admin.PauseEffectsAsync() : Task.CompletedTask);
        await run.WaitAsync(25);
        int calls = office.Calls.Count;
        office.Serve = effect => recovers && office.Calls.Count > calls + 1 ? Task.CompletedTask : Down(effect);
        await (outage == "pause" ? run.Client.Admin.ResumeEffectsAsync() : run.Cluster.StartAsync(down));

        Assert.Equal(recovers ? 1 : 0, await office.DeliveredWhenIdleAsync());
    });

    [Fact]
    public Task WaitForAPlace_LeavesAnEffectItsRetries() => RunAsync(1, async (run, office) =>
    {
        office.Serve = effect => effect.Key == "slow" ? Hang(effect) : effect.Attempt < 3 ? Down(effect) : Task.CompletedTask;
        await office.PostAsync(Postage.Expiring, key: "slow");
        await office.PostAsync(Postage.Expiring);

        Assert.Equal(1, await office.DeliveredWhenIdleAsync());
    });
}
