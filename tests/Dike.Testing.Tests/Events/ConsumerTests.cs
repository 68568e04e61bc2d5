using Dike.Node;
using Dike.Testing.Tests.Deploys;
using static Dike.Testing.Tests.Events.BellScript;

namespace Dike.Testing.Tests.Events;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class ConsumerTests
{
    private readonly Listener _listener = new();

    [Fact]
    public Task Consumer_AddedByADeploy_GetsTheRetainedEvents_AndKeepsItsPositionThroughAKill() => RunAsync(async run =>
    {
        await run.RingAsync("a", 3);
        (run.Cluster.Services, run.Configure) = (_listener, (_, node) => node.StateMachines.AddConsumer<Bell, Listener>("ear"));
        await run.DeployAsync<Bell>();
        await run.Cluster.UntilAsync("the position", () => run.Cluster.Replicas.Any(replica => replica.AppliedRing.Events.Slowest?.Through > 0));

        run.Nodes[0].Kill();
        await run.Cluster.StartAsync(run.Nodes[0]);
        await run.RingAsync("a");

        await HeardAsync(run, 4);
        Assert.Equal(await run.Client.BellEvents().ReadHistoryAsync().Select(one => one.Id).ToArrayAsync(), _listener.Heard.Select(one => one.Id));
        await run.Cluster.UntilAsync("quiet groups", () => run.Cluster.Replicas.All(replica => replica.Log.IsQuiet));
    });

    [Fact]
    public Task Consumer_ThatFails_StopsAtThatEvent_HoldsCommandsBack_AndLosesNothing() => RunAsync(
        async run =>
        {
            (run.Cluster.Services, _listener.FailsAt) = (_listener, one => one.Data is Rung { Times: 7 });
            await run.RingAsync("a", 10);
            await HeardAsync(run, 6);
            await run.RingAsync("a", 50);

            var full = await Assert.ThrowsAsync<DikeOverloadedException>(() => run.RingAsync("b"));

            Assert.Equal(Outcome.NotApplied, full.Outcome);
            Assert.Contains("consumer 'ear'", full.Message, StringComparison.Ordinal);
            _listener.FailsAt = _ => false;
            await run.Cluster.UntilAsync("room", () => run.Cluster.Replicas.All(replica => replica.AppliedRing.Events.PinnedBytes == 0));
            await run.RingAsync("a");
            await HeardAsync(run, 61);
        },
        node =>
        {
            Tiny(node);
            node.StateMachines.AddConsumer<Bell, Listener>("ear");
        });

    [Fact]
    public async Task TestCluster_WaitsForAConsumer_ThatItCreatesFromTheServices()
    {
        DikeTestClusterOptions options = new DikeTestClusterOptions { Nodes = 1, Services = _listener }.AddStateMachine<Bell>();
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(options.AddConsumer<Bell, Relay>("ear"));

        await cluster.Client.Bell("a").RingAsync(2, "");
        await cluster.RunUntilIdleAsync();

        Assert.Equal([1, 2], _listener.Heard.Times());
    }

    [Theory]
    [InlineData("", 1, "its name needs")]
    [InlineData("two words", 1, "its name needs")]
    [InlineData("taken", 1, "another consumer of that name")]
    [InlineData("ear", 0, "MaxBatchSize")]
    public void AddConsumer_WithABadNameOrOption_IsRefused(string name, int size, string problem)
    {
        StateMachineCollection machines = new StateMachineCollection().AddConsumer<Bell, Listener>("taken");

        var error = Assert.Throws<DikeConfigurationException>(() => machines.AddConsumer<Bell, Listener>(name, one => one.MaxBatchSize = size));

        Assert.Contains(problem, error.Message, StringComparison.Ordinal);
    }

    private async Task HeardAsync(DeployScript run, int count)
    {
        await run.Cluster.UntilAsync($"{count} events", () => _listener.Heard.Count >= count);
        Assert.Equal(Enumerable.Range(1, count), _listener.Heard.Times());
    }

    /// <summary>Passes its events on only when it is disposed.</summary>
    private sealed class Relay(Listener listener) : IDikeConsumer, IDisposable
    {
        private IReadOnlyList<DikeEvent> _events = [];

        public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken) => Task.FromResult(_events = events);

        public void Dispose() => listener.Heard.AddRange(_events);
    }
}
