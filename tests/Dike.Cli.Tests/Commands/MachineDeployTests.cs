using Dike.Node.Hosting;
using Dike.Node.Tests.Deploys;
using Dike.Testing.Simulation;
using Dike.Testing.Workloads;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Dike.Cli.Tests.Commands;

/// <summary>Rolling deploys that add or drop a machine, gated after each node by both <c>dike status</c> and the probes.</summary>
public sealed class MachineDeployTests : IAsyncDisposable
{
    private readonly RecordedCommandLine _cli = new();
    private readonly ThreeNodes _nodes;
    private long _sum;

    public MachineDeployTests() => _nodes = new ThreeNodes(_cli);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SampledTheory(IsSlow = true)]
    [InlineData(0, 1, 2)]
    [InlineData(2, 1, 0)]
    public async Task AddedMachine_GetsItsRingAtTheEnd_AndCanBeRolledBackAndForth(int first, int second, int third)
    {
        await StartAsync(hasLogbook: false);

        await DeployAsync(hasLogbook: true, first, second);
        await StatusSaysAsync(ExitCode.Done, $"once every node has that machine. Deploy the build to node-{third}.");
        Assert.Single((await _nodes.Client.Admin.GetRoutingTableAsync(Token)).Rings);
        await DeployAsync(hasLogbook: true, third);
        Assert.Equal(0, await _nodes.Client.Logbook("k").CountAsync(Token));
        await _nodes.Client.Admin.Cluster.SnapshotAsync(cancellationToken: Token);

        await DeployAsync(hasLogbook: false, first, second, third);
        await StatusSaysAsync(ExitCode.Done, "where the ring is empty. To delete the ring, run 'dike rings delete Logbook'");
        await DeployAsync(hasLogbook: true, first, second, third);
        Assert.Equal(1, await _nodes.Client.Logbook("k").AppendAsync(7, Token));
    }

    [SampledTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task DroppedMachine_WithData_IsNamedAndKeptUntilItIsDeleted(bool hasSnapshot)
    {
        await StartAsync(hasLogbook: true);
        await _nodes.Client.Logbook("k").AppendAsync(7, Token);
        await _nodes.Client.Admin.CompareReplicasAsync("Logbook", 0, Token);
        await (hasSnapshot ? _nodes.Client.Admin.Cluster.SnapshotAsync(cancellationToken: Token) : _nodes.NodeOf(2).AbortAsync());

        await RestartAsync(hasLogbook: false, 2);

        await StatusSaysAsync(ExitCode.Failed, "ring 'Logbook' has data, which is kept");
        Assert.Equal(1, await _nodes.Client.Logbook("k").CountAsync(Token));
        await _nodes.Client.Admin.Cluster.DeleteRingAsync("Logbook", force: false, Token);
        await StatusSaysAsync(ExitCode.Done, "All nodes");
        await DeployAsync(hasLogbook: false, 0, 1);
        Assert.Single((await _nodes.Client.Admin.GetRoutingTableAsync(Token)).Rings);
    }

    [Fact]
    public async Task RenamedMachine_IsNamedToCallersAndOperators_UntilTheOldRingIsDeleted()
    {
        Tier.FullOnly();
        const string Advice = "[StateMachine(\"Logbook\")]. To delete the ring, run 'dike rings delete Logbook'";
        await StartAsync(hasLogbook: true);
        await _nodes.Client.Logbook("k").AppendAsync(7, Token);
        _nodes.Configure = options =>
        {
            options.Client.Timeout = TimeSpan.FromSeconds(2);
            options.StateMachines.Add<Pouch>(machine => machine.Partitions = 1);
        };
        for (int node = 0; node < 3; node++)
        {
            await _nodes.StopAsync(node);
            await _nodes.StartAsync(node);
            await StatusSaysAsync(ExitCode.Failed, Advice);
        }

        await StatusSaysAsync(ExitCode.Failed, "'Pouch' gets no ring");
        DikeException error = await Assert.ThrowsAnyAsync<DikeException>(() => _nodes.Client.Pouch("k").PayAsync(1, Token));
        Assert.Equal(Outcome.NotApplied, error.Outcome);
        Assert.Contains(Advice, error.Message, StringComparison.Ordinal);
        Assert.Contains(Advice, ReadyHealthCheck.Judge(_nodes.NodeOf(0)).Description, StringComparison.Ordinal);
        Assert.Equal(DeployState.Refused, CaughtUpHealthCheck.DeployOf(_nodes.NodeOf(0)));

        await _nodes.Client.Admin.Cluster.DeleteRingAsync("Logbook", force: true, Token);
        await StatusSaysAsync(ExitCode.Done, "All nodes");
        Assert.Equal(2, await _nodes.Client.Pouch("k").PayAsync(1, Token));
    }

    public async ValueTask DisposeAsync()
    {
        await _nodes.DisposeAsync();
        _cli.Dispose();
    }

    private async Task StartAsync(bool hasLogbook)
    {
        SetBuild(hasLogbook);
        await _nodes.StartAsync();
        await _nodes.Client.Admin.CreateRingAsync("simulated", 1, 3, cancellationToken: Token);
        await StatusSaysAsync(ExitCode.Done, $"is at feature level {Wire.FeatureLevels.Newest}");
    }

    private void SetBuild(bool hasLogbook) =>
        _nodes.Configure = hasLogbook ? options => options.StateMachines.Add<Logbook>(machine => machine.Partitions = 1) : null;

    private async Task DeployAsync(bool hasLogbook, params int[] order)
    {
        foreach (int node in order)
        {
            await RestartAsync(hasLogbook, node);
            await ThreeNodes.RunUntilAsync((code, _) => code == ExitCode.Done, "status", "--node", _nodes.AddressOf(node));
        }
    }

    private async Task RestartAsync(bool hasLogbook, int node)
    {
        await _nodes.StopAsync(node);
        SetBuild(hasLogbook);
        await _nodes.StartAsync(node);
        await UntilAsync(() => Task.FromResult(CaughtUpHealthCheck.Judge(_nodes.NodeOf(node)).Status == HealthStatus.Healthy));
        Assert.Equal(++_sum, await _nodes.ClientOf(node).SimulatedMachine("k").AddAsync(1, Token));
    }

    private Task StatusSaysAsync(int code, string words) => UntilAsync(async () =>
    {
        using var cli = new RecordedCommandLine();
        return await cli.RunAsync("status", "--node", _nodes.AddressOf(0)) == code && cli.Output.Contains(words, StringComparison.Ordinal);
    });

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        using var bound = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!await condition())
        {
            await timer.WaitForNextTickAsync(bound.Token);
        }
    }
}
