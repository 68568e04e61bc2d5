using Dike.Node;
using Microsoft.Extensions.Logging;

namespace Dike.Testing.Tests.Erasure;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>The base of tests that run one machine, and read the warnings of its erasures.</summary>
public abstract class ErasureCluster<T> : IAsyncDisposable
    where T : class, IStateMachine<T>
{
    private readonly ErasureLog _log = new();

    protected DikeTestCluster Cluster { get; private set; } = null!;

    protected IDikeClient Client => Cluster.Client;

    protected IReadOnlyList<string> Warnings => _log.Lines;

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        _log.Dispose();
        return Cluster?.DisposeAsync() ?? default;
    }

    protected static async Task<string> RejectionAsync(Task call) => (await Assert.ThrowsAsync<CommandRejectedException>(() => call)).RejectionCode;

    protected async Task StartAsync(Action<DikeNodeOptions>? configure = null, int nodes = 1, int partitions = 1) =>
        Cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = nodes, LoggerFactory = _log }
            .AddStateMachine<T>(ring => ring.Partitions = partitions)
            .Configure(node => configure?.Invoke(node)));

    /// <summary>Replaces the cluster by a new one with its backup.</summary>
    protected async Task BackUpAndRestoreAsync(int partitions)
    {
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(Client, backup);
        await Cluster.DisposeAsync();
        await StartAsync(partitions: partitions);
        backup.Position = 0;
        await DikeBackup.RestoreAsync(Client, backup, new RestoreOptions { Partitions = { [T.Contract.Name] = partitions } });
    }

    protected async Task<DikeOutboxEntry[]> SettledOutboxAsync()
    {
        await Cluster.RunUntilIdleAsync();
        return [.. (await Client.Admin.GetOutboxAsync()).Entries];
    }

    private sealed class ErasureLog : ILoggerFactory, ILogger
    {
        public List<string> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider)
        {
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (eventId.Id == 2515)
            {
                Lines.Add(formatter(state, exception));
            }
        }

        public void Dispose()
        {
        }
    }
}
