using System.Collections.Immutable;
using Dike.Benchmarks.Control;

namespace Dike.Benchmarks.Compare;

/// <summary>Starts each deployment on first use.</summary>
/// <param name="processes">Ends the processes.</param>
/// <param name="directory">Holds their data.</param>
/// <param name="peers">The library that runs Orleans, .NEXT and etcd.</param>
internal sealed class Deployments(ProcessSet processes, DirectoryInfo directory, string? peers)
{
    public const int FreshSeconds = 10;

    private static readonly RunOptions ThreeNodes = new()
    {
        Nodes = 3,
        Payload = Load.ComparedPayload,
        Groups = 1,
        Durability = "synced",
        Callers = [],
        Seconds = 0,
        Runs = 0,
        HasReads = false,
        HasSkeleton = false,
    };

    private readonly Dictionary<Deployment, MeasuredSystem> _started = [];

    public async Task<MeasuredSystem> GetAsync(Scenario scenario, CancellationToken token)
    {
        if (!_started.TryGetValue(scenario.Deployment, out MeasuredSystem? system))
        {
            string path = directory.CreateSubdirectory(scenario.Deployment.ToString()).FullName;
            _started[scenario.Deployment] = system = await StartAsync(scenario.Deployment, path, token);
        }

        return scenario.IsInside ? system.FromInside() : system;
    }

    /// <summary>One run of a scenario. A fresh deployment lives only for that run.</summary>
    public async Task<OrderedDictionary<string, double>> RunAsync(Scenario scenario, Load load, CancellationToken token)
    {
        if (scenario.Deployment != Deployment.FreshDike)
        {
            return await (await GetAsync(scenario, token)).RunAsync(load, token);
        }

        await using var own = new ProcessSet(TimeSpan.FromMinutes(5));
        var fresh = new Deployments(own, directory.CreateSubdirectory(Path.GetRandomFileName()), peers: null);
        return await (await fresh.GetAsync(scenario, token)).RunAsync(load with { Seconds = FreshSeconds }, token);
    }

    private Task<MeasuredSystem> StartAsync(Deployment deployment, string path, CancellationToken token) => deployment switch
    {
        Deployment.Dike or Deployment.LargeDike or Deployment.FreshDike => StartDikeAsync(ThreeNodes, path, token),
        Deployment.NoShards => StartDikeAsync(ThreeNodes with { Shards = 0 }, path, token),
        Deployment.OneShard => StartDikeAsync(ThreeNodes with { Nodes = 1, Shards = 1 }, path, token),
        Deployment.TwoShards => StartDikeAsync(ThreeNodes with { Nodes = 1, Shards = 2 }, path, token),
        Deployment.Skeleton => new SystemStarter(ThreeNodes, processes, path).StartSkeletonAsync(token),
        Deployment.Orleans => StartOrleansAsync(path, token),
        Deployment.Etcd => StartEtcdAsync(path, token),
        Deployment.DotNext => StartDotNextAsync(path, token),
    };

    private Task<MeasuredSystem> StartDikeAsync(RunOptions options, string path, CancellationToken token) =>
        new SystemStarter(options, processes, path).StartDikeAsync(hasTls: false, token);

    private async Task<MeasuredSystem> StartOrleansAsync(string path, CancellationToken token)
    {
        (ChildProcess silo, ChildProcess client) = (StartPeer("orleans", path), StartPeer("orleans", path));
        await SystemStarter.JoinAsync(client, await SystemStarter.ListenAsync([silo], token), token);
        return new MeasuredSystem("orleans", client, [silo]);
    }

    private async Task<MeasuredSystem> StartEtcdAsync(string path, CancellationToken token)
    {
        ChildProcess client = StartPeer("etcd", path);
        await SystemStarter.JoinAsync(client, [], token);
        return new MeasuredSystem("etcd", client, []);
    }

    private async Task<MeasuredSystem> StartDotNextAsync(string path, CancellationToken token)
    {
        ImmutableArray<ChildProcess> nodes = [.. Enumerable.Range(0, 3).Select(index => StartPeer("dotnext", Path.Combine(path, $"node{index}")))];
        ImmutableArray<string> addresses = await SystemStarter.ListenAsync(nodes, token);
        Answer[] joined = await Task.WhenAll(nodes.Select(node => SystemStarter.JoinAsync(node, addresses, token)));
        int leader = addresses.IndexOf(joined[0].Leader!);
        return new MeasuredSystem("dotnext", nodes[leader], nodes.RemoveAt(leader));
    }

    private ChildProcess StartPeer(string role, string path) => processes.StartLibrary(peers, role, role, path);
}
