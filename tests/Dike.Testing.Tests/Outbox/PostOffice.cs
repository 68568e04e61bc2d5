using Dike.Node;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.Testing.Tests.Outbox;

/// <summary>The service and the consumer of a <see cref="Mailer"/>, which record every call; and a cluster that runs them.</summary>
internal sealed class PostOffice(DeployScript run) : IDikeConsumer, IServiceProvider
{
    public List<(Guid Id, string Key, double At)> Calls { get; } = [];

    public List<(Guid Id, double At)> Events { get; } = [];

    public Func<EffectContext, Task> Serve { get; set; } = _ => Task.CompletedTask;

    public Func<Task> Consume { get; set; } = () => Task.CompletedTask;

    /// <summary>In seconds, with skipped time.</summary>
    public double Now => (run.Cluster.Loop.Now - DateTimeOffset.UnixEpoch).TotalSeconds;

    /// <summary>The leader of partition 0.</summary>
    public VirtualNode Leader => run.Cluster.LeaderOf(run.Cluster.Rings.Single(ring => ring.Name == nameof(Mailer)).Partitions[0].Group)!;

    public static Task RunAsync(int nodes, Func<DeployScript, PostOffice, Task> script) => RunAsync(nodes, Build<Mailer>, script);

    public static Task RunAsync(int nodes, Action<StateMachineCollection> build, Func<DeployScript, PostOffice, Task> script) =>
        DeployScript.RunAsync(nodes, run => OpenAsync(run, build, script));

    public static void Build<T>(StateMachineCollection machines)
        where T : class, IStateMachine<T> =>
        machines.Add<Wallet>().Add<T>(ring => ring.Partitions = 3).AddConsumer<T, PostOffice>("office", consumer => consumer.MaxBatchSize = 16);

    public static Task CallAsync(EffectContext effect)
    {
        PostOffice office = effect.Services.GetRequiredService<PostOffice>();
        office.Calls.Add((effect.Id, effect.Key, office.Now));
        return office.Serve(effect);
    }

    public static Task Hang(EffectContext effect) => new TaskCompletionSource().Task.WaitAsync(effect.CancellationToken);

    public static Task Down(EffectContext effect) => throw new IOException("down");

    public Task PostAsync(Postage postage, int count = 1, string key = "key") => run.Client.Mailer(key).PostAsync(postage, count);

    public Task PostOnTenKeysAsync(Postage postage, int each) =>
        Task.WhenAll(Enumerable.Range(0, 10).Select(key => PostAsync(postage, each, $"{key}")));

    public Task IdleAsync() => new IdleWait(run.Cluster).RunAsync();

    public async Task<int> DeliveredWhenIdleAsync()
    {
        await IdleAsync();
        return await run.Client.Mailer("key").DeliveredAsync();
    }

    public object? GetService(Type serviceType) => serviceType == typeof(PostOffice) ? this : null;

    public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        Events.AddRange(events.Select(one => (one.Id, Now)));
        return Consume();
    }

    private static async Task OpenAsync(DeployScript run, Action<StateMachineCollection> build, Func<DeployScript, PostOffice, Task> script)
    {
        var office = new PostOffice(run);
        run.Cluster.Services = office;
        await run.StopAllAsync();
        await run.StartAsync(build, run.Nodes);
        await run.Cluster.UntilAsync("the rings", () => run.Cluster.Rings.Length >= 2);
        await run.Cluster.BalanceAsync();
        await run.Cluster.SettleAsync();
        await script(run, office);
    }
}
