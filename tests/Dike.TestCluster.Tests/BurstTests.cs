using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class BurstTests
{
    [SampledTheory]
    [InlineData(1)]
    [InlineData(10_000)]
    public async Task WhenAll_OverTenThousandCalls_AppliesEachOnce(int keys)
    {
        await using var cluster = await DikeTestCluster.StartAsync<Account>();

        Task<long[]> burst = Task.WhenAll(Enumerable.Range(0, 10_000).Select(call => cluster.Client.Account($"{call % keys}").DepositAsync(1)));

        Assert.Equal(7, await cluster.Client.Account("unrelated").DepositAsync(7));
        Assert.Equal(Enumerable.Range(0, 10_000).Select(call => 1L + (call / keys)), (await burst).Order());
    }

    [Fact]
    public async Task Burst_DuringAFailover_AppliesEachOnce()
    {
        await using var cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions().AddStateMachine<Account>().Configure(node => node.Client.MaxInFlight = 16));
        IAccount account = cluster.Client.Account("a");
        Task<long>[] burst = [.. Enumerable.Range(0, 200).Select(_ => account.DepositAsync(1))];

        await burst[20];
        await cluster.LeaderOf<Account>("a").KillAsync();

        Assert.Equal(Enumerable.Range(1, 200).Select(call => (long)call), (await Task.WhenAll(burst)).Order());
    }
}
