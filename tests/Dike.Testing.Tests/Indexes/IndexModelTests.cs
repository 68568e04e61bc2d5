using Dike.Testing.Workloads;
using Row = System.Collections.Generic.KeyValuePair<string, Dike.Testing.Tests.Indexes.Terms>;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Indexes;

/// <summary>Compares look-ups with LINQ over a dictionary. The seed also draws the nodes' stores.</summary>
public sealed class IndexModelTests
{
    private static readonly string?[] Words = ["", "a", "a\0", "ab", "😀", "\uffff", null];

    private readonly SortedDictionary<string, Terms> _model = new(StringComparer.Ordinal);
    private Random _random = null!;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Pick(quick: 4, full: 60))];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Seeds))]
    public async Task LookUps_MatchTheModel(int seed)
    {
        _random = new Random(seed);
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(OptionsOf(seed));
        for (int step = 0; step < 400; step++)
        {
            DikeTestNode node = cluster.Nodes[_random.Next(3)];
            await (_random.Next(100) switch
            {
                _ when step == 200 => cluster.AddNodeAsync(),
                < 2 => node.SnapshotAndRestoreAsync(),
                < 4 => node.RestartAsync(),
                < 20 => CompareAsync(cluster.Client.InvoicePartitions()),
                _ => WriteAsync(cluster.Client),
            });
        }

        Assert.Empty((await cluster.Client.Admin.Cluster.CheckAsync()).SelectMany(check => check.IndexProblems));
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(cluster.Client, backup);
        backup.Position = 0;
        await using DikeTestCluster restored = await DikeTestCluster.StartAsync(OptionsOf(seed));
        Assert.Equal(0, await restored.Client.InvoicePartitions().ByCity().CountAsync());
        await DikeBackup.RestoreAsync(restored.Client, backup);
        await CompareAsync(restored.Client.InvoicePartitions());
    }

    private static DikeTestClusterOptions OptionsOf(int seed) =>
        new DikeTestClusterOptions { Seed = seed, EvictsAtRandom = seed % 2 == 0, ConfigureNode = new RecordStores(seed, isMixed: seed < 3).Draw }
            .AddStateMachine<Invoice>(ring => ring.Partitions = 1 + (seed % 4))
            .Configure(node => node.SnapshotEverySlots = 30);

    private string DrawKey() => $"{Words[_random.Next(6)]}{_random.Next(20)}";

    private decimal DrawAmount() => _random.Next(-4, 5) * (_random.Next(2) == 0 ? 0.5m : 0.50m);

    private Terms Draw() => new(
        Words[_random.Next(2)]!,
        (Stage)_random.Next(-1, 2),
        DateTimeOffset.UnixEpoch.AddHours(_random.Next(9)).ToOffset(TimeSpan.FromHours(_random.Next(-9, 9))),
        _random.Next(6) == 0 ? null : new(new int[_random.Next(3)], Words[_random.Next(7)], _random.Next(4) == 0 ? null : new(DrawAmount())));

    private async Task WriteAsync(IDikeClient client)
    {
        (string key, string other, Terms terms) = (DrawKey(), DrawKey(), Draw());
        switch (_random.Next(10))
        {
            case 0:
                await client.Invoice(key).DeleteAsync();
                _model.Remove(key);
                break;
            case 1:
                await Assert.ThrowsAsync<CommandRejectedException>(() => client.Invoice(key).SetAsync(terms, rejects: true));
                break;
            case 2:
                await Assert.ThrowsAsync<CommandRejectedException>(() => TransactAsync(invoice => invoice.Set(terms, rejects: true)));
                break;
            case 3:
                await TransactAsync(invoice => invoice.Delete());
                _model[key] = terms;
                _model.Remove(other);
                break;
            default:
                await client.Invoice(key).SetAsync(_model[key] = terms);
                break;
        }

        Task TransactAsync(Action<IInvoiceOneWay> second) => client.TransactAsync(transaction =>
        {
            transaction.Invoice(key).Set(terms);
            second(transaction.Invoice(other));
        });
    }

    private async Task CompareAsync(IInvoicePartitions all)
    {
        (string tenant, Stage stage, DateTimeOffset at, Buyer? buyer) = Draw();
        (decimal low, decimal high) = (DrawAmount(), DrawAmount());
        IEnumerable<Row> byStage = _model.Where(row => row.Value.Tenant == tenant).OrderBy(row => (row.Value.Stage, row.Value.At));
        IEnumerable<Row> byCity = _model.OrderBy(row => row.Value.Buyer?.City, StringComparer.Ordinal).ThenBy(AmountOf);
        IEnumerable<Row> inCity = byCity.Where(row => row.Value.Buyer?.City == buyer?.City);
        await CompareAsync(all.ByCity(), byCity);
        await (_random.Next(6) switch
        {
            0 => CompareAsync(all.ByStage(tenant).UpTo(stage), byStage.Where(row => row.Value.Stage <= stage)),
            1 => CompareAsync(all.ByStage(tenant, stage).After(at), byStage.Where(row => row.Value.Stage == stage && row.Value.At > at)),
            2 => CompareAsync(all.ByStage(tenant, stage, at), byStage.Where(row => (row.Value.Stage, row.Value.At) == (stage, at))),
            3 => CompareAsync(all.ByCity(buyer?.City).Before(high), inCity.Where(row => AmountOf(row) < high)),
            4 => CompareAsync(all.ByCity(buyer?.City).From(low).UpTo(high), inCity.Where(row => AmountOf(row) >= low && AmountOf(row) <= high)),
            _ => CompareAsync(all.ByCity(buyer?.City, buyer?.Limit?.Amount), inCity.Where(row => AmountOf(row) == buyer?.Limit?.Amount)),
        });

        static decimal? AmountOf(Row row) => row.Value.Buyer?.Limit?.Amount;
    }

    private async Task CompareAsync(IInvoicePartitions.IMatches lookup, IEnumerable<Row> expected)
    {
        (lookup, expected) = _random.Next(2) == 0 ? (lookup, expected) : (lookup.Descending(), expected.Reverse());
        Assert.Equal(expected.Select(row => row.Key), await lookup.KeysAsync().ToListAsync(), StringComparer.Ordinal);
        Assert.Equal(expected.Count(), await lookup.CountAsync());

        int limit = _random.Next(1, 30);
        string? cursor = null;
        foreach (Row[] rows in expected.Where(row => row.Value.Stage != Stage.Paid).Chunk(limit).DefaultIfEmpty([]))
        {
            (IReadOnlyList<KeyValuePair<string, DateTimeOffset>> page, cursor) = await lookup.UnlessAsync(Stage.Paid).ToKeyPageAsync(limit, cursor);
            Assert.Equal(rows.Select(row => KeyValuePair.Create(row.Key, row.Value.At)), page);
        }

        Assert.Null(cursor);
    }
}
