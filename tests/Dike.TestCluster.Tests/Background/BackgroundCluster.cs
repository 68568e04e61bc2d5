using Dike.Node;
using Dike.Testing;

namespace Dike.TestCluster.Tests.Background;

/// <summary>The base of tests that run one machine in two partitions.</summary>
public abstract class BackgroundCluster<T> : IAsyncDisposable
    where T : class, IStateMachine<T>
{
    protected DikeTestCluster Cluster { get; private set; } = null!;

    protected IDikeAdmin Admin => Cluster.Client.Admin;

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Cluster?.DisposeAsync() ?? default;
    }

    protected async Task StartAsync(int nodes = 1, Action<DikeNodeOptions>? configure = null, IServiceProvider? services = null)
    {
        var options = new DikeTestClusterOptions { Nodes = nodes, Services = services };
        options.AddStateMachine<T>(ring => ring.Partitions = 2).Configure(node => configure?.Invoke(node));
        Cluster = await DikeTestCluster.StartAsync(options);
    }

    protected async Task<IReadOnlyList<DikeOutboxEntry>> EntriesAsync() => (await Admin.GetOutboxAsync()).Entries;

    protected async Task<string> WarningsAsync() => string.Join('\n', (await Admin.GetStatusAsync()).SelectMany(node => node.Warnings));

    protected Task WaitAsync(double seconds) => Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(seconds));

    protected async Task WaitForWarningAsync(string text)
    {
        for (int look = 0; !(await WarningsAsync()).Contains(text, StringComparison.Ordinal); look++)
        {
            Assert.True(look < 60, $"No warning says '{text}': {await WarningsAsync()}");
            await WaitAsync(0.5);
        }
    }
}
