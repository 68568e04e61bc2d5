using Dike.Testing.Workloads;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Reads;

/// <summary>Compares reads of many keys with a dictionary. The seed also draws the nodes' stores.</summary>
public sealed class ManyKeysModelTests
{
    private static readonly string[] Names = ["ann", "bob", "cat", "dan", "shy", "broken"];

    private readonly Dictionary<string, string> _model = [];
    private Random _random = null!;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Pick(quick: 4, full: 40))];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Seeds))]
    public async Task Reads_MatchTheModel(int seed)
    {
        _random = new Random(seed);
        var options = new DikeTestClusterOptions
        {
            Seed = seed,
            EvictsAtRandom = seed % 3 == 0,
            ConfigureNode = new RecordStores(seed, isMixed: seed < 3).Draw,
        };
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(
            options.AddStateMachine<Author>(ring => ring.Partitions = seed % 2 == 0 ? 16 : 1).Configure(node => node.SnapshotEverySlots = 30));
        for (int step = 0; step < 200; step++)
        {
            DikeTestNode node = cluster.Nodes[_random.Next(3)];
            await (_random.Next(100) switch
            {
                _ when step == 120 => ExpireAllAsync(cluster),
                < 2 => node.SnapshotAndRestoreAsync(),
                < 4 => node.RestartAsync(),
                _ => WriteAsync(cluster.Client),
            });

            // At once, while the other groups of a transaction may still hold its locks.
            await CompareAsync(cluster.Client.AuthorPartitions());
        }
    }

    private static string Describe(DikeKeyResult<string> result) => result switch
    {
        { HasValue: true } => result.Value,
        { IsMissing: true } => "missing",
        { Error: CommandRejectedException rejection } => $"{rejection.RejectionCode} {rejection.RejectionMessage}",
        { Error: CommandFailedException failure } => $"{failure.Key} {failure.FailureMessage}",
        _ => $"{result.Error}",
    };

    private string DrawKey() => $"{(_random.Next(4) == 0 ? "😀" : "k")}{_random.Next(12)}";

    private async Task ExpireAllAsync(DikeTestCluster cluster)
    {
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(61));
        _model.Clear();
    }

    private async Task WriteAsync(IDikeClient client)
    {
        (string key, string other, string name) = (DrawKey(), DrawKey(), Names[_random.Next(Names.Length)]);
        switch (_random.Next(8))
        {
            case 0 when _model.Remove(key):
                await client.Author(key).DeleteAsync();
                break;
            case 1 when _model.Remove(key):
                await client.Author(key).EraseAsync();
                break;
            case < 5:
                await client.TransactAsync(transaction =>
                {
                    transaction.Author(key).Rename(name);
                    transaction.Author(other).Rename(name);
                });
                _model[key] = name;
                _model[other] = name;
                break;
            default:
                await client.Author(key).RenameAsync(name);
                _model[key] = name;
                break;
        }
    }

    private async Task CompareAsync(IAuthorPartitions all)
    {
        string[] keys = [.. Enumerable.Range(0, _random.Next(30)).Select(_ => DrawKey())];

        IReadOnlyList<DikeKeyResult<string>> results = await all.Keys(keys).GreetAsync("Hi");

        Assert.Equal(keys, results.Select(result => result.Key));
        Assert.Equal(keys.Select(Expected), results.Select(Describe));

        string Expected(string key) => _model.GetValueOrDefault(key) switch
        {
            null => "missing",
            "shy" => "private No.",
            "broken" => $"{key} Broken.",
            var name => $"Hi {name} at {key}",
        };
    }
}
