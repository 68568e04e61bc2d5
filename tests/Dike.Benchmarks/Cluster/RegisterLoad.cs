using System.Diagnostics;
using Dike.Benchmarks.Control;

namespace Dike.Benchmarks.Cluster;

/// <summary>Calls registers through one client. Each caller has its own keys.</summary>
internal sealed class RegisterLoad(IDikeClient client, int payload, int replicas)
{
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly ClosedLoop<DikeException> _loop = new();
    private readonly HashSet<string> _rings = [];

    /// <summary>Creates a ring unless it exists, and waits for its leaders.</summary>
    /// <returns>The leader of the first group.</returns>
    public async Task<string> CreateRingAsync(string name, int groups)
    {
        await client.Admin.CreateRingAsync(nameof(Register), groups, replicas, name);
        long start = Stopwatch.GetTimestamp();
        using var timer = new PeriodicTimer(Pause);
        while (await timer.WaitForNextTickAsync() && Stopwatch.GetElapsedTime(start) < LeaderTimeout)
        {
            RingRoute? ring = (await client.Admin.GetRoutingTableAsync()).Rings.SingleOrDefault(ring => ring.Name == name);
            if (ring is not null && ring.Partitions.All(partition => partition.Leader is not null))
            {
                return ring.Partitions[0].Leader!;
            }
        }

        throw new BenchmarkException($"Some groups have no leader after {LeaderTimeout.TotalSeconds} s.");
    }

    public async Task<LoadResult> RunAsync(Load load)
    {
        string ring = $"{nameof(Register)}{load.Groups}";
        if (load.Groups is int groups && _rings.Add(ring))
        {
            await CreateRingAsync(ring, groups);
        }

        return await _loop.RunAsync(load, key => CallOf(load, ring, key));
    }

    private Func<ValueTask> CallOf(Load load, string ring, string key)
    {
        IRegister register = client.Register(key, new DikeCallOptions { Ring = ring });
        byte[] value = new byte[payload];
        string second = key + "-second";
        return load switch
        {
            { IsRead: true } => () => new ValueTask(register.ReadAsync()),
            { IsTransaction: true } => () => new ValueTask(client.TransactAsync(PutBoth)),
            { Rounds: > 0 } => () => new ValueTask(register.ComputeAsync(load.Rounds)),
            _ => () => new ValueTask(register.PutAsync(value)),
        };

        void PutBoth(IDikeTransaction transaction)
        {
            transaction.Register(key, ring).Put(value);
            transaction.Register(second, ring).Put(value);
        }
    }
}
