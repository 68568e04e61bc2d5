using Dike.Workflows;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Workflows.Talk;

/// <summary>Sends an update as a request, and returns how that has ended.</summary>
[StateMachine]
internal sealed partial class Shopper
{
    [Workflow]
    private static async WorkflowTask<string> Shop(AddItem item, WorkflowContext<Shopper> flow)
    {
        try
        {
            return string.Join(' ', await flow.Ask<Basket>("a").Update(item));
        }
        catch (WorkflowStepException failure)
        {
            return $"{failure.Code ?? "failed"}, may have happened: {failure.MayHaveHappened}. {failure.Error}";
        }
    }
}

/// <summary>Updates from callers that cannot wait: transactions, and the requests of machines.</summary>
public sealed class UpdateSenderTests : BasketCluster
{
    [SlowFact]
    public async Task Transaction_GetsAReplyThatComesAtOnce()
    {
        await Basket.StartFillAsync();

        var (first, second) = await Cluster.Client.TransactAsync(tx =>
        {
            tx.Barn("barn").Store(1);
            return (tx.Basket("a").Update(new AddItem(1)), tx.Basket("a").Update(new AddItem(2)));
        });

        Assert.Equal([1], first.Value);
        Assert.Equal([1, 2], second.Value);
        Assert.Equal([1, 2, 3], await Basket.UpdateAsync(new AddItem(3)));
    }

    [Theory]
    [InlineData(101, (int)Handling.Now, "full")]
    [InlineData(2, (int)Handling.AfterStep, "defer")]
    [InlineData(2, (int)Handling.Reject, "defer")]
    [InlineData(2, (int)Handling.End, "defer")]
    public async Task Transaction_WithoutSuchAReply_AppliesNothing(int count, int handling, string error)
    {
        await Basket.StartFillAsync();

        DikeException failure = await Assert.ThrowsAnyAsync<DikeException>(() => Cluster.Client.TransactAsync(tx =>
        {
            tx.Barn("barn").Store(5);
            tx.Basket("a").Update(new AddItem(1));
            tx.Basket("a").Update(new AddItem(count, (Handling)handling));
        }));

        await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        TestContext.Current.TestOutputHelper!.WriteLine(failure.Message);
        Assert.Contains(error, failure.Message, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(0, await Cluster.Client.Barn("barn").StoreAsync(0));
        Assert.Equal([3], await Basket.UpdateAsync(new AddItem(3)));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1, (int)Handling.Now, "^1$", 1)]
    [InlineData(101, (int)Handling.Now, "^full, may have happened: False", 0)]
    [InlineData(1, (int)Handling.AfterStep, "^failed, may have happened: False.*[Dd]efer", 0)]
    [InlineData(1, (int)Handling.Reject, "^failed, may have happened: False.*[Dd]efer", 0)]
    public async Task Request_GetsAReplyThatComesAtOnce_OrAppliesNothing(int count, int handling, string outcome, int items)
    {
        await Basket.StartFillAsync();

        await Cluster.Client.Shopper("s").StartShopAsync(new AddItem(count, (Handling)handling));

        TestContext.Current.TestOutputHelper!.WriteLine(await Cluster.Client.Shopper("s").WaitForShopAsync());
        Assert.Matches(outcome, await Cluster.Client.Shopper("s").WaitForShopAsync());
        await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        Assert.Equal((items, 0), ((await ItemsAsync()).Count, await Cluster.Client.Barn("barn").StoreAsync(0)));
        Assert.Equal(items + 1, (await Basket.UpdateAsync(new AddItem(3))).Count);
    }
}
