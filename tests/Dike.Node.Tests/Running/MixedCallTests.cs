namespace Dike.Node.Tests.Running;

/// <summary>Clients call nodes whose build has other signatures.</summary>
public sealed class MixedCallTests
{
    private static readonly OldGoods Tea = new("tea", 2);

    [SlowFact]
    public async Task OldClient_ReadsEveryKindOfResult()
    {
        await using TestCluster cluster = await StartAsync<NewStore>();
        IDikeClient client = cluster.Client;
        OldReceipt all = new(2, [new OldGoods("all", 1)]);

        Assert.Equivalent(new OldReceipt(2, [Tea]), await client.OldStore("a").PutAsync(Tea));
        Assert.Equivalent(new OldReceipt(0, [Tea]), await client.OldStore("a").ComputeAsync(Tea));
        Assert.Equivalent(all, await client.OldStore("a").ReadAsync());
        Assert.Equivalent(all, Assert.Single(await client.OldStoreReplicas("a").ReadAsync()).Value);

        Task<OldReceipt> deferred = client.OldStore("b").WaitAsync(Tea);
        await Eventually.GetAsync(() => client.OldStore("b").PlusAsync(0), total => total == 2, "the ticket");
        await client.NewStore("b").HandAsync(new NewGoods("tea", 2, Bonus: 5));
        Assert.Equivalent(new OldReceipt(2, [Tea]), await deferred);
        Assert.Equivalent(new[] { all, all }, (await client.OldStorePartitions().ReadAsync().ToListAsync()).Select(one => one.Result));

        var (receipt, sum) = await client.TransactAsync(tx => (tx.OldStore("a").Put(Tea), tx.Tally("t").Add(3)));
        Assert.Equivalent(new OldReceipt(4, [Tea]), receipt.Value);
        Assert.Equal(3, sum.Value);
    }

    [Fact]
    public async Task NewClient_IsServedUnlessSomethingWouldBeLost()
    {
        await using TestCluster cluster = await StartAsync<OldStore>();
        INewStore store = cluster.Client.NewStore("a");
        var tea = new NewGoods("tea", 2);

        Assert.Equivalent(new NewReceipt(2, [tea]), await store.PutAsync(tea));
        Assert.Equal(9, await store.BetweenAsync(end: 10, start: 3));
        Assert.Equal(3, await store.PlusAsync(amount: 1));

        await RefusedAsync("Bonus, whose data would be lost", store.PutAsync(tea with { Bonus = 1 }));
        await RefusedAsync("Bonus", cluster.Client.TransactAsync(tx => tx.NewStore("a").Put(tea with { Bonus = 1 })));
        await RefusedAsync("the result of Clear changes from Int64 to Boolean", cluster.Client.RetypedStore("a").ClearAsync());
        await RefusedAsync("has no Store.Negate", store.NegateAsync());
        Assert.Equal(2, await store.PlusAsync(0));
    }

    private static async Task RefusedAsync(string words, Task call)
    {
        ContractMismatchException error = await Assert.ThrowsAsync<ContractMismatchException>(() => call);
        Assert.Equal(Outcome.NotApplied, error.Outcome);
        Assert.Contains(words, error.Message, StringComparison.Ordinal);
    }

    private static async Task<TestCluster> StartAsync<T>()
        where T : class, IStateMachine<T>
    {
        TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => options.StateMachines.Add<T>());
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1);
        await cluster.Client.Admin.CreateRingAsync("Store", 1, 1);
        return cluster;
    }
}
