using Dike.Node.Shards;
using Dike.Node.Shards.Scaling;
using Dike.Testing.Virtual;
using Dike.Testing.Workloads;
using Dike.Wire;

namespace Dike.Testing.Tests.Simulation;

/// <summary>Races that few seeds meet. They are scripted, because any change to the node gives a seed another run.</summary>
public sealed class ScriptedRaceTests
{
    [Fact]
    public Task RepeatedOrder_IsNotRefused_ByALeaderThatCannotCommit() => RunAsync(async cluster =>
    {
        VirtualNode leader = cluster.LeaderOf(0)!;
        var order = new ClusterOrder(ClusterAction.Drain) { Node = "unknown", TimeoutMs = 2_000 };
        Answers first = new(), repeat = new();

        cluster.Partition([leader]);
        leader.Runtime!.Queue.Post(new ClusterOrderReceived(first, order));
        leader.Runtime.Queue.Post(new ClusterOrderReceived(repeat, order with { IsRepeat = true }));
        await cluster.Loop.DelayAsync(TimeSpan.FromSeconds(3));

        Assert.Equal(CallStatus.Rejected, first.Status);
        Assert.NotEqual(CallStatus.Rejected, repeat.Status);
    });

    [Fact]
    public Task Joiner_WhoseSeedsAllLeave_AsksTheMemberThatDialsIt() => RunAsync(async cluster =>
    {
        VirtualNode leader = cluster.LeaderOf(0)!;
        VirtualNode[] known = [.. cluster.Nodes];
        VirtualNode joiner = cluster.AddNode();
        await joiner.StartAsync();
        await cluster.UntilAsync("the admission", () => leader.Runtime!.Parts.Maps.Current?.Layout.FindNode(joiner.Name) is not null);
        Array.ForEach(known, node => cluster.Network.Cut(joiner.Name, node.Name));
        await cluster.Loop.DelayAsync(TimeSpan.FromSeconds(3));
        Assert.Null(joiner.Shard);

        await cluster.AddNode().StartAsync();

        await cluster.UntilAsync("the join", () => joiner.Shard is not null);
    });

    [Fact]
    public Task IdempotencyKey_AfterARestartWithContradictingClocks_WaitsForAThird() => RunAsync(async cluster =>
    {
        foreach (VirtualNode node in cluster.Nodes)
        {
            node.Kill();
        }

        // Two days have passed, and one clock stood still.
        cluster.Nodes[1].Clock.Offset = cluster.Nodes[2].Clock.Offset = TimeSpan.FromDays(2);
        await cluster.StartAsync(cluster.Nodes[0], cluster.Nodes[1]);
        var process = new VirtualProcess("client", cluster.Loop, cluster.Network, cluster.Nodes[1].Clock);
        var client = new DikeClient(cluster.CreateShell(process), process.Time);
        ILogbook once = client.Logbook("book", new DikeCallOptions { IdempotencyKey = "once" });

        var error = await Assert.ThrowsAsync<DikeUnavailableException>(() => once.AppendAsync(1, CancellationToken.None));
        Assert.Contains("No two clocks have agreed", error.Message, StringComparison.Ordinal);

        await cluster.StartAsync(cluster.Nodes[2]);
        Assert.Equal((1, 1), (await once.AppendAsync(1, CancellationToken.None), await once.AppendAsync(1, CancellationToken.None)));
    });

    private static async Task RunAsync(Func<VirtualCluster, Task> script)
    {
        DikeTestClusterOptions options = new DikeTestClusterOptions { Nodes = 3 }.AddStateMachine<Logbook>(ring => ring.Partitions = 1);
        using var cluster = new VirtualCluster(options, 1, TimeSpan.FromMilliseconds(1));
        Task? run = null;
        await cluster.Loop.RunAsync(() =>
        {
            for (run = StartAndRunAsync(); !run.IsCompleted;)
            {
                cluster.Loop.Step();
            }
        });
        await run!;

        async Task StartAndRunAsync()
        {
            await cluster.StartAsync(cluster.Nodes);
            await cluster.BalanceAsync();
            await script(cluster);
        }
    }

    private sealed class Answers : IAnswerSink
    {
        public CallStatus? Status { get; private set; }

        public void Answer(Frame answer) => Status = ((CallResult)answer).Status;
    }
}
