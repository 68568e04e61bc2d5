using Dike.Inspection;
using Dike.Node;
using Dike.Node.Replicated;

namespace Dike.Testing.Workloads;

/// <summary>Bales grow, shrink and are erased, while the ring's bytes and its largest keys are compared with the keys whose size is known.</summary>
internal sealed class SizeWorkload(int seed) : Workload(seed)
{
    /// <summary>The number of an erasure. Writes begin at 1.</summary>
    private const int Burnt = 0;

    private const int KeysPerTransaction = 24;
    private const int ChangedKeys = 3;

    /// <summary>What a record takes besides its key and its state: the slot of its last change.</summary>
    private const int MostSlotBytes = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    // Enough that most partitions have more than they keep among their largest.
    private readonly string[] _keys = [.. Enumerable.Range(0, 200).Select(number => $"b{number}")];
    private readonly BaleScale _scale = new();

    // Each key's latest write, and the writes that may still take effect.
    private readonly Dictionary<string, int> _latest = [];
    private readonly List<(string Key, int Number)> _open = [];
    private int _lastNumber;
    private int _acknowledged;

    public override int Acknowledged => _acknowledged;

    protected override string Machine => nameof(Bale);

    protected override TimeSpan Length => TimeSpan.FromSeconds(4);

    private IEnumerable<KeyValuePair<string, int>> Known => _latest.ExceptBy(_open.Select(write => write.Key), write => write.Key);

    /// <summary>Commands, snapshots and faults then fall within a search.</summary>
    protected override void AddMachine(StateMachineCollection machines) => machines.Add(new MachineType<Bale> { SizeSliceBytes = 2_000 });

    protected override DikeTestClusterOptions DrawOptions(int nodes) => base.DrawOptions(nodes).Configure(node => node.Access.ShowData = true);

    protected override async Task CallAsync(SimulationContext run)
    {
        int place = run.Random.Next(_keys.Length);
        string key = _keys[place];
        try
        {
            await (run.Random.Next(8) switch
            {
                0 => run.Client.Bale(key).BurstAsync(),
                1 or 2 => PressAsync(run, [.. _keys.Skip(place).Take(KeysPerTransaction)]),
                3 or 4 => SurveyAsync(run),
                _ => PressAsync(run, key),
            }).ConfigureAwait(true);
        }
        catch (DikeException error) when (error is not CommandFailedException)
        {
            run.Cluster.Note($"A call to {key}: {error.Message}");
        }
    }

    /// <summary>Erases the largest keys until none is left, so that leaders must search again and again.</summary>
    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        for (bool hasKeys = isLast; hasKeys;)
        {
            Dictionary<string, long> truth = await ReadTruthAsync(run).ConfigureAwait(true);
            DikeRingSize? size = await ReadAsync(run, Patience).ConfigureAwait(true);
            if (size is not { MissingPartitions: 0 } || !truth.SequenceEqual(await ReadTruthAsync(run).ConfigureAwait(true)))
            {
                // A leader has moved, or a write that had timed out has come late.
                await PauseAsync(run, 100).ConfigureAwait(true);
                continue;
            }

            RequireTruth(run, size, truth);
            hasKeys = truth.Count > 0;
            string[] burnt = [.. truth.OrderByDescending(one => one.Value).Take(KeysPerTransaction).Select(one => one.Key)];
            await Task.WhenAll(burnt.Select(key => RetryAsync(run, _ => BurnOnceAsync(key)))).ConfigureAwait(true);

            // The next status then finds keys that have changed since their last export.
            foreach (string key in truth.Keys.Except(burnt).Take(ChangedKeys))
            {
                await RetryAsync(run, _ => PressOnceAsync(key)).ConfigureAwait(true);
            }
        }

        async Task<bool> PressOnceAsync(string key)
        {
            await run.Client.Bale(key).PressAsync(++_lastNumber).ConfigureAwait(true);
            return true;
        }

        async Task<bool> BurnOnceAsync(string key)
        {
            await run.Client.Bale(key).BurnAsync().ConfigureAwait(true);
            return true;
        }
    }

    private static void RequireTruth(SimulationContext run, DikeRingSize size, Dictionary<string, long> truth)
    {
        long least = truth.Sum(one => one.Key.Length + one.Value + 1);
        long most = truth.Sum(one => one.Key.Length + one.Value + MostSlotBytes);
        run.Require(
            size.Keys == truth.Count && size.Bytes >= least && size.Bytes <= most,
            $"The status has {size.Keys} keys of {size.Bytes} bytes, and the ring has {truth.Count} of {least} to {most}.");
        long[] largest = [.. truth.Values.OrderDescending().Take(PartitionSize.MostKeys)];
        run.Require(
            !size.IsSearching && size.LargestKeys.Select(one => one.Bytes).SequenceEqual(largest)
                && size.LargestKeys.All(one => truth.GetValueOrDefault(one.Key ?? "") == one.Bytes),
            $"The status names {string.Join(' ', size.LargestKeys)}, and the largest sizes are {string.Join(' ', largest)}.");
    }

    private async Task<DikeRingSize?> ReadAsync(SimulationContext run, TimeSpan searchTime) =>
        (await run.Client.Admin.GetRingSizesAsync(searchTime).ConfigureAwait(true)).SingleOrDefault(ring => ring.Ring == Machine);

    private async Task<Dictionary<string, long>> ReadTruthAsync(SimulationContext run)
    {
        List<(string Key, int Number)> all =
            await RetryAsync(run, _ => run.Client.BalePartitions().LatestAsync().ToListAsync().AsTask()).ConfigureAwait(true);
        return all.ToDictionary(one => one.Key, one => _scale.BytesOf(one.Number));
    }

    private Task PressAsync(SimulationContext run, string key)
    {
        // Idempotency records share the totals of a store on disk.
        int number = ++_lastNumber;
        var options = new DikeCallOptions { IdempotencyKey = number % 2 == 0 ? $"press-{number}" : null };
        return WriteAsync([(key, number)], run.Client.Bale(key, options).PressAsync(number));
    }

    private Task PressAsync(SimulationContext run, string[] keys)
    {
        (string Key, int Number)[] writes = [.. keys.Select(key => (key, ++_lastNumber))];
        return WriteAsync(writes, run.Client.TransactAsync(all => Array.ForEach(writes, write => all.Bale(write.Key).Press(write.Number))));
    }

    private async Task WriteAsync((string Key, int Number)[] writes, Task call)
    {
        Array.ForEach(writes, write => _latest[write.Key] = write.Number);
        _open.AddRange(writes);
        await call.ConfigureAwait(true);
        Array.ForEach(writes, write => _open.Remove(write));
        _acknowledged++;
    }

    private async Task SurveyAsync(SimulationContext run)
    {
        KeyValuePair<string, int>[] before = [.. Known];
        if (await ReadAsync(run, TimeSpan.FromMilliseconds(run.Random.Next(500))).ConfigureAwait(true) is not { } size)
        {
            return;
        }

        Dictionary<string, long> steady =
            before.Intersect(Known).ToDictionary(write => write.Key, write => write.Value == Burnt ? 0 : _scale.BytesOf(write.Value));
        Dictionary<string, long> named = size.LargestKeys.ToDictionary(one => one.Key!, one => one.Bytes);
        string listed = string.Join(' ', size.LargestKeys);
        run.Require(named.Keys.All(key => steady.GetValueOrDefault(key, -1) != 0), $"The status names an erased key: {listed}.");
        long smallest = named.Count < PartitionSize.MostKeys ? 0 : named.Values.Min();
        foreach ((string key, long bytes) in size is { IsSearching: false, MissingPartitions: 0 } ? steady : [])
        {
            bool isRight = named.TryGetValue(key, out long shown) ? shown == bytes : bytes <= smallest;
            run.Require(isRight, $"Key {key} has {bytes} bytes, and the status names {listed}.");
        }

        // A new key takes the place of the largest, so that no later write creates that one again.
        if (named.Keys.FirstOrDefault(key => _keys.Contains(key) && !_open.Exists(write => write.Key == key)) is { } largest)
        {
            _keys[Array.IndexOf(_keys, largest)] = $"c{++_lastNumber}";
            await WriteAsync([(largest, Burnt)], run.Client.Bale(largest).BurnAsync()).ConfigureAwait(true);
        }
    }
}
