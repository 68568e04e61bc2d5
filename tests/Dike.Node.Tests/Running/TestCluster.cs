using System.Globalization;
using Dike.Tests;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Tests.Running;

/// <summary>
/// Nodes in one process on free loopback ports, each with a journal of its own in a temporary directory. Nodes are stopped and started by index;
/// a node that comes back takes the same address and directory. Everything that waits has a bound, also the calls of their clients: with the usual timeout each would be a test of the machine's speed.
/// </summary>
internal sealed class TestCluster : IAsyncDisposable
{
    public static readonly TimeSpan Bound = TimeSpan.FromSeconds(30);

    /// <summary>For a call that has to fail by waiting. Not for the whole client: what a test sets up with that would fail on a busy machine.</summary>
    public static readonly DikeCallOptions InVain = new() { Timeout = TimeSpan.FromSeconds(2) };

    /// <summary>The same for one that has to take effect first.</summary>
    public static readonly DikeCallOptions Unanswered = new() { Timeout = TimeSpan.FromSeconds(5) };

    /// <summary>Only catches a hang. A clean stop syncs a snapshot of each changed group, at the speed of a disk that other tests share.</summary>
    private static readonly TimeSpan StopBound = TimeSpan.FromMinutes(3);

    private readonly string _root = System.IO.Directory.CreateTempSubdirectory("dike-node-").FullName;
    private readonly DikeListener?[] _listeners;
    private readonly Action<int, DikeNodeOptions> _configure;

    private TestCluster(int count, Action<int, DikeNodeOptions>? configure, string? listen = null)
    {
        _listeners = [.. Enumerable.Range(0, count).Select(_ => DikeListener.Bind(listen ?? Loopback.OfItsOwn()))];
        Addresses = [.. _listeners.Select(listener => listener!.Address)];
        Nodes = new DikeNode?[count];
        Logs = [.. Enumerable.Range(0, count).Select(_ => new RecordingLoggers())];
        _configure = configure ?? ((_, _) => { });
    }

    public string[] Addresses { get; }

    public DikeNode?[] Nodes { get; }

    public RecordingLoggers[] Logs { get; }

    /// <summary>A client of a running node.</summary>
    public IDikeClient Client => Nodes.First(node => node is not null)!.Client;

    public static TestCluster Make(int count, Action<int, DikeNodeOptions>? configure = null) => new(count, configure);

    /// <summary>A founded cluster with all nodes running.</summary>
    public static async Task<TestCluster> StartAsync(int count, Action<int, DikeNodeOptions>? configure = null, string? listen = null)
    {
        var cluster = new TestCluster(count, configure, listen);
        bool isStarted = false;
        try
        {
            await cluster.StartAllAsync();
            isStarted = true;
            return cluster;
        }
        finally
        {
            if (!isStarted)
            {
                await cluster.DisposeAsync();
            }
        }
    }

    /// <summary>A client that belongs to no node.</summary>
    public Task<DikeClient> ConnectAsync() => DikeClient.ConnectAsync(Addresses, new DikeClientOptions { Timeout = Bound });

    public string DirectoryOf(int index) => Path.Combine(_root, NameOf(index));

    public static string NameOf(int index) => string.Create(CultureInfo.InvariantCulture, $"node-{index}");

    public DikeNodeOptions OptionsOf(int index)
    {
        var options = new DikeNodeOptions
        {
            Node = { Name = NameOf(index), Listen = Addresses[index], DataDirectory = DirectoryOf(index) },
            Client = { Timeout = Bound },
            LoggerFactory = Logs[index],
            Shards = 2,
            OpenStore = SmallJournal.Open,
        };
        foreach (string address in Addresses)
        {
            options.Cluster.Seeds.Add(address);
        }

        options.StateMachines.Add<Tally>();
        _configure(index, options);
        return options;
    }

    public async Task<DikeNode> StartNodeAsync(int index)
    {
        DikeNodeOptions options = OptionsOf(index);
        options.Node.Listener = Interlocked.Exchange(ref _listeners[index], null);
        DikeNode node = await DikeNode.StartAsync(options);
        Nodes[index] = node;
        return node;
    }

    /// <summary>Starts all nodes that do not run, and waits until they are ready.</summary>
    public async Task StartAllAsync()
    {
        for (int index = 0; index < Nodes.Length; index++)
        {
            if (Nodes[index] is null)
            {
                await StartNodeAsync(index);
            }
        }

        await ReadyAsync();
    }

    public async Task ReadyAsync()
    {
        foreach (DikeNode? node in Nodes)
        {
            if (node is not null)
            {
                await node.Ready.WaitAsync(Bound);
            }
        }
    }

    /// <summary>Stops a node as planned.</summary>
    public async Task StopNodeAsync(int index)
    {
        DikeNode node = Nodes[index]!;
        Nodes[index] = null;
        await node.DisposeAsync().AsTask().WaitAsync(StopBound);
    }

    /// <summary>Stops a node as a crash would.</summary>
    public async Task AbortNodeAsync(int index)
    {
        DikeNode node = Nodes[index]!;
        Nodes[index] = null;
        await node.AbortAsync().WaitAsync(Bound);
    }

    /// <summary>The index of the node that leads a partition.</summary>
    public async Task<int> LeaderOfAsync(string ring, int partition)
    {
        RoutingTable table = await Eventually.GetAsync(
            () => Client.Admin.GetRoutingTableAsync(),
            routes => routes.Rings.FirstOrDefault(candidate => candidate.Name == ring)?.Partitions[partition].Leader is not null,
            $"a leader of {ring}/{partition}");
        string leader = table.Rings.First(candidate => candidate.Name == ring).Partitions[partition].Leader!;
        return Array.FindIndex([.. Enumerable.Range(0, Nodes.Length)], index => NameOf(index) == leader);
    }

    /// <summary>Waits until all three replicas of a partition have the same state.</summary>
    public Task RequireEqualReplicasAsync(string when, string ring = "Tally", int partition = 0) => CompareUntilAsync(
        ring,
        partition,
        replicas => replicas.Count == 3 && replicas.All(replica => replica.IsCompared) && replicas.Select(replica => replica.StateHash).Distinct().Count() == 1,
        $"three equal replicas of {ring}/{partition} after {when}");

    /// <summary>Compares again and again, each time briefly: a comparison waits most of its time for a replica that is away.</summary>
    public async Task<IReadOnlyList<ReplicaCheck>> CompareUntilAsync(string ring, int partition, Predicate<IReadOnlyList<ReplicaCheck>> isExpected, string what)
    {
        object found = await Eventually.GetAsync<object>(
            async () =>
            {
                try
                {
                    await using DikeClient hasty = await DikeClient.ConnectAsync(Addresses, new DikeClientOptions { Timeout = InVain.Timeout!.Value });
                    return await hasty.Admin.CompareReplicasAsync(ring, partition);
                }
                catch (DikeException error) when (error is DikeTimeoutException or DikeUnavailableException)
                {
                    return error;
                }
            },
            answer => answer is IReadOnlyList<ReplicaCheck> replicas && isExpected(replicas),
            what);
        return (IReadOnlyList<ReplicaCheck>)found;
    }

    public async ValueTask DisposeAsync()
    {
        WriteLogs();
        foreach (DikeNode? node in Nodes)
        {
            if (node is not null)
            {
                await node.DisposeAsync().AsTask().WaitAsync(StopBound);
            }
        }

        foreach (DikeListener? listener in _listeners)
        {
            listener?.Dispose();
        }

        System.IO.Directory.Delete(_root, recursive: true);
    }

    // The runner shows a test's output only if it failed: what the nodes said is then the first thing to read.
    private void WriteLogs()
    {
        foreach (LogLine line in Logs.SelectMany(log => log.Lines).Where(line => line.Level >= LogLevel.Information))
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"{line.Level} {line.EventId} {line.Text} {line.Exception}");
        }
    }
}
