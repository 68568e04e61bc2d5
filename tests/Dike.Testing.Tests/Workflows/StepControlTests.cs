using Dike.Client;
using Dike.Compatibility;
using Dike.Inspection;
using Dike.Workflows;

namespace Dike.Testing.Tests.Workflows;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class StepControlTests
{
    [Fact]
    public async Task LimitOfACall_FailsTheStep_AndARetryGetsTheAttemptsAgain()
    {
        var bank = new ScriptedBank("down", "down", "down", null);
        await using DikeTestCluster cluster = await StartAsync(bank);
        ICardPayment payment = cluster.Client.CardPayment("key");
        await payment.StartPayAsync();
        await cluster.RunUntilIdleAsync();
        Assert.Equal(2, bank.Calls.Count);
        Assert.EndsWith("down. It may have taken effect.", (await payment.StatusAsync()).Error, StringComparison.Ordinal);

        await payment.RetryAsync();
        await cluster.RunUntilIdleAsync();

        Assert.Equal((WorkflowPhase.Completed, 4), ((await payment.StatusAsync()).Phase, bank.Calls.Count));
        Assert.Single(bank.Calls.Distinct());
    }

    [Theory]
    [InlineData("no-funds", "no-funds")]
    [InlineData("it's': 100%", "it's': 100%")]
    [InlineData("'(a)''", "'(a)''")]
    [InlineData("cancelled", null)]
    public async Task Fail_GivesTheCallerItsCode_UnlessThatIsReserved(string code, string? expected)
    {
        await using DikeTestCluster cluster = await StartAsync(new ScriptedBank(code));
        await cluster.Client.CardPayment("key").StartPayAsync();

        var failure = await Assert.ThrowsAsync<WorkflowFailedException>(() => cluster.Client.CardPayment("key").WaitForPayAsync());

        Assert.Equal(expected, failure.Code);
        Assert.Matches(expected is null ? "Choose another" : "The bank says no", failure.Message);
        Assert.DoesNotContain("%2", failure.Message, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task Parent_SeesTheCode_AndTriesItsChildAgain()
    {
        var bank = new ScriptedBank("later", "later", null);
        await using DikeTestCluster cluster = await StartAsync(bank);

        await cluster.Client.CardCheckout("key").StartBuyAsync();

        Assert.Equal(3, await cluster.Client.CardCheckout("key").WaitForBuyAsync());
        Assert.Equal("The bank says no.", (await cluster.Client.CardCheckout("key").StatusAsync()).Progress);
        Assert.Equal(3, bank.Calls.Distinct().Count());
        await cluster.RunUntilIdleAsync();
        Assert.Empty((await cluster.Client.Admin.GetOutboxAsync()).Entries);
        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task CancelOfAParent_EndsItsChildThatFailedWithACode()
    {
        await using DikeTestCluster cluster = await StartAsync(new ScriptedBank("stolen"));
        await cluster.Client.CardCheckout("key").StartBuyAsync();
        await cluster.RunUntilIdleAsync();
        Assert.Matches("CardPayment 'key' has failed: stolen: The bank says no", (await cluster.Client.CardCheckout("key").StatusAsync()).Error);

        await cluster.Client.CardCheckout("key").CancelAsync();
        await cluster.RunUntilIdleAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await cluster.Client.CardPayment("key").StatusAsync()).Phase);
    }

    [SlowFact]
    public async Task Cancel_ReachesAnAttemptWithHeartbeats()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<LongCopy>(nodes: 1);
        await cluster.Client.LongCopy("key").StartRunAsync();
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2));

        await cluster.Client.LongCopy("key").CancelAsync();
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2));

        WorkflowStatus status = await cluster.Client.LongCopy("key").StatusAsync();
        Assert.Equal((WorkflowPhase.Cancelled, "may have happened: True"), (status.Phase, status.Progress));
    }

    [Fact]
    public async Task BelowLevel7_ACallWithOptionsDoesNotStart()
    {
        var bank = new ScriptedBank();
        await using DikeTestCluster cluster = await StartAsync(bank, level: 6);

        await cluster.Client.CardPayment("key").StartPayAsync();
        await cluster.RunUntilIdleAsync();

        Assert.Matches("need feature level 7", (await cluster.Client.CardPayment("key").StatusAsync()).Error);
        Assert.Empty(bank.Calls);
    }

    [Fact]
    public async Task IndexOfWorkflows_GivesOutNoHistory()
    {
        await using DikeTestCluster cluster = await StartAsync(new ScriptedBank());
        await cluster.Client.CardPayment("key").StartPayAsync();
        ContractSheet sheet = ToolChannel.Of(cluster.Client.Admin).Contract(nameof(CardPayment))!.Sheet;
        var listing = new WorkflowListing(PublishedCalls.Open(cluster.Client, sheet, "*", new()), sheet, default);

        DikeException refusal = await Assert.ThrowsAnyAsync<DikeException>(() => listing.In(WorkflowPhase.Running).ReadDistinctAsync(10, null));

        Assert.Equal(1, (await listing.CountAsync()).Values.Sum());
        Assert.Matches("answers only plain ranges", refusal.ToString());
    }

    private static Task<DikeTestCluster> StartAsync(ScriptedBank bank, int? level = null) => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Services = bank }.Configure(node => node.LogAt(level))
            .AddStateMachine<CardPayment>(ring => ring.Partitions = 1).AddStateMachine<CardCheckout>(ring => ring.Partitions = 1));
}
