namespace Dike.Node.Tests.Running;

/// <summary>A client that keeps running while its cluster returns to a cold backup.</summary>
public sealed class StaleRouteTests
{
    private static readonly DikeCallOptions Orders = new() { Ring = "orders" };
    private static readonly DikeCallOptions Invoices = new() { Ring = "invoices" };

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("orders invoices")]
    [InlineData("orders invoices more")]
    public async Task Command_RingsWereCreatedAgainInAnotherOrder_ReachesTheNamedRing(string before)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await using DikeClient survivor = await RestoreAsync(cluster, before, "invoices orders", partitions: 1);

        await survivor.Tally("k", Orders).AddAsync(100);

        Assert.Equal((100, 0), (await cluster.Client.Tally("k", Orders).ReadAsync(), await cluster.Client.Tally("k", Invoices).ReadAsync()));
    }

    [SlowFact]
    public async Task Command_AnotherRingHasItsGroup_IsNotFound()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await using DikeClient survivor = await RestoreAsync(cluster, "orders invoices", "invoices", partitions: 1);

        await Assert.ThrowsAsync<DikeNotFoundException>(() => survivor.Tally("k", Orders).AddAsync(100));

        Assert.Equal(0, await cluster.Client.Tally("k", Invoices).ReadAsync());
    }

    [SlowFact]
    public async Task Transaction_RingHasOtherPartitionsNow_FailsOnceAndThenReachesEachKey()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await using DikeClient survivor = await RestoreAsync(cluster, "orders", "orders", partitions: 4);
        List<string> keys = ["a", "b", "c", "d", "e"];
        Task AddAsync() => survivor.TransactAsync(transaction => keys.ForEach(key => transaction.Tally(key).Add(1)), Orders);

        Assert.True((await Assert.ThrowsAsync<DikeUnavailableException>(AddAsync)).IsTransient);
        await AddAsync();

        Assert.All(await Task.WhenAll(keys.Select(key => cluster.Client.Tally(key, Orders).ReadAsync())), sum => Assert.Equal(1, sum));
    }

    private static async Task<DikeClient> RestoreAsync(TestCluster cluster, string before, string after, int partitions)
    {
        string data = cluster.DirectoryOf(0);
        await cluster.StopNodeAsync(0);
        foreach (string file in System.IO.Directory.GetFiles(data, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(data + "-backup", Path.GetRelativePath(data, file));
            System.IO.Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        await StartAsync(before, 1);
        DikeClient survivor = await cluster.ConnectAsync();
        await survivor.Tally("k", Orders).AddAsync(1);
        await cluster.StopNodeAsync(0);
        System.IO.Directory.Delete(data, recursive: true);
        System.IO.Directory.Move(data + "-backup", data);
        await StartAsync(after, partitions);
        return survivor;

        async Task StartAsync(string rings, int count)
        {
            await cluster.StartAllAsync();
            foreach (string ring in rings.Split(' '))
            {
                await cluster.Client.Admin.CreateRingAsync("Tally", count, 1, ring);
            }
        }
    }
}
