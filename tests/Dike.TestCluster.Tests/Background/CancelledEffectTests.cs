using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Background;

public sealed class CancelledEffectTests : BackgroundCluster<Hook>
{
    private readonly List<EffectContext> _attempts = [];
    private Func<EffectContext, Task> _service = _ => throw new IOException("down");

    private IHook Hook => Cluster.Client.Hook("hook");

    private ServiceProvider Services => new ServiceCollection().AddSingleton<Func<EffectContext, Task>>(effect =>
    {
        _attempts.Add(effect);
        return _service(effect);
    }).BuildServiceProvider();

    [Fact]
    public async Task CancelEffect_EndsThatOneAlone_AndOnlyIfItsCommandSucceeds()
    {
        await StartAsync(nodes: 3, services: Services);
        Guid cancelled = await Hook.FireAsync();
        Guid kept = await Hook.FireAsync();
        await WaitAsync(5);

        await Hook.RecallAsync(cancelled, rejects: false);
        await Hook.RecallAsync(Guid.Empty, rejects: false);
        await Assert.ThrowsAsync<CommandRejectedException>(() => Hook.RecallAsync(kept, rejects: true));

        Assert.Equal([kept], await DeliverAsync());
        Assert.Equal(1, await Hook.ResultsAsync());
    }

    [SlowFact]
    public async Task DeletedKey_DeliversNothing_EvenFromAFullOutbox()
    {
        await StartAsync(configure: node => node.Limits.MaxOutboxBytes = 4 << 10, services: Services);
        Guid other = await Cluster.Client.Hook("other").FireAsync();
        await Assert.ThrowsAsync<DikeOverloadedException>(async () =>
        {
            for (int count = 0; count < 20; count++)
            {
                await Hook.FireAsync();
            }
        });

        await Hook.DeleteAsync();

        Assert.Equal([other], await DeliverAsync());
    }

    [SlowFact]
    public async Task CancelAll_CancelsARunningAttempt_AndKeepsWhatStartsAfterIt()
    {
        _service = effect => new TaskCompletionSource().Task.WaitAsync(effect.CancellationToken);
        await StartAsync(services: Services);
        await Hook.FireAsync();
        await WaitAsync(1);

        Guid last = await Hook.RestartAsync();
        await WaitAsync(1);

        Assert.Equal([true, false], _attempts.Select(attempt => attempt.CancellationToken.IsCancellationRequested));
        Assert.Equal(last, Assert.Single(await EntriesAsync()).EffectId);
    }

    [SlowFact]
    public async Task Transaction_CancelsInSeveralPartitions()
    {
        await StartAsync(nodes: 3, services: Services);
        string[] keys = ["a", "b", "c", "d", "e"];
        await Task.WhenAll(keys.Select(key => Cluster.Client.Hook(key).FireAsync()));

        await Cluster.Client.TransactAsync(transaction => Array.ForEach(keys, key => transaction.Hook(key).Delete()));
        await WaitAsync(1);

        Assert.Empty(await DeliverAsync());
        await Cluster.VerifyReplicasAsync();
    }

    [Fact]
    public void UnitTest_SeesTheCancellations()
    {
        var context = CommandContext.ForTest();
        var hook = new Hook();

        Guid id = hook.Restart(context);
        _ = hook.Recall(id, rejects: false, context);

        Assert.Equal([null, id], context.CancelledEffects);
    }

    private async Task<IEnumerable<Guid>> DeliverAsync()
    {
        _attempts.Clear();
        _service = _ => Task.CompletedTask;
        await WaitAsync(3_600);
        return _attempts.Select(attempt => attempt.Id).Distinct();
    }
}
