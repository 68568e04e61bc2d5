using Dike.Node;
using Dike.Node.Groups;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Deploys;

/// <summary>Virtual nodes with one partition of wallets, each of which can run its own build.</summary>
internal sealed class DeployScript
{
    private readonly Dictionary<VirtualNode, Action<StateMachineCollection>> _builds = [];

    public VirtualCluster Cluster { get; private set; } = null!;

    public IDikeClient Client { get; private set; } = null!;

    public List<string> Log { get; } = [];

    public WarningRecorder Warnings { get; } = new();

    public VirtualNode[] Nodes => [.. Cluster.Nodes];

    public VirtualNode Leader => Cluster.LeaderOf(1)!;

    public VirtualNode[] Followers => [.. Nodes.Except([Leader])];

    /// <summary>The setting of the nodes that start from now on.</summary>
    public string? AcceptReplay { get; set; }

    /// <summary>Changes the settings of the nodes that start from now on.</summary>
    public Action<VirtualNode, DikeNodeOptions>? Configure { get; set; }

    public int Switches => Log.Count(line => line.Contains("switches to revision", StringComparison.Ordinal));

    /// <summary>Runs a script on a wallet that has just spent 1001.</summary>
    public static async Task RunAsync(
        int nodes, Func<DeployScript, Task> script, int? replicas = null, Action<VirtualNode, DikeNodeOptions>? configure = null)
    {
        var run = new DeployScript { Configure = configure };
        var options = new DikeTestClusterOptions { Nodes = nodes, Log = run.Log.Add, LoggerFactory = run.Warnings, ConfigureNode = Install };
        using var cluster = new VirtualCluster(options, 1, TimeSpan.FromMilliseconds(1));
        run.Cluster = cluster;
        Task? work = null;
        await cluster.Loop.RunAsync(() =>
        {
            for (work = StartAsync(); !work.IsCompleted;)
            {
                cluster.Loop.Step();
            }
        });
        TestContext.Current.TestOutputHelper!.WriteLine(work!.IsFaulted ? string.Join('\n', run.Log) + cluster.Describe() : "");
        await work;
        cluster.ThrowIfBroken();

        void Install(VirtualNode node, DikeNodeOptions settings)
        {
            run._builds.GetValueOrDefault(node, machines => machines.Add<Wallet>())(settings.StateMachines);
            if (settings.StateMachines.Names.Contains("Wallet"))
            {
                StateMachineOptions ring = settings.StateMachines.OptionsOf("Wallet");
                (ring.Partitions, ring.Replicas, ring.AcceptReplay) = (1, replicas, run.AcceptReplay);
            }

            if (settings.StateMachines.Names.Contains("Kitty"))
            {
                settings.StateMachines.OptionsOf("Kitty").Partitions = 1;
            }

            run.Configure?.Invoke(node, settings);
        }

        async Task StartAsync()
        {
            await cluster.StartAsync(cluster.Nodes);
            await cluster.BalanceAsync();
            var process = new VirtualProcess("client", cluster.Loop, cluster.Network);
            run.Client = new DikeClient(cluster.CreateShell(process), process.Time);
            Assert.Equal(1001, await run.PayAsync(1000));
            await script(run);
        }
    }

    public static RingCore ReplicaOn(VirtualNode node) => node.ReplicaOf(1)!;

    public Task<long> PayAsync(int amount, string key = "key") => Client.Wallet(key).PayAsync(amount, CancellationToken.None);

    public Task<long> SpentAsync() => Client.Wallet("key").SpentAsync(CancellationToken.None);

    public Task WaitAsync(double seconds) => Cluster.Loop.DelayAsync(TimeSpan.FromSeconds(seconds));

    public Task StopAllAsync() => Task.WhenAll(Nodes.Select(node => node.StopAsync()));

    /// <summary>Kills the nodes that run, and starts all with a build.</summary>
    public Task StartAsync<T>(params VirtualNode[] nodes)
        where T : class, IStateMachine<T> => StartAsync(machines => machines.Add<T>(), nodes);

    public async Task StartAsync(Action<StateMachineCollection> build, params VirtualNode[] nodes)
    {
        Array.ForEach(nodes, node => node.Kill());
        foreach (VirtualNode node in nodes)
        {
            _builds[node] = build;
            await node.StartAsync();
        }
    }

    /// <summary>Replaces nodes one by one, as a rollout that follows <c>dike_caught_up</c> does.</summary>
    public Task RollAsync<T>(params VirtualNode[] nodes)
        where T : class, IStateMachine<T> => RollAsync(machines => machines.Add<T>(), nodes);

    public async Task RollAsync(Action<StateMachineCollection> build, params VirtualNode[] nodes)
    {
        foreach (VirtualNode node in nodes)
        {
            await node.StopAsync();
            await StartAsync(build, node);
            await Cluster.UntilAsync($"{node.Name} to catch up", () => node.Shard?.Health is { Lag: null });
        }
    }

    public async Task<string> RefusalAsync(VirtualNode node)
    {
        await Cluster.UntilAsync("a refusal", () => node.ReplicaOf(1)?.Log.Deploy.Status?.Stage == DeployStage.Refused);
        return ReplicaOn(node).Log.Deploy.Status!.Text;
    }
}
