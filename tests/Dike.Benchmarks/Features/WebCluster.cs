using Dike.Benchmarks.Control;
using Dike.Benchmarks.Killing;

namespace Dike.Benchmarks.Features;

/// <summary>Three processes of <see cref="WebNodeRole"/>, and a client outside them.</summary>
internal sealed class WebCluster(string directory, bool isOnDisk, CancellationToken token) : IAsyncDisposable
{
    private const int SettlingPollMs = 100;
    private const int MostSettlingPolls = 300;
    private const int IdleMsPerPoll = 30;

    private static readonly TimeSpan Limit = TimeSpan.FromHours(1);

    private readonly string[] _addresses = [.. Enumerable.Range(0, 20).Select(_ => KilledCluster.FreeAddress()).Distinct().Take(3)];
    private ProcessSet _processes = new(Limit);
    private ChildProcess[] _nodes = [];
    private Answer[] _answers = [];
    private DikeClient? _client;

    public IDikeClient Client => _client!;

    public string Addresses => string.Join(',', _addresses);

    /// <summary>Starts the nodes on whatever data they have, and returns when the items and their index answer.</summary>
    /// <returns>The number of items.</returns>
    public async Task<long> StartAsync()
    {
        _nodes = [.. _addresses.Select((_, index) => _processes.Start($"n{index}", ChildVerbs.FeatureNode, $"{index}", $"{directory}/{index}"))];
        var join = new Order { Kind = OrderKind.Join, Addresses = [.. _addresses], RocksDb = isOnDisk };
        _answers = await Task.WhenAll(_nodes.Select(node => node.AskAsync(join, token)));
        _client = await DikeClient.ConnectAsync(_addresses, new DikeClientOptions { Timeout = TimeSpan.FromSeconds(30) }, token);
        while ((await Client.Admin.GetRoutingTableAsync(token)).Rings.Count(IsOurs) < 4)
        {
            await KilledCluster.PassAsync(10, token);
        }

        return await Client.ItemPartitions().ByRank().CountAsync(token);

        static bool IsOurs(RingRoute ring) => ring.Name is nameof(Item) or nameof(Bell) or nameof(Errand) or nameof(Imported);
    }

    /// <summary>The routes under a prefix, on the node that leads the items.</summary>
    public async Task<WebCaller> CallerAsync(string prefix) => new($"{_answers[await LeaderAsync()].Address}/{prefix}/");

    public async Task<ChildProcess> LeadingProcessAsync() => _nodes[await LeaderAsync()];

    /// <summary>Waits for the snapshots and compactions of earlier writes, or the next row would pay for them.</summary>
    public async Task SettleAsync()
    {
        for (int polls = MostSettlingPolls; polls > 0; polls--)
        {
            double before = BusyMs();
            await KilledCluster.PassAsync(SettlingPollMs, token);
            if (BusyMs() - before <= IdleMsPerPoll)
            {
                return;
            }
        }

        double BusyMs() => _nodes.Sum(node => node.ProcessorTime.TotalMilliseconds);
    }

    public async Task KillAllAsync()
    {
        await (_client?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _processes.DisposeAsync();
        (_processes, _client) = (new(Limit), null);
        _nodes = [];
    }

    public async ValueTask DisposeAsync()
    {
        await KillAllAsync();
        Directory.CreateDirectory(directory).Delete(recursive: true);
    }

    private async Task<int> LeaderAsync()
    {
        int group = (await Client.Admin.GetRoutingTableAsync(token)).Rings.Single(ring => ring.Name == nameof(Item)).Partitions[0].Group;
        IReadOnlyList<NodeStatus> nodes = await Client.Admin.GetStatusAsync(token);
        NodeStatus? leader = nodes.FirstOrDefault(node => node.Groups.Any(one => one.Group == group && one.Role == GroupRole.Leader));
        return Array.IndexOf(_addresses, leader?.Address ?? throw new BenchmarkException("The items have no leader."));
    }
}
