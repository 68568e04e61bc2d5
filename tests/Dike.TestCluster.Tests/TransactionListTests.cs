using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class TransactionListTests
{
    [Fact]
    public async Task ParticipantIsDown_ListsTheLocksAndTheChainOfWaits()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions()
            .AddStateMachine<Account>(ring => (ring.Partitions, ring.Replicas) = (3, 1))
            .Configure(node => node.Client.Timeout = TimeSpan.FromSeconds(2.5)));
        RingRoute ring = (await cluster.Client.Admin.GetRoutingTableAsync()).Rings.Single();
        string[] keys = [.. Enumerable.Range(0, 100).Select(key => $"k{key}").DistinctBy(ring.PartitionOf).OrderBy(ring.PartitionOf)];
        DikeTestNode last = cluster.LeaderOf<Account>(keys[2]);
        await last.KillAsync();
        await BeginAsync(keys[1], keys[2]);
        await BeginAsync(keys[0], keys[1]);

        TransactionReport report = await cluster.Client.Admin.GetTransactionsAsync();

        Assert.Equal(2, report.Transactions.Length);
        (OpenTransaction first, OpenTransaction second) = (report.Transactions[0], report.Transactions[1]);
        Assert.Equal(new KeyLock("Account", 1, keys[1], Waiters: 1), first.Locks.Single());
        Assert.Equal(("the vote of partition 2 of ring 'Account', which does not answer", null), (first.WaitsFor, first.BlockedBy));
        Assert.Equal(new KeyLock("Account", 0, keys[0], Waiters: 0), second.Locks.Single());
        Assert.Equal(($"key '{keys[1]}' in partition 1 of ring 'Account', held by {first.Id}", first.Id), (second.WaitsFor, second.BlockedBy));
        Assert.Matches("No leader of partition 2", report.Problems.Single());

        await BeginAsync(keys);
        await cluster.LeaderOf<Account>(keys[0]).KillAsync();
        report = await cluster.Client.Admin.GetTransactionsAsync();
        Assert.Equal("the decision of partition 0 of ring 'Account', which does not answer", report.Transactions.Single().WaitsFor);

        Task BeginAsync(params string[] accounts) => Assert.ThrowsAsync<DikeTimeoutException>(() => cluster.Client.TransactAsync(
            transaction => Array.ForEach(accounts, key => transaction.Account(key).Deposit(1)), new() { Timeout = TimeSpan.FromMilliseconds(200) }));
    }
}
