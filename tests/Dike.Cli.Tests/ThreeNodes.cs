using System.Globalization;
using Dike.Node;
using Dike.Testing.Simulation;
using Dike.Tests;

namespace Dike.Cli.Tests;

/// <summary>A cluster in this process for verbs to ask, whose groups do not wait for their syncs.</summary>
internal sealed class ThreeNodes(RecordedCommandLine cli) : IAsyncDisposable
{
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(60);

    private readonly DikeListener?[] _listeners = [.. Enumerable.Range(0, 3).Select(_ => DikeListener.Bind(Loopback.OfItsOwn()))];
    private readonly DikeNode?[] _nodes = new DikeNode?[3];
    private string[] _addresses = [];

    /// <summary>Changes the options of every later start.</summary>
    public Action<DikeNodeOptions>? Configure { get; set; }

    public IDikeClient Client => _nodes.First(node => node is not null)!.Client;

    public string AddressOfOneThatRuns => _nodes.First(node => node is not null)!.Address;

    /// <summary>Runs a verb until its exit code and output are as expected.</summary>
    public static async Task<string> RunUntilAsync(Func<int, string, bool> isExpected, params string[] arguments)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            using var cli = new RecordedCommandLine();
            int code = await cli.RunAsync(arguments);
            if (isExpected(code, cli.Output))
            {
                return cli.Output;
            }

            Assert.True(code == ExitCode.Failed && TimeProvider.System.GetElapsedTime(start) < Bound, cli.Output + cli.Error);
        }
    }

    public async Task StartAsync()
    {
        _addresses = [.. _listeners.Select(listener => listener!.Address)];
        for (int index = 0; index < _nodes.Length; index++)
        {
            await StartAsync(index);
        }

        foreach (DikeNode? node in _nodes)
        {
            await node!.Ready.WaitAsync(Bound);
        }
    }

    public async Task StartAsync(int index)
    {
        var options = new DikeNodeOptions
        {
            Node = { Name = Name(index), Listen = _addresses[index], DataDirectory = DirectoryOf(index), Listener = Interlocked.Exchange(ref _listeners[index], null) },
            Client = { Timeout = Bound },
            BufferedInterval = TimeSpan.FromMinutes(1),
            OpenStore = SmallJournal.Open,
        };
        Array.ForEach(_addresses, options.Cluster.Seeds.Add);
        options.StateMachines.Add<SimulatedMachine>(machine => machine.Durability = Durability.Buffered);
        Configure?.Invoke(options);
        _nodes[index] = await DikeNode.StartAsync(options, TestContext.Current.CancellationToken);
    }

    public DikeNode NodeOf(int index) => _nodes[index]!;

    public IDikeClient ClientOf(int index) => _nodes[index]!.Client;

    public string AddressOf(int index) => _addresses[index];

    public string DirectoryOf(int index) => cli.PathOf(Name(index));

    /// <summary>Stops a node, if it runs.</summary>
    public ValueTask StopAsync(int index) => Interlocked.Exchange(ref _nodes[index], null)?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Stops a node, and starts it again without its data.</summary>
    public async Task WipeAsync(int index)
    {
        await StopAsync(index);
        Directory.Delete(DirectoryOf(index), recursive: true);
        await StartAsync(index);
    }

    /// <summary>Kills the node that leads the group, once there is one.</summary>
    public async Task<int> AbortLeaderAsync()
    {
        string? leader = null;
        while (leader is null || _nodes[Number(leader)] is null)
        {
            RoutingTable table = await Client.Admin.GetRoutingTableAsync(TestContext.Current.CancellationToken);
            leader = table.Rings.Single(ring => ring.Name == "simulated").Partitions[0].Leader;
        }

        DikeNode node = _nodes[Number(leader)]!;
        _nodes[Number(leader)] = null;
        await node.AbortAsync().WaitAsync(Bound);
        return Number(leader);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (DikeNode? node in _nodes)
        {
            await (node?.DisposeAsync() ?? ValueTask.CompletedTask);
        }

        Array.ForEach(_listeners, listener => listener?.Dispose());
    }

    private static string Name(int index) => string.Create(CultureInfo.InvariantCulture, $"node-{index}");

    private static int Number(string name) => int.Parse(name.AsSpan(name.Length - 1), CultureInfo.InvariantCulture);
}
