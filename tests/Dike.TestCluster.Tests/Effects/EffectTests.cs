using System.Collections.Concurrent;
using System.Diagnostics;

namespace Dike.TestCluster.Tests.Effects;

public sealed class EffectTests : PurchaseCluster
{
    [Fact]
    public async Task Retries_KeepTheId_AndEachHasItsOwnScope()
    {
        await StartAsync(effect => effect.Attempt < 3 ? Down(effect) : Ok(effect));
        Guid id = await Order.PayAsync(Way.Card);

        Assert.Equal("ok", await ResultsWhenIdleAsync());
        Assert.Equal([1, 2, 3], Calls.Select(call => call.Effect.Attempt));
        Assert.All(Calls, call => Assert.Equal((id, "order", true), (call.Effect.Id, call.Effect.Key, call.Service.IsDisposed)));
        Assert.Distinct(Calls.Select(call => call.Service));
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Timeout_EndsTheAttempt_AndALateValueIsDropped(bool ignoresToken)
    {
        var late = new TaskCompletionSource<string>();
        await StartAsync(effect => ignoresToken ? late.Task : Hang(effect));
        await Order.PayAsync(Way.Express);
        await Cluster.RunUntilIdleAsync();

        Assert.True(Assert.Single(Calls).Effect.CancellationToken.IsCancellationRequested);
        Assert.Equal(!ignoresToken, Calls[0].Service.IsDisposed);
        late.SetResult("late");
        Assert.Equal("gave up: System.TimeoutException: The attempt did not end within 200ms.", await ResultsWhenIdleAsync());

        // The timeout starts a moment before the service is called.
        Assert.InRange((await Order.EndedAtAsync() - Calls[0].At).TotalMilliseconds, 199, 300);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Backoff_DoublesToItsLimit_UntilItGivesUp(bool advancesTime)
    {
        await StartAsync(Down);
        await Order.PayAsync(Way.Invoice);

        await (advancesTime ? Cluster.AdvanceTimeAsync(TimeSpan.FromDays(30)) : Cluster.RunUntilIdleAsync());

        Assert.All([10, 20, 40, 40, 40], (minutes, at) => Assert.InRange((Calls[at + 1].At - Calls[at].At).TotalMinutes / minutes, 0.75, 1.001));
        Assert.Equal("gave up: System.IO.IOException: down", await Order.ResultsAsync());
        Assert.Equal(Calls[0].At.AddHours(3), await Order.EndedAtAsync(), TimeSpan.FromMilliseconds(200));
    }

    [SlowFact]
    public async Task AbandonedAttempts_AreBounded_UntilTheyEnd()
    {
        var gate = new TaskCompletionSource<string>();
        await StartAsync(_ => gate.Task, nodes: 1);
        await Task.WhenAll(Enumerable.Range(0, 256).Select(key => Cluster.Client.Purchase($"{key}").PayAsync(Way.Express)));
        await Cluster.RunUntilIdleAsync();

        await Order.PayAsync(Way.Express);
        await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3));

        Assert.Equal(256, Calls.Count);
        Assert.InRange(Assert.Single((await Cluster.Client.Admin.GetOutboxAsync()).Entries).Attempts, 1, 6);
        gate.SetResult("ok");
        Assert.Equal("ok", await ResultsWhenIdleAsync());
    }

    [Fact]
    public async Task PermanentFailure_GivesUpAtOnce()
    {
        await StartAsync(_ => throw new PermanentEffectException("declined"));

        Assert.Equal("gave up: declined", await Order.CheckoutAsync());
        Assert.Equal("gave up: declined", await ResultsWhenIdleAsync());
        Assert.Single(Calls);
    }

    [Fact]
    public async Task MaxConcurrency_HoldsAcrossPartitions_AndDelaysNoOtherMethod()
    {
        var gate = new TaskCompletionSource<string>();
        await StartAsync(effect => effect.Key == "order" ? Ok(effect) : gate.Task, nodes: 1);
        IPurchase[] queue = [.. Enumerable.Range(0, 20).Select(key => Cluster.Client.Purchase($"{key}"))];
        await Task.WhenAll(queue.Select(purchase => purchase.PayAsync(Way.Terminal)));

        Assert.Equal("ok", await Order.CheckoutAsync());
        Assert.Equal(2 + 1, Calls.Count);

        gate.SetResult("served");
        await Cluster.RunUntilIdleAsync();
        await Assert.AllAsync(queue, async purchase => Assert.Equal("served", await purchase.ResultsAsync()));
        Assert.Equal(20 + 1, Calls.Count);
    }

    [Fact]
    public async Task KilledLeader_EndsItsAttempt_AndTheNextKeepsTheId()
    {
        await StartAsync(effect => Calls.Count == 1 ? Hang(effect) : Ok(effect));
        Guid id = await Order.PayAsync(Way.Card);

        await Cluster.LeaderOf<Purchase>("order").KillAsync();

        Assert.True(Assert.Single(Calls).Service.IsDisposed);
        Assert.Equal("ok", await ResultsWhenIdleAsync());
        Assert.Equal([id, id], Calls.Select(call => call.Effect.Id));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task DeposedLeader_IsCancelledOrComesSecond_AndOneResultCounts(bool endsFirst)
    {
        var first = new TaskCompletionSource<string>();
        await StartAsync(effect => Calls.Count == 1 ? first.Task : Ok(effect));
        await Order.PayAsync(Way.Card);

        await Cluster.PartitionAsync(Cluster.LeaderOf<Purchase>("order"));
        _ = endsFirst && first.TrySetResult("stale");
        await Cluster.RunUntilIdleAsync();
        await Cluster.HealAsync();

        Assert.Equal(!endsFirst, Calls[0].Effect.CancellationToken.IsCancellationRequested);
        first.TrySetResult("stale");
        await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3));
        Assert.Equal(("ok", 2), (await ResultsWhenIdleAsync(), Calls.Count));
        await Cluster.VerifyReplicasAsync();
    }

    [SlowFact]
    public async Task Result_AnswersAWaitingCaller_AfterRetries()
    {
        await StartAsync(effect => effect.Attempt < 4 ? Down(effect) : Ok(effect));

        Assert.Equal("ok", await Order.CheckoutAsync());
        Assert.Equal(Calls[3].At, Cluster.Now, TimeSpan.FromMilliseconds(200));
    }

    [Fact]
    public async Task Forget_LetsTheEffectRun_AndKeepsItsResultFromTheNewState()
    {
        await StartAsync(effect => Calls.Count == 1 ? Down(effect) : Task.FromResult($"{effect.Id}"));
        Guid before = await Order.PayAsync(Way.Card);
        await Order.DropAsync();
        Guid after = await Order.PayAsync(Way.Card);

        Assert.Equal($"{after}", await ResultsWhenIdleAsync());
        Assert.Equal([before, after, before], Calls.Select(call => call.Effect.Id));
    }

    [Fact]
    public async Task Trace_FollowsACall_ThroughItsMessageEffectAndResult()
    {
        (ConcurrentQueue<Activity> spans, Activity? inEffect, var trace) = ([], null, ActivityTraceId.CreateRandom());
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Dike",
            Sample = (ref span) => span.Parent.TraceId == trace ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await StartAsync(_ => Task.FromResult($"{(inEffect = Activity.Current)?.TraceId}"));

        using (new Activity("request").SetParentId(trace, ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded).Start())
        {
            await Cluster.Client.Purchase("cart").ForwardAsync("order", null);
        }

        Assert.Equal($"{trace}", await ResultsWhenIdleAsync());
        string[] names = ["commit Purchase/Forward", "receive Purchase/Pay", "effect Purchase.Card", "receive Purchase/Paid"];
        Activity[] path = [.. names.Select(name => Assert.Single(spans, span => span.TraceId == trace && span.DisplayName == name))];
        Assert.Equal([path[0].SpanId, path[1].SpanId, path[1].SpanId], path[1..].Select(span => span.ParentSpanId));
        Assert.Same(path[2], inEffect);
    }
}
