using System.Diagnostics;
using Dike.Benchmarks.ManyKeys;
using Dike.Testing;

namespace Dike.Benchmarks.Features;

/// <summary>What the rows run on, for one store and one size of values. Each part starts when a row first needs it.</summary>
internal sealed class Rig(PostgresPeer postgres, bool isOnDisk, string? tools, CancellationToken token) : IAsyncDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("dike-features-");
    private WebCluster? _nodes;
    private int _keys;
    private DikeTestCluster? _test;
    private Input? _tested;

    public bool IsOnDisk => isOnDisk;

    public CancellationToken Token => token;

    public required Input Input { get; set; }

    /// <summary>How long a call is repeated.</summary>
    public double Seconds { get; set; }

    /// <summary>How long the last empty cluster took to start.</summary>
    public double EmptyStartSeconds { get; private set; }

    public DikeTool Tool => field ??= new DikeTool(_root.FullName, tools);

    /// <summary>The backup of the input's items.</summary>
    public string BackupPath => Path.Combine(_root.FullName, $"{Input.Keys}.dikebak");

    public static DikeTestClusterOptions TestOptions =>
        new DikeTestClusterOptions().AddRing<Item>().AddRing<Bell>().AddRing<Errand>().AddRing<Imported>();

    public static async Task<double> TimeAsync(Func<Task> work)
    {
        long start = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    public static void Require(long found, long expected, string what)
    {
        if (found != expected)
        {
            throw new BenchmarkException($"There are {found} {what} instead of {expected}.");
        }
    }

    /// <summary>A path that nothing has used.</summary>
    public string NewPath(string ending) => Path.Combine(_root.FullName, $"{Guid.NewGuid():N}{ending}");

    /// <summary>Node processes that hold the input.</summary>
    public async Task<WebCluster> NodesAsync()
    {
        WebCluster nodes = _nodes is null || _keys > Input.Keys ? await EmptyNodesAsync() : _nodes;
        if (_keys < Input.Keys)
        {
            await FillAsync(nodes.Client, _keys);
            _keys = Input.Keys;
            await nodes.SettleAsync();
        }

        return nodes;
    }

    /// <inheritdoc cref="WebCluster.SettleAsync"/>
    public Task SettleAsync() => _nodes?.SettleAsync() ?? Task.CompletedTask;

    /// <summary>Replaces the node processes with new ones, and times a restore of the input into them.</summary>
    public async Task<double> RestoreAsync(Func<WebCluster, Task> restore)
    {
        WebCluster nodes = await EmptyNodesAsync();
        double seconds = await TimeAsync(async () =>
        {
            await restore(nodes);
            await CheckAsync(nodes.Client, Calls.Count);
        });
        _keys = Input.Keys;
        await CheckAsync(nodes.Client, Calls.Page);
        return seconds;
    }

    /// <summary>A test cluster that holds the input.</summary>
    public async Task<DikeTestCluster> TestClusterAsync()
    {
        if (_tested != Input)
        {
            await EndTestClusterAsync();
            _test = await DikeTestCluster.StartAsync(TestOptions);
            await FillAsync(_test.Client, 0);
            _tested = Input;
        }

        return _test!;
    }

    public async Task<PostgresPeer> PostgresAsync()
    {
        await postgres.LoadAsync(Input);
        return postgres;
    }

    /// <summary>Makes one call, and checks its answer.</summary>
    public async Task CheckAsync(IDikeClient client, Call call)
    {
        Draw draw = Draw.Next(Input, new Random(Input.Seed));
        call.Check(draw, await call.Typed(client, draw));
    }

    public async Task EndTestClusterAsync()
    {
        await (_test?.DisposeAsync() ?? ValueTask.CompletedTask);
        (_test, _tested) = (null, null);
    }

    public async Task EndNodesAsync()
    {
        await (_nodes?.DisposeAsync() ?? ValueTask.CompletedTask);
        _nodes = null;
    }

    public async ValueTask DisposeAsync()
    {
        await EndTestClusterAsync();
        await EndNodesAsync();
        _root.Delete(recursive: true);
    }

    private async Task<WebCluster> EmptyNodesAsync()
    {
        await EndNodesAsync();
        (_nodes, _keys) = (new WebCluster(NewPath(""), isOnDisk, token), 0);
        EmptyStartSeconds = await TimeAsync(_nodes.StartAsync);
        return _nodes;
    }

    private Task<double> FillAsync(IDikeClient client, int first) => KeysRun.CallAsync(256, Input.Keys - first, int.MaxValue, number =>
        client.Item(Input.KeyOf(first + number)).CreateAsync(first + number, Input.EmailOf(first + number), Input.ValueOf(first + number), token));
}
