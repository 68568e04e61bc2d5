using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Indexes;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Pages go by the routes that a client has, which may be those of a deleted ring.</summary>
public sealed class ReplacedRingTests
{
    private const int Keys = 30;

    [Theory]
    [InlineData(1, 4)]
    [InlineData(4, 1)]
    [InlineData(2, 2)]
    public Task Pages_OfAClientWithOldRoutes_MissNoKey(int before, int after) => DeployScript.RunAsync(3, async run =>
    {
        IIndexedWalletPartitions[] readers = [.. Enumerable.Range(0, 4).Select(number => NewReader(run, number))];
        await run.StopAllAsync();
        await run.StartAsync(all => all.Add<IndexedWallet>(), run.Nodes);
        await run.Cluster.SettleAsync();
        await FillAsync(run.Client, before, "old");
        await Task.WhenAll(readers.Select(reader => reader.KeysAsync().ToKeyPageAsync(100)));

        await run.Cluster.Admin.DeleteRingAsync("spare");
        await run.WaitAsync(5);
        await Assert.ThrowsAsync<DikeNotFoundException>(() => readers[0].BySpent().KeysAsync().ToKeyPageAsync(100));
        await FillAsync(run.Client, after, "new");

        string[] expected = [.. Enumerable.Range(0, Keys).Select(number => $"new-{number:00}")];
        Assert.Equal(expected, (await readers[1].BySpent().KeysAsync().ToKeyPageAsync(100)).Items);
        Assert.Equal(expected, (await readers[2].KeysAsync().ToKeyPageAsync(100)).Items);
        Assert.Equal(Keys, await readers[3].BySpent().CountAsync());
    });

    private static IIndexedWalletPartitions NewReader(DeployScript run, int number)
    {
        var process = new VirtualProcess($"reader-{number}", run.Cluster.Loop, run.Cluster.Network);
        return new DikeClient(run.Cluster.CreateShell(process), process.Time).IndexedWalletPartitions(new() { Ring = "spare" });
    }

    private static async Task FillAsync(IDikeClient client, int partitions, string prefix)
    {
        await client.Admin.CreateRingAsync("Wallet", partitions, 3, "spare");
        for (int number = 0; number < Keys; number++)
        {
            await client.IndexedWallet($"{prefix}-{number:00}", new() { Ring = "spare" }).PayAsync(number);
        }
    }
}
