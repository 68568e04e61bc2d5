using Dike.Node;
using Dike.Node.Replicated;
using Microsoft.Extensions.Configuration;
using Found = System.Collections.Generic.KeyValuePair<string, (string? Shelf, decimal Weight)>;

namespace Dike.Testing.Workloads;

/// <summary>
/// Commands and transactions change and forget crates, while look-ups are compared with the keys whose state is known. Half of the seeds
/// deploy builds that remove, redefine or migrate the index.
/// </summary>
internal sealed class IndexWorkload(int seed) : Workload(seed)
{
    private const int Scrapped = 0;

    private readonly Deployer? _deployer = seed % 2 == 0 ? new(isCalm: false, Builds) : null;
    private readonly string[] _keys = [.. Enumerable.Range(0, 40).Select(number => $"k{number}")];

    // Each key's latest write, and the keys of the writes that may still take effect.
    private readonly Dictionary<string, int> _latest = [];
    private readonly List<(string Key, int Number)> _open = [];
    private int _lastNumber;
    private int _acknowledged;
    private int _starts;

    public override int Acknowledged => _acknowledged;

    protected override string Machine => nameof(Crate);

    protected override TimeSpan Length => TimeSpan.FromSeconds(5);

    protected override bool UpgradesDike => _deployer is null;

    private IEnumerable<KeyValuePair<string, int>> Known => _latest.Where(write => !_open.Contains((write.Key, write.Value)));

    protected override void AddMachine(StateMachineCollection machines)
    {
        if (_deployer is null)
        {
            machines.Add(Builds()[0]);
        }
    }

    protected override DikeTestClusterOptions DrawOptions(int nodes)
    {
        DikeTestClusterOptions options = base.DrawOptions(nodes).Configure(node => node.StateMachines.OptionsOf(Machine).Settings =
            new ConfigurationBuilder().AddInMemoryCollection([new("Crates:Fee", $"{++_starts}"), new("Crates:Tolls:0", $"{_starts}")])
                .Build().GetSection("Crates"));
        if (_deployer is not null)
        {
            options.ConfigureNode += _deployer.Install;
        }

        return options;
    }

    protected override Task OperateAsync(SimulationContext run) => _deployer?.RunAsync(run) ?? Task.CompletedTask;

    protected override async Task CallAsync(SimulationContext run)
    {
        int place = run.Random.Next(_keys.Length);
        string key = _keys[place];
        string[] pair = [key, _keys[(place + 1) % _keys.Length]];
        int number = ++_lastNumber;
        if (Seed % 4 == 1 && number % 4 == 0)
        {
            // As after a lack of memory. Otherwise a build would mostly end before its replica leads.
            run.Cluster.Replicas.Where(one => one.IsLeader).ElementAtOrDefault(run.Random.Next(4))?.AppliedRing.States.Indexes?.Discard();
        }

        try
        {
            await (run.Random.Next(10) switch
            {
                0 when number % 2 == 0 => run.Client.Crate(key).SealAsync(number % 9),
                0 => run.Client.Crate(key).SpoilAsync(),
                1 => run.Client.TransactAsync(transaction =>
                {
                    transaction.Crate(key).Put(number);
                    transaction.Crate(pair[1]).Spoil();
                }),
                2 => WriteAsync(pair, number, run.Client.TransactAsync(all => Array.ForEach(pair, one => all.Crate(one).Put(number)))),
                3 when !_open.Exists(write => write.Key == key) => ScrapAsync(),
                4 => LookUpAsync(run, byWeight: _deployer is not null && number % 3 == 0),
                5 => LookUpAsync(run, byWeight: false, LabelCheck.Draw(run)),
                6 when number % 3 == 0 => run.Client.Crate(key, new() { Timeout = TimeSpan.FromSeconds(1) }).ChargeAsync(),
                6 => ReadManyAsync(run, [.. Enumerable.Range(0, run.Random.Next(20)).Select(_ => _keys[run.Random.Next(_keys.Length)])]),
                7 when number % 2 == 0 => WriteAndReadAsync(run, pair, number),
                _ => WriteAsync([key], number, run.Client.Crate(key).PutAsync(number)),
            }).ConfigureAwait(true);
        }
        catch (DikeException error) when (IsExpected(error))
        {
            run.Cluster.Note($"Call {number}: {error.Message}");
        }

        Task ScrapAsync()
        {
            _keys[place] = $"k{place}-{number}";
            return WriteAsync([key], Scrapped, run.Client.Crate(key).ScrapAsync());
        }
    }

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        IndexDefinition[] indexes = run.Cluster.Replicas.First(replica => replica.Machine == Machine).AppliedRing.Contract.Indexes;
        bool hasLabels = Array.Exists(indexes, index => index.Collection >= 0);
        for (int left = isLast && indexes.Length > 0 ? 6 : 0; left > 0; left--)
        {
            await LookUpAsync(run, byWeight: !hasLabels).ConfigureAwait(true);
            await (hasLabels ? LabelCheck.RunAsync(run) : Task.CompletedTask).ConfigureAwait(true);
        }

        IReadOnlyList<PartitionCheck> checks = await run.Client.Admin.Cluster.CheckAsync(Machine).ConfigureAwait(true);
        string? problem = checks.SelectMany(check => check.IndexProblems).FirstOrDefault();
        run.Require(problem is null, $"{problem}");
    }

    private static MachineType[] Builds()
    {
        MachineType[] builds =
        [
            new MachineType<Crate>(), EditedBuild.Of<Crate, BareCrate>(), EditedBuild.Of<Crate, WeighedCrate>(), new MachineType<WideCrate>(),
        ];

        // Commands, snapshots and faults then fall within a build.
        Array.ForEach(builds, build => build.IndexSliceKeys = 1);

        // Counts and offsets then take several calls.
        Array.ForEach(builds, build => build.IndexAnswerWork = 40);

        // Some seals are then past the limit, and no labels.
        Array.ForEach(builds, build => build.MostIndexedItems = CrateBase.Labels.Length);
        return builds;
    }

    private bool IsExpected(DikeException error) => error is PartitionsFailedException failed
        ? failed.Errors.Values.All(IsExpected)
        : error is not CommandFailedException && (error is not ContractMismatchException || _deployer is not null);

    private async Task WriteAsync(string[] keys, int number, Task call)
    {
        Array.ForEach(keys, key => _latest[key] = number);
        _open.AddRange(keys.Select(key => (key, number)));
        await call.ConfigureAwait(true);
        Array.ForEach(keys, key => _open.Remove((key, number)));
        _acknowledged++;
    }

    /// <summary>The read comes while the transaction's other group may still hold its lock.</summary>
    private async Task WriteAndReadAsync(SimulationContext run, string[] keys, int number)
    {
        await WriteAsync(keys, number, run.Client.TransactAsync(all => Array.ForEach(keys, key => all.Crate(key).Put(number)))).ConfigureAwait(true);
        await ReadManyAsync(run, keys).ConfigureAwait(true);
    }

    private async Task ReadManyAsync(SimulationContext run, string[] keys)
    {
        KeyValuePair<string, int>[] before = [.. Known];
        IReadOnlyList<DikeKeyResult<(string? Shelf, decimal Weight)>> results =
            await run.Client.CratePartitions(new() { Timeout = TimeSpan.FromSeconds(3) }).Keys(keys).ReadAsync().ConfigureAwait(true);
        run.Require(results.Select(result => result.Key).SequenceEqual(keys), $"A read of {string.Join(' ', keys)} gave other keys.");
        Dictionary<string, int> steady = before.Intersect(Known).ToDictionary();
        foreach (DikeKeyResult<(string? Shelf, decimal Weight)> result in results.Where(one => steady.ContainsKey(one.Key)))
        {
            int number = steady[result.Key];
            (string?, decimal) expected = number == Scrapped ? default : (CrateBase.ShelfOf(number), CrateBase.WeightOf(number));
            run.Require(result.Value == expected, $"A read of many keys gave {result.Value} for {result.Key}, whose last write left {expected}.");
        }
    }

    private async Task LookUpAsync(SimulationContext run, bool byWeight, string[]? labels = null)
    {
        string? shelf = CrateBase.ShelfOf(run.Random.Next(3));
        decimal least = run.Random.Next(-4, 1);
        bool descends = run.Random.Next(2) == 0;
        var soon = new DikeCallOptions { Timeout = TimeSpan.FromSeconds(3) };
        ICratePartitions crates = run.Client.CratePartitions(soon);
        ICratePartitions.IMatches placed = (labels is null ? crates.ByPlace(shelf) : crates.ByLabel(labels)).From(least);
        bool isCombined = labels is not null && run.Random.Next(2) == 0;
        placed = isCombined ? placed.And(crates.ByPlace(shelf)) : placed;
        IWeighedCratePartitions.IMatches weighed = run.Client.WeighedCratePartitions(soon).ByPlace().From(least);
        IAsyncEnumerable<(string, (string?, decimal))> scan =
            byWeight ? (descends ? weighed.Descending() : weighed).ReadAsync() : (descends ? placed.Descending() : placed).ReadAsync();
        KeyValuePair<string, int>[] before = [.. Known];
        List<Found> found = [];
        string? cursor = null;
        do
        {
            (IReadOnlyList<Found> items, cursor) = await scan.ToKeyPageAsync(run.Random.Next(1, 20), cursor).ConfigureAwait(true);
            found.AddRange(items);
        }
        while (cursor is not null);

        Dictionary<string, int> steady = before.Intersect(Known).ToDictionary();
        IEnumerable<Found> expected = steady.Where(write => write.Value != Scrapped)
            .Where(write => labels?.Intersect(CrateBase.LabelsOf(write.Value), StringComparer.OrdinalIgnoreCase).Any() != false)
            .Select(write => new Found(write.Key, (CrateBase.ShelfOf(write.Value), CrateBase.WeightOf(write.Value))))
            .Where(Matches).OrderBy(one => one.Value.Weight).ThenBy(one => one.Key, StringComparer.Ordinal);
        expected = descends ? expected.Reverse() : expected;
        run.Require(
            found.TrueForAll(Matches) && found.Where(one => steady.ContainsKey(one.Key) || !_latest.ContainsKey(one.Key)).SequenceEqual(expected),
            $"A look-up gave {string.Join(' ', found)}, and the keys that did not change are {string.Join(' ', expected)}.");

        bool Matches(Found one) => (byWeight || (labels is not null && !isCombined) || one.Value.Shelf == shelf) && one.Value.Weight >= least;
    }
}
