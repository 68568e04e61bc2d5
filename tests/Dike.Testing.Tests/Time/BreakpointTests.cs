using Dike.Node;
using Dike.Node.Runtime;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Time;

/// <summary>Nodes in Development, whose own clients call while a process, a handler or an effect stands still.</summary>
public sealed class BreakpointTests
{
    private static readonly TimeSpan Break = TimeSpan.FromMinutes(5);
    private static readonly CancellationToken None = CancellationToken.None;

    public enum Stop
    {
        Leader,
        Follower,
        Handler,
    }

    [SlowTheory]
    [InlineData(1, Stop.Leader)]
    [InlineData(1, Stop.Handler)]
    [InlineData(3, Stop.Leader)]
    [InlineData(3, Stop.Follower)]
    [InlineData(3, Stop.Handler)]
    public Task FiveMinutes_FailNoCall_AndCauseNoElectionOrWarning(int nodes, Stop stop) => RunAsync(nodes, async (run, session) =>
    {
        IDikeClient[] clients = [.. run.Nodes.Select(ClientOf)];
        await Task.WhenAll(clients.SelectMany(CallsOf));
        VirtualNode?[] leaders = LeadersOf(run);
        int lines = run.Log.Count;

        Task[] early = [.. clients.SelectMany(CallsOf)];
        if (stop == Stop.Handler)
        {
            session.Blocked = LeaderOf(run);
        }
        else
        {
            await run.WaitAsync(0.002);
            (stop == Stop.Leader ? LeaderOf(run) : run.Nodes.First(node => node != LeaderOf(run))).Process!.Pause(Break);
        }

        await run.WaitAsync(60);
        await Task.WhenAll([.. early, .. clients.SelectMany(CallsOf)]);
        await run.WaitAsync(stop == Stop.Follower ? Break.TotalSeconds : 30);

        Assert.Null(session.Blocked);
        Assert.Equal(9 * nodes, await clients[0].Teapot("a").CupsAsync(None));
        Assert.Equal(leaders, LeadersOf(run));
        Assert.DoesNotContain(run.Log.Skip(lines), line => line.Contains("is down", StringComparison.Ordinal));
        run.Warnings.AssertNone();
        await run.Cluster.VerifyReplicasAsync();
    });

    [SlowTheory]
    [InlineData(1)]
    [InlineData(3)]
    public Task EffectOfFiveMinutes_RunsOnce_AndItsCallerOnAnyNodeGetsTheResult(int nodes) => RunAsync(nodes, async (run, session) =>
    {
        IDikeClient client = ClientOf(run.Nodes.FirstOrDefault(node => node != LeaderOf(run)) ?? run.Nodes[0]);

        Assert.True(await client.Teapot("a").BrewAsync(None));

        Assert.Equal(1, session.Attempts);
        Assert.Contains(run.Log, line => line.Contains("waits for Teapot.Steep, which is slow or at a breakpoint", StringComparison.Ordinal));
        run.Warnings.AssertNone();
    });

    [Fact]
    public Task EffectWithItsOwnTimeout_KeepsIt() => RunAsync(1, async (run, _) =>
    {
        await ClientOf(run.Nodes[0]).Teapot("a").HurryAsync(None);
        await run.WaitAsync(31);

        Assert.Contains("Warning 2510", Assert.Single(run.Warnings.Lines), StringComparison.Ordinal);
    });

    [Theory]
    [InlineData("production")]
    [InlineData("setting")]
    [InlineData("call")]
    public Task ChosenTimeouts_AndProduction_AreKept(string reason) => RunAsync(
        1,
        async (run, session) =>
        {
            DikeCallOptions? options = reason == "call" ? new() { Timeout = TimeSpan.FromSeconds(5) } : null;
            TimeSpan start = run.Cluster.Loop.Elapsed;

            await Assert.ThrowsAsync<DikeTimeoutException>(() => ClientOf(run.Nodes[0]).Teapot("a", options).BrewAsync(None));

            Assert.InRange((run.Cluster.Loop.Elapsed - start).TotalSeconds, 4.9, 5.1);
        },
        settings =>
        {
            settings.IsDevelopment = reason != "production";
            settings.Client = reason == "setting" ? new() { Timeout = TimeSpan.FromSeconds(5) } : new();
        });

    [Fact]
    public Task ChosenElectionTimeout_ReplacesAFrozenLeader() => RunAsync(
        3,
        async (run, _) =>
        {
            VirtualNode leader = LeaderOf(run);
            leader.Process!.Pause(Break);
            await run.WaitAsync(2);

            Assert.NotSame(leader, LeaderOf(run));
        },
        settings => settings.ElectionTimeout = TimeSpan.FromMilliseconds(500));

    [Fact]
    public Task KilledNodes_FailOverAtOnce_AndCallsWithoutAQuorumFailInTime() => RunAsync(3, async (run, _) =>
    {
        VirtualNode leader = LeaderOf(run);
        VirtualNode[] others = [.. run.Nodes.Except([leader])];
        IDikeClient client = ClientOf(others[0]);
        TimeSpan start = run.Cluster.Loop.Elapsed;

        leader.Kill();
        Assert.Equal(1, await client.Teapot("a").PourAsync(None));
        others[1].Kill();
        await run.WaitAsync(0.1);
        var error = await Assert.ThrowsAsync<DikeUnavailableException>(() => client.Teapot("a").CupsAsync(None));

        Assert.InRange((run.Cluster.Loop.Elapsed - start).TotalSeconds, 5, 7);
        Assert.DoesNotContain("applied", error.Message, StringComparison.Ordinal);
    });

    [SlowFact]
    public Task NodeThatNeverResumes_IsReplacedInTheEnd() => RunAsync(3, async (run, _) =>
    {
        VirtualNode leader = LeaderOf(run);
        leader.Process!.Pause(TimeSpan.FromDays(1));
        await run.WaitAsync(TimeSpan.FromMinutes(30).TotalSeconds + 2);

        Assert.NotSame(leader, LeaderOf(run));
    });

    private static Task RunAsync(int nodes, Func<DeployScript, Session, Task> script, Action<DikeNodeOptions>? configure = null) =>
        DeployScript.RunAsync(nodes, async run =>
        {
            var session = new Session(run.Cluster.Loop);
            run.Cluster.Services = session;
            run.Configure = (node, settings) =>
            {
                settings.IsDevelopment = true;
                settings.IsOnOneHost = true;
                settings.Client = new();
                settings.SimulatedRoundTime = () => session.TakeRoundTime(node);
                configure?.Invoke(settings);
            };
            await run.StopAllAsync();
            await run.StartAsync(machines => machines.Add<Wallet>().Add<Teapot>(), run.Nodes);
            await run.Client.Teapot("a").CupsAsync(None);
            await run.WaitAsync(10);
            await run.Cluster.BalanceAsync();
            await script(run, session);
        });

    private static DikeClient ClientOf(VirtualNode node) => OwnClients.Create(node.Options!, node.Address, () => Guid.Empty, maxInFlight: null);

    private static VirtualNode LeaderOf(DeployScript run)
    {
        RingRoute ring = run.Cluster.Rings.First(one => one.Name == "Teapot");
        return run.Cluster.LeaderOf(ring.Partitions[ring.PartitionOf("a")].Group)!;
    }

    private static VirtualNode?[] LeadersOf(DeployScript run) =>
        [.. run.Cluster.Rings.SelectMany(ring => ring.Partitions).Select(one => one.Group).Append(0).Select(run.Cluster.LeaderOf)];

    /// <summary>They pour three cups into the key "a".</summary>
    private static IEnumerable<Task> CallsOf(IDikeClient client) =>
    [
        client.Teapot("a").PourAsync(None),
        client.Teapot("a").CupsAsync(None),
        client.Teapot("b").PassAsync("a", None),
        client.TransactAsync(transaction => Array.ForEach(["a", "b", "c", "d", "e"], key => transaction.Teapot(key).Pour()), null, None),
    ];

    /// <summary>The services of effects, and the switch that blocks a shard.</summary>
    internal sealed class Session(EventLoop loop) : IServiceProvider
    {
        /// <summary>The node whose next round of handlers takes five minutes.</summary>
        public VirtualNode? Blocked { get; set; }

        public int Attempts { get; private set; }

        public object? GetService(Type serviceType) => serviceType == typeof(Session) ? this : null;

        public Task WaitAsync()
        {
            Attempts++;
            return loop.DelayAsync(Break);
        }

        public TimeSpan TakeRoundTime(VirtualNode node)
        {
            if (node != Blocked)
            {
                return TimeSpan.FromMilliseconds(1);
            }

            Blocked = null;
            return Break;
        }
    }
}

[StateMachine]
internal sealed partial class Teapot
{
    private int _cups;
    private Deferred<bool> _brewing;

    [Command]
    public int Pour() => ++_cups;

    [Command]
    public void Pass(string to, CommandContext context) => context.Send<Teapot>(to).Pour();

    [Command]
    public Reply<bool> Brew(CommandContext context)
    {
        context.Start(this).Steep();
        return Reply.Defer<bool>(out _brewing);
    }

    [Command]
    public void Hurry(CommandContext context) => context.Start(this).SteepBriefly();

    [Query]
    public int Cups() => _cups;

    [Command(Internal = true)]
    private void Steeped(EffectResult result, CommandContext context) => context.Complete(_brewing, result.Succeeded);

    [Effect(Result = nameof(Steeped))]
    private static Task Steep(EffectContext effect) => SessionOf(effect).WaitAsync();

    [Effect(Timeout = "30s")]
    private static Task SteepBriefly(EffectContext effect) => SessionOf(effect).WaitAsync();

    private static BreakpointTests.Session SessionOf(EffectContext effect) =>
        (BreakpointTests.Session)effect.Services.GetService(typeof(BreakpointTests.Session))!;
}
