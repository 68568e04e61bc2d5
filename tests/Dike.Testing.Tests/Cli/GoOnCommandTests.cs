using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Dike.Cli;
using Dike.Node;
using Dike.Testing.Simulation;
using Dike.Tests;

namespace Dike.Testing.Tests.Cli;

/// <summary>Three nodes whose groups do not wait for their syncs: one is gone, one has forgotten what it can, and the third may not know everything.</summary>
public sealed partial class GoOnCommandTests
{
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task GoOn_AGroupWaitsForAMissingMember_SaysWhatMayBeLostAndHasItGoOn()
    {
        using var cli = new RecordedCommandLine(_ => null);
        await using var nodes = new Nodes(cli);
        await nodes.StartAsync();
        await nodes.Client.Admin.CreateRingAsync("simulated", 1, 3, cancellationToken: TestContext.Current.CancellationToken);
        Assert.Equal(7, await nodes.Client.SimulatedMachine("k").AddAsync(7, cancellationToken: TestContext.Current.CancellationToken));
        int gone = await nodes.AbortLeaderAsync();
        Assert.Equal(8, await nodes.Client.SimulatedMachine("k").AddAsync(1, cancellationToken: TestContext.Current.CancellationToken));
        await nodes.StartAsync(await nodes.AbortLeaderAsync());
        string address = nodes.AddressOfOneThatRuns;

        string loss = await SaidAsync("go-on", "--unsafe", "--node", address, "1");
        Assert.Contains($"Missing: node-{gone}. What only they hold would be lost", loss, StringComparison.Ordinal);
        Assert.Contains("Nothing was changed.", loss, StringComparison.Ordinal);
        string[] command = OrderIn().Match(loss).Groups[1].Value.Split(' ');

        string done = await SaidAsync(command);
        Assert.Contains("The group goes on, led by node", done, StringComparison.Ordinal);
        Assert.Equal(9, await nodes.Client.SimulatedMachine("k").AddAsync(1, cancellationToken: TestContext.Current.CancellationToken));

        using var again = new RecordedCommandLine(_ => null);
        Assert.Equal(ExitCode.Failed, await again.RunAsync([.. command, "--json"]));
        using JsonDocument document = JsonDocument.Parse(again.Output);
        Assert.Contains("leads the group", document.RootElement.GetProperty("error").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("go-on --node a:1 1", "answered commands included. If that is what you want, say --unsafe.")]
    [InlineData("go-on --unsafe --node a:1 1 -1", "SLOT -1: expected a whole number from 0")]
    public async Task Run_WrongUsage_SaysWhatIsRight(string arguments, string expected)
    {
        using var cli = new RecordedCommandLine(_ => null);

        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync(arguments.Split(' ')));

        Assert.Contains(expected, cli.Error, StringComparison.Ordinal);
    }

    [GeneratedRegex("'dike (go-on [^']+)'")]
    private static partial Regex OrderIn();

    /// <summary>Runs a verb until it succeeds: the nodes need a moment to see who is missing, and that nobody leads.</summary>
    private static async Task<string> SaidAsync(params string[] arguments)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            using var cli = new RecordedCommandLine(_ => null);
            int code = await cli.RunAsync(arguments);
            if (code == ExitCode.Done)
            {
                return cli.Output;
            }

            Assert.True(code == ExitCode.Failed && TimeProvider.System.GetElapsedTime(start) < Bound, cli.Output + cli.Error);
        }
    }

    private sealed class Nodes(RecordedCommandLine cli) : IAsyncDisposable
    {
        private readonly DikeListener?[] _listeners = [.. Enumerable.Range(0, 3).Select(_ => DikeListener.Bind(Loopback.OfItsOwn()))];
        private readonly DikeNode?[] _nodes = new DikeNode?[3];
        private string[] _addresses = [];

        public IDikeClient Client => _nodes.First(node => node is not null)!.Client;

        public string AddressOfOneThatRuns => _nodes.First(node => node is not null)!.Address;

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
                Node = { Name = Name(index), Listen = _addresses[index], DataDirectory = cli.PathOf(Name(index)), Listener = Interlocked.Exchange(ref _listeners[index], null) },
                Client = { Timeout = Bound },
                BufferedInterval = TimeSpan.FromMinutes(1),
            };
            Array.ForEach(_addresses, options.Cluster.Seeds.Add);
            options.StateMachines.Add<SimulatedMachine>(machine => machine.Durability = Durability.Buffered);
            _nodes[index] = await DikeNode.StartAsync(options, TestContext.Current.CancellationToken);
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
}
