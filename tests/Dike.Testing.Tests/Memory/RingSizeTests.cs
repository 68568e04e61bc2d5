using Dike.Testing.Workloads;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Memory;

[StateMachine]
public sealed partial class Silo
{
    private byte[] _grain = [];

    [Command]
    public void Fill(int bytes) => _grain = new byte[bytes];

    [Command]
    public void Pour(byte[] grain) => _grain = [.. _grain, .. grain];

    [Command]
    public void Raze(CommandContext context) => context.Erase();
}

[StateMachine(Scope = StateScope.Partition)]
public sealed partial class Loft
{
    private byte[] _hay = [];

    [Command]
    public void Fill(int bytes) => _hay = new byte[bytes];
}

public sealed class RingSizeTests
{
    /// <summary>What a state takes besides its array, at most.</summary>
    private const int Overhead = 16;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task LargestKeys_FollowGrowthRestartsAndErasure(bool isOnDisk)
    {
        await using DikeTestCluster cluster = await StartAsync<Silo>(isOnDisk);
        await Task.WhenAll(Enumerable.Range(0, 100).Select(key => cluster.Client.Silo($"s{key}").FillAsync(10 * key)));
        Assert.Equal("s99 s98 s97 s96 s95", NamesOf(await ReadAsync(cluster)));

        await cluster.Client.Silo("s1").FillAsync(100_000);
        await cluster.Client.Silo("s99").FillAsync(0);
        DikeRingSize grown = await ReadAsync(cluster);
        await cluster.Nodes[0].KillAsync();
        await cluster.Nodes[0].RestartAsync();
        await cluster.Client.Silo("s0").FillAsync(0);
        DikeRingSize restarted = await ReadAsync(cluster);

        Assert.All([grown, restarted], size =>
        {
            Assert.Equal(("s1 s98 s97 s96 s95", 100, false), (NamesOf(size), size.Keys, size.IsSearching));
            Assert.InRange(size.LargestKeys[0].Bytes, 100_000, 100_000 + Overhead);
            Assert.InRange(size.Bytes, 148_500, 148_500 + (100 * Overhead));
        });

        await Task.WhenAll(Enumerable.Range(40, 60).Append(1).Select(key => cluster.Client.Silo($"s{key}").RazeAsync()));
        Assert.Equal("s39 s38 s37 s36 s35", NamesOf(await ReadAsync(cluster)));
    }

    [SlowFact]
    public async Task ChangedKeyOfManyMegabytes_IsEstimated()
    {
        await using DikeTestCluster cluster = await StartAsync<Silo>(isOnDisk: false);
        await cluster.Client.Silo("large").FillAsync(5 << 20);
        DikeKeySize measured = (await ReadAsync(cluster)).LargestKeys.Single();

        await cluster.Client.Silo("large").PourAsync(new byte[10_000]);
        DikeRingSize size = await ReadAsync(cluster);

        Assert.Equal((false, true), (measured.IsEstimate, size.LargestKeys[0].IsEstimate));
        Assert.All([size.LargestKeys[0].Bytes, size.Bytes], bytes => Assert.InRange(bytes - measured.Bytes, 10_000, 10_000 + Overhead));
    }

    [Fact]
    public async Task StateOfAPartition_HasASizeAndNoName()
    {
        await using DikeTestCluster cluster = await StartAsync<Loft>(isOnDisk: false);
        Assert.Equal(0, (await ReadAsync(cluster)).Bytes);

        await cluster.Client.Loft("any").FillAsync(3_000);
        DikeRingSize size = await ReadAsync(cluster);

        Assert.Equal((1, null, false), (size.Keys, size.LargestKeys.Single().Key, size.HidesKeys));
        Assert.InRange(size.Bytes, 3_000, 3_000 + Overhead);
    }

    [Fact]
    public async Task NodeThatHidesData_ShowsSizesWithoutNames()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = 1 }.AddRing<Silo>());
        await cluster.Client.Silo("secret").FillAsync(3_000);

        DikeRingSize size = await ReadAsync(cluster);

        Assert.Equal((null, true), (size.LargestKeys.Single().Key, size.HidesKeys));
        Assert.InRange(size.LargestKeys[0].Bytes, 3_000, 3_000 + Overhead);
    }

    [SlowTheory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Seed_OfTheWorkload_Passes(int seed)
    {
        var workload = new SizeWorkload(seed);

        await workload.RunAsync();

        Assert.InRange(workload.Acknowledged, 1, int.MaxValue);
    }

    private static Task<DikeTestCluster> StartAsync<T>(bool isOnDisk)
        where T : class, IStateMachine<T>
    {
        DikeTestClusterOptions options = new DikeTestClusterOptions { Nodes = 1 }.AddRing<T>().Configure(node => node.Access.ShowData = true);
        options.ConfigureNode += (node, settings) => settings.RecordStore = isOnDisk ? new(_ => node.Disk.OpenRecords(), false) : null;
        return DikeTestCluster.StartAsync(options);
    }

    private static async Task<DikeRingSize> ReadAsync(DikeTestCluster cluster) => (await cluster.Client.Admin.GetRingSizesAsync()).Single();

    private static string NamesOf(DikeRingSize size) => string.Join(' ', size.LargestKeys.Select(key => key.Key));
}
