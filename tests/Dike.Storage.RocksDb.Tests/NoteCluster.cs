using System.Collections.Concurrent;
using Dike.Node;
using Dike.Node.Stored;
using Dike.Tests;
using Microsoft.Extensions.Logging;

namespace Dike.Storage.RocksDb.Tests;

/// <summary>Nodes in this process, and the writes that they have acknowledged.</summary>
internal sealed class NoteCluster(int size, string? parent = null) : IAsyncDisposable, ILoggerFactory, ILogger
{
    public static readonly TimeSpan Bound = TimeSpan.FromSeconds(60);
    private readonly string _root = Directory.CreateDirectory(Path.Combine(parent ?? Path.GetTempPath(), $"dike-rocks-{Guid.NewGuid():N}")).FullName;
    private readonly string[] _seeds = [.. Enumerable.Range(0, size).Select(_ => FreeAddress())];
    private readonly ConcurrentDictionary<int, byte[]> _written = new();
    private readonly ConcurrentQueue<string> _log = new();
    private int _rounds;

    public DikeNode[] Nodes { get; } = new DikeNode[size];

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public Action<StateMachineCollection>? AddMachines { get; set; }

    public IDikeClient Client => Nodes[0].Client;

    public string Data(int node) => Path.Combine(_root, $"n{node}");

    public string Records(int node) => Path.Combine(Data(node), RecordStoreSetup.FolderName);

    public async Task BootstrapAsync(RocksDbOptions? storage)
    {
        await RestartAllAsync(storage);
        await Client.Admin.CreateRingAsync(nameof(Note), partitions: 2, replicas: size);
    }

    public Task RestartAllAsync(RocksDbOptions? storage) => Task.WhenAll(Enumerable.Range(0, size).Select(node => RestartAsync(node, storage)));

    /// <summary>Without <paramref name="storage"/>, the node has no RocksDB.</summary>
    public async Task RestartAsync(int node, RocksDbOptions? storage)
    {
        await StartAsync(node, storage);
        await Nodes[node].Ready.WaitAsync(Bound);
    }

    public async Task StartAsync(int node, RocksDbOptions? storage)
    {
        await StopAsync(node);
        var options = new DikeNodeOptions
        {
            Node = { Name = $"n{node}", Listen = _seeds[node], DataDirectory = Data(node) },
            Client = { Timeout = Bound },
            LoggerFactory = this,
            Platform = new NodePlatform(Time),
            OpenStore = SmallJournal.Open,
        };
        Array.ForEach(size == 1 ? [] : _seeds, options.Cluster.Seeds.Add);
        options.StateMachines.Add<Note>();
        AddMachines?.Invoke(options.StateMachines);
        Nodes[node] = await DikeNode.StartAsync(storage is null ? options : options.UseRocksDb(storage));
    }

    public Task StopAsync(int node) => Nodes[node]?.DisposeAsync().AsTask().WaitAsync(Bound) ?? Task.CompletedTask;

    /// <summary>Overwrites half of the keys of the last call, deletes one of them, and adds new ones.</summary>
    public async Task WriteAsync()
    {
        int round = _rounds++;
        await Task.WhenAll(Enumerable.Range(round * 20, 40).Select(async key =>
        {
            byte[] value = key == round * 20 ? [] : StoreFolder.Value((round * 1000) + key);
            await (value is [] ? Client.Note($"{key}").DeleteAsync() : Client.Note($"{key}").PutAsync(value));
            _written[key] = value;
        }));
    }

    public Task AssertReadsAsync() =>
        Task.WhenAll(_written.Select(async pair => Assert.Equal(pair.Value, await Client.Note($"{pair.Key}").ReadAsync())));

    /// <summary>Also waits until all replicas are there, and compares them.</summary>
    public async Task AssertIntactAsync()
    {
        await AssertReadsAsync();
        using var deadline = new CancellationTokenSource(Bound);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (int partition = 0; partition < 2; await poll.WaitForNextTickAsync(deadline.Token))
        {
            IReadOnlyList<ReplicaCheck> replicas = await Client.Admin.CompareReplicasAsync(nameof(Note), partition, deadline.Token);
            if (replicas.Count(replica => replica.IsCompared) == size)
            {
                Assert.Single(replicas.Where(replica => replica.IsCompared).DistinctBy(replica => replica.StateHash));
                partition++;
            }
        }
    }

    public Task LogsAsync(string words) => StoreFolder.UntilAsync(() => _log.Any(line => line.Contains(words, StringComparison.Ordinal)));

    public async ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', _log));
        await Task.WhenAll(Nodes.OfType<DikeNode>().Select(node => node.AbortAsync())).WaitAsync(Bound);
        Directory.Delete(_root, recursive: true);
    }

    void IDisposable.Dispose() => _log.Clear();

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    ILogger ILoggerFactory.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _log.Enqueue($"{formatter(state, exception)} {exception}");

    private static string FreeAddress()
    {
        using DikeListener listener = DikeListener.Bind(Loopback.OfItsOwn());
        return listener.Address;
    }
}
