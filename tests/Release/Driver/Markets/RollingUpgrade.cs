namespace Dike.Release;

/// <summary>Takes a cluster from the last release to another build, node by node, under load from this process's client.</summary>
internal static class RollingUpgrade
{
    private const int Callers = 8;

    /// <summary>Enough for several snapshots, so that a restarted node fetches one from a peer.</summary>
    private const int TransfersPerStep = 30;

    private const NodeSetup Setup = NodeSetup.Shops | NodeSetup.Clubs | NodeSetup.Fairs | NodeSetup.Markets | NodeSetup.RocksDb;

    /// <summary>Rolls out the later builds in turn. Only the last one may raise the feature level, so the release can be among them.</summary>
    public static async Task RunAsync(string directory, string release, string[] later)
    {
        Console.WriteLine($"client: {NodeHost.Versions}");
        using var cluster = new ProcessCluster(directory) { Setup = Setup };
        await using DikeClient client = await cluster.BootstrapAsync(release);
        await client.Admin.CreateRingAsync(nameof(Account), partitions: 3, replicas: 3);

        using var stop = new CancellationTokenSource();
        Caller[] accounts = [.. Enumerable.Range(0, Callers).Select(id => new Caller(client, id))];
        ICaller[] callers = [.. accounts, .. await MarketCaller.CreateAsync(client)];
        Task[] load = [.. callers.Select(caller => caller.RunAsync(() => stop.IsCancellationRequested))];
        await ProgressAsync(callers, load);
        int? level = await LevelAsync(client);
        foreach ((int step, string build) in later.Index())
        {
            Expect.Equal(level, await LevelAsync(client), "The feature level before a rollout");
            cluster.Setup = step < later.Length - 1 ? Setup | NodeSetup.KeepsWayBack : Setup;
            await RollOutAsync(cluster, client, build, () => ProgressAsync(callers, load));
        }

        await Levels.ReachNewestAsync(client);
        await ProgressAsync(callers, load);
        await stop.CancelAsync();
        await Task.WhenAll(load);
        await Task.WhenAll(callers.Select(caller => caller.CheckTotalsAsync()));
        await Task.WhenAll((await client.Admin.GetRoutingTableAsync()).Rings.Select(one => Expect.EqualReplicasAsync(client, one)));
        await CheckAdminAsync(client);
        await cluster.StopAllAsync(kill: false);
        long rounds = accounts.Sum(caller => caller.Rounds);
        Console.WriteLine($"Applied exactly once: {rounds} deposits, {rounds} timers, {accounts.Sum(caller => caller.Transfers)} transactions.");
    }

    private static async Task RollOutAsync(ProcessCluster cluster, DikeClient client, string build, Func<Task> progress)
    {
        RingRoute[] rings = [.. (await client.Admin.GetRoutingTableAsync()).Rings.Where(ring => ring.Name is nameof(Account) or nameof(Receipt))];
        for (int node = 0; node < ProcessCluster.Size; node++)
        {
            // While the second node is down, every quorum needs both an old node and a new one.
            await cluster.StopAsync(node, kill: node == 1);
            await progress();
            await cluster.StartAsync(node, build);
            await await Task.WhenAny(cluster.Problem, cluster.CaughtUpAsync(node));
            await await Task.WhenAny(cluster.Problem, Task.WhenAll(rings.Select(ring => Expect.EqualReplicasAsync(client, ring))));
            await progress();
        }
    }

    private static async Task<int?> LevelAsync(DikeClient client) => (await client.Admin.GetStatusAsync()).Max(node => node.FeatureLevel?.Active);

    private static Task ProgressAsync(ICaller[] callers, Task[] load)
    {
        long[] goals = [.. callers.Select(caller => caller.Progress + TransfersPerStep)];
        return Expect.EventuallyAsync(
            async () =>
            {
                await Task.WhenAll(load.Where(task => task.IsCompleted));
                return callers.Zip(goals).All(pair => pair.First.Progress >= pair.Second);
            },
            "progress of all callers");
    }

    private static async Task CheckAdminAsync(DikeClient client)
    {
        IReadOnlyList<NodeStatus> nodes = await client.Admin.GetStatusAsync();
        int healthy = nodes.Count(node => node.Error is null && node.Groups.All(group => group.Problem is null));
        Expect.Equal(ProcessCluster.Size, healthy, "Healthy nodes");

        await client.Admin.CreateRingAsync("Account", partitions: 1, replicas: 3, name: "added");
        Expect.Equal(5, await client.Account("key", new DikeCallOptions { Ring = "added" }).DepositAsync(5, "caller"), "Deposit in a new ring");
    }
}
