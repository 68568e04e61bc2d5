using Microsoft.Extensions.Logging;

namespace Dike.Testing.Membership;

/// <summary>One seed of commands, reads, transactions, timers and deferred replies, on whole nodes whose membership keeps changing.</summary>
internal sealed class MembershipSimulation
{
    private const int Callers = 4;
    private const string Scratch = "scratch";

    private static readonly TimeSpan Length = TimeSpan.FromSeconds(12);
    private static readonly string[] Keys = ["a", "b", "c", "d", "e", "f", "g", "h"];

    private readonly List<(int Entry, string[] Keys, Outcome Outcome, int? Position)> _writes = [];
    private readonly Dictionary<string, int> _seen = [];
    private int _lastEntry;
    private bool _isWorking;

    /// <returns>The kind of each fault, and the number of writes that were acknowledged.</returns>
    /// <exception cref="DikeTestException">The seed has failed.</exception>
    public static async Task<(IReadOnlyList<string> Faults, int Acknowledged)> RunAsync(int seed, ILoggerFactory? loggers = null)
    {
        var random = new DeterministicRandom(unchecked((ulong)seed), 4);
        (int nodes, int partitions) = (((int[])[1, 3, 3, 3, 5])[random.Next(5)], random.Next(2, 7));
        (int moves, int snapshotEvery) = (random.Next(1, 4), random.Next(2) == 0 ? 12 : 1000);

        // Heartbeats are most of a seed's work.
        var heartbeat = TimeSpan.FromMilliseconds(random.Next(8) == 0 ? 50 : 125);
        DikeTestClusterOptions options = new DikeTestClusterOptions { Nodes = nodes, ChangesMembership = true, LoggerFactory = loggers }
            .AddStateMachine<Logbook>(ring => (ring.Partitions, ring.Replicas) = (partitions, 3))
            .Configure(node => node.HeartbeatInterval = heartbeat)
            .Configure(node => (node.Cluster.MaxMoves, node.SnapshotEverySlots, node.Rehearse) = (moves, snapshotEvery, false));
        var simulation = new MembershipSimulation();
        if (seed % 2 == 1)
        {
            // Each start of a node draws its own number of shards.
            options.Configure(node => (node.Shards, node.SimulatedRoundTime) = (random.Next(1, 4), () => simulation.DrawRoundTime(random)));
        }

        IReadOnlyList<string> faults = await SeededRun.RunAsync(options, seed, simulation.WorkAsync, simulation.CheckAsync).ConfigureAwait(false);
        return (faults, simulation._writes.Count(write => write.Outcome == Outcome.Applied));
    }

    private static void Require(bool holds, SimulationContext run, string what)
    {
        if (!holds)
        {
            throw new DikeTestException(run.Seed, what);
        }
    }

    /// <summary>Now and then a handler takes long enough to block its shard.</summary>
    private TimeSpan DrawRoundTime(DeterministicRandom random) =>
        TimeSpan.FromMilliseconds(random.Next(_isWorking && random.Next(200) == 0 ? 2000 : 8));

    private Task WorkAsync(SimulationContext run)
    {
        _isWorking = true;
        DateTimeOffset end = run.Time.GetUtcNow() + Length;
        return Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => CallAsync()).Append(DeleteRingAsync(run)));

        async Task CallAsync()
        {
            while (run.Time.GetUtcNow() < end)
            {
                await WriteAsync(run, run.Random.Next(6)).ConfigureAwait(true);
            }

            _isWorking = false;
        }
    }

    /// <summary>Deletes a ring under transactions that span it. They must stay atomic in the other ring, and leave no lock there.</summary>
    private async Task DeleteRingAsync(SimulationContext run)
    {
        if (run.Random.Next(3) > 0)
        {
            return;
        }

        ClusterStatus status = await run.Client.Admin.Cluster.GetStatusAsync().ConfigureAwait(true);
        string ring = run.Random.Next(2) == 0 ? Scratch : "A" + Scratch;
        if (status.Directory.Members.Length >= 3)
        {
            await run.Client.Admin.CreateRingAsync(nameof(Logbook), 2, 3, ring).ConfigureAwait(true);
            Task writes = Task.WhenAll(Enumerable.Range(0, 6).Select(_ => WriteAsync(run, 0, ring)));
            await Task.Delay(TimeSpan.FromMilliseconds(run.Random.Next(400)), run.Time).ConfigureAwait(true);
            await run.Client.Admin.Cluster.DeleteRingAsync(ring).ConfigureAwait(true);
            await writes.ConfigureAwait(true);
        }
    }

    private async Task WriteAsync(SimulationContext run, int kind, string? otherRing = null)
    {
        (int entry, int first) = (++_lastEntry, run.Random.Next(Keys.Length));
        string[] keys = kind == 0 ? [Keys[first], Keys[(first + run.Random.Next(1, Keys.Length)) % Keys.Length]] : [Keys[first]];
        ILogbook book = run.Client.Logbook(keys[0]);
        int before = _seen.GetValueOrDefault(keys[0]);
        try
        {
            int count = await (kind switch
            {
                0 => TransactAsync(),
                1 => book.CountAsync(),
                2 => book.AppendLaterAsync(entry, run.Random.Next(1500)),
                3 => book.AppendAndComputeAsync(entry),
                _ => book.AppendAsync(entry),
            }).ConfigureAwait(true);
            Require(count >= before + (kind == 1 ? 0 : 1), run, $"Key {keys[0]} had {before} entries, and a later call saw {count}.");
            _seen[keys[0]] = Math.Max(count, _seen.GetValueOrDefault(keys[0]));
            _writes.Add((entry, keys, kind == 1 ? Outcome.NotApplied : Outcome.Applied, kind > 1 ? count : null));
        }
        catch (DikeException error)
        {
            _writes.Add((entry, keys, kind == 1 ? Outcome.NotApplied : error.Outcome, null));
        }

        async Task<int> TransactAsync()
        {
            await run.Client.TransactAsync(transaction =>
            {
                Array.ForEach(keys, key => transaction.Logbook(key).Append(entry));
                if (otherRing is not null)
                {
                    transaction.Logbook(keys[0], otherRing).Append(entry);
                }
            }).ConfigureAwait(true);
            return before + 1;
        }
    }

    private async Task CheckAsync(SimulationContext run)
    {
        int[][] lists = await Task.WhenAll(Keys.Select(key => run.Client.Logbook(key).EntriesAsync())).ConfigureAwait(true);
        Dictionary<string, int[]> books = Keys.Zip(lists).ToDictionary();
        foreach ((int entry, string[] keys, Outcome outcome, int? position) in _writes)
        {
            int[] times = [.. keys.Select(key => books[key].Count(one => one == entry))];
            int expected = outcome switch { Outcome.Applied => 1, Outcome.Unknown => Math.Min(times[0], 1), _ => 0 };
            Require(times.All(count => count == expected), run, $"Entry {entry} ({outcome}) is in its keys {string.Join(" and ", times)} times.");
            Require(position is not { } at || books[keys[0]].ElementAtOrDefault(at - 1) == entry, run, $"Entry {entry} has left place {position}.");
        }
    }
}
