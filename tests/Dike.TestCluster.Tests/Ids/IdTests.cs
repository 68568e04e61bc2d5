using Dike.TestCluster.Tests.Backup;
using Dike.Testing;

namespace Dike.TestCluster.Tests.Ids;

public sealed class IdTests
{
    private const int LevelOfRelease4 = 6;

    private static readonly string[] Keys = [.. Enumerable.Range(0, 48).Select(number => $"k{number}")];

    [Theory]
    [InlineData(LevelOfRelease4)]
    [InlineData(null)]
    public async Task RingsCalledTogether_DrawDifferentValues(int? level)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(Options(level, nodes: 1));
        string[] rings = ["a", "b", "c", "d"];
        await Task.WhenAll(rings.Select(ring => cluster.Client.Admin.CreateRingAsync("Mint", 1, 1, ring)));

        List<Drawn> drawn = [];
        for (int round = 0; round < 50; round++)
        {
            drawn.AddRange(await Task.WhenAll(rings.Select(ring => cluster.Client.Mint("key", new() { Ring = ring }).DrawAsync())));
        }

        AssertDistinct(200, drawn);
    }

    [Theory]
    [InlineData(LevelOfRelease4)]
    [InlineData(null)]
    public async Task TimersOfOneInstant_MessagesAndTransactions_DrawDifferentValues(int? level)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(Options(level));
        DateTimeOffset due = cluster.Now.AddSeconds(5);

        await Task.WhenAll(Keys.Select(key => cluster.Client.Mint(key).DrawAtAsync(due)));
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(6));
        await Task.WhenAll(Keys.Select((key, index) => cluster.Client.Mint(key).DrawAtKeyAsync(Keys[^(index + 1)])));
        await cluster.Client.TransactAsync(transaction => Array.ForEach(Keys, key => transaction.Mint(key).Draw()));
        await cluster.RunUntilIdleAsync();

        AssertDistinct(3 * Keys.Length, await AllAsync(cluster));
        await cluster.VerifyReplicasAsync();
    }

    [Theory]
    [InlineData(LevelOfRelease4, true)]
    [InlineData(null, false)]
    public async Task OneGuid_GivesAwayTheNext_OnlyBelowTheLevel(int? level, bool canGuess)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(Options(level));

        Drawn[] ofCommands = await Task.WhenAll(Keys.Select(key => cluster.Client.Mint(key).DrawAsync()));
        await StartRafflesAsync(cluster);
        Drawn[] drawn = [.. ofCommands, .. await EndRafflesAsync(cluster)];

        AssertDistinct(2 * Keys.Length, drawn);
        Assert.All(drawn, one => Assert.Equal(canGuess, GuidGuesser.CanGuess(one)));
        Assert.All(drawn, one => Assert.Equal(4, one.First.Version));
        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task RestoredClusters_ContinueAWorkflowsGuids_AndDrawNewOnesInCommands()
    {
        await using DikeTestCluster source = await DikeTestCluster.StartAsync(Options(null));
        await StartRafflesAsync(source);
        byte[] file = await source.Client.BackUpAsync();
        List<Drawn> drawn = [.. await Task.WhenAll(Keys.Select(key => source.Client.Mint(key).DrawAsync()))];
        Drawn[] raffles = await EndRafflesAsync(source);

        foreach (int seed in (int[])[2, 3])
        {
            DikeTestClusterOptions options = Options(null, nodes: 1);
            options.Seed = seed;
            await using DikeTestCluster target = await DikeTestCluster.StartAsync(options);
            await target.Client.RestoreAsync(file);
            drawn.AddRange(await Task.WhenAll(Keys.Select(key => target.Client.Mint(key).DrawAsync())));
            Assert.Equal(raffles, await EndRafflesAsync(target));
        }

        AssertDistinct(3 * Keys.Length, drawn);
    }

    [Fact]
    public async Task WorkflowOfAnEarlierLevel_KeepsItsGuids()
    {
        await using DikeTestCluster held = await DikeTestCluster.StartAsync(Options(LevelOfRelease4, nodes: 1));
        await using DikeTestCluster newest = await DikeTestCluster.StartAsync(Options(LevelOfRelease4 + 1, nodes: 1));
        await StartRafflesAsync(held);
        await newest.Client.RestoreAsync(await held.Client.BackUpAsync());
        Assert.Equal(await EndRafflesAsync(held), await EndRafflesAsync(newest));
    }

    private static DikeTestClusterOptions Options(int? level, int nodes = 3) => new DikeTestClusterOptions { Nodes = nodes }
        .AddStateMachine<Mint>(ring => ring.Partitions = 8)
        .AddStateMachine<Raffle>(ring => ring.Partitions = 4)
        .Configure(node => node.LogAt(level));

    private static Task StartRafflesAsync(DikeTestCluster cluster) => Task.WhenAll(Keys.Select(key => cluster.Client.Raffle(key).StartHoldAsync()));

    private static async Task<Drawn[]> EndRafflesAsync(DikeTestCluster cluster)
    {
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(11));
        return await Task.WhenAll(Keys.Select(key => cluster.Client.Raffle(key).WaitForHoldAsync()));
    }

    private static async Task<Drawn[]> AllAsync(DikeTestCluster cluster) =>
        [.. (await Task.WhenAll(Keys.Select(key => cluster.Client.Mint(key).AllAsync()))).SelectMany(ofKey => ofKey)];

    private static void AssertDistinct(int count, IReadOnlyCollection<Drawn> drawn)
    {
        Assert.Equal(count, drawn.Count);
        Assert.Distinct(drawn.SelectMany(one => (Guid[])[one.First, one.Second]));
        Assert.Distinct(drawn.Select(one => one.Number));
    }
}
