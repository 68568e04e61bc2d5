using Dike.Workflows;

namespace Dike.Release.Tests;

/// <summary>Continues the stored markets, once their timers are due and their effects can succeed.</summary>
internal sealed class MarketChecks(IDikeClient client)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async Task FinishAsync()
    {
        foreach (MarketStage stage in MarketStage.All)
        {
            await MarketStage.BalanceAsync(client.Purse(stage["kept-timer"]), 400);
            await MarketStage.BalanceAsync(client.Purse(stage["kept-effect"]), 2_100);
            await FinishProceduresAsync(stage);
            await FinishWorkflowsAsync(stage);
            await AssertDroppedWorkStaysDroppedAsync(stage);
        }
    }

    /// <summary>The tallies have crossed a deploy, and the accounts a split.</summary>
    public async Task AssertCopiedKeysAsync()
    {
        for (int number = 0; number < MarketData.Tallies; number++)
        {
            Assert.Equal(12 * number, await client.Tally(MarketData.KeyOf(number)).CountAsync(Token));
        }

        Assert.Equal(2, (await client.Admin.GetRoutingTableAsync(Token)).Rings.Single(ring => ring.Name == nameof(Account)).Partitions.Length);
        for (int number = 0; number < MarketData.Accounts; number++)
        {
            Assert.Equal(MarketData.Deposits, await client.Account(MarketData.KeyOf(number)).BalanceAsync(Token));
        }
    }

    private async Task FinishProceduresAsync(MarketStage stage)
    {
        Assert.Equal(10, await client.Receipt(stage["refused"]).BuyAsync(stage["buyer"], stage["tea"], 1, Token));
        IReceipt late = client.Receipt(stage["late"]);
        Assert.Equal("Path", (await Assert.ThrowsAsync<CommandRejectedException>(() => late.FileAsync(stage.Name, "bills", Token))).UniqueName);
    }

    private async Task FinishWorkflowsAsync(MarketStage stage)
    {
        // Its replay must catch the refusal of the seat again. It ends at level 9, so it cannot complete with a seat that it lacks.
        ISeating seating = client.Seating(stage["lingering"]);
        await seating.SignalAsync(new Cue(), Token);
        var failure = await Assert.ThrowsAsync<WorkflowFailedException>(() => seating.WaitForBookAsync(Token));
        Assert.Matches("'unique-taken'.*has caught that.*compensation is open", failure.Message);

        // The first instance refunds 30. Its unread signal starts the next one, which takes 45.
        await client.Loan(stage["open-loan"]).SignalAsync(new Cue(), Token);
        await MarketStage.BalanceAsync(client.Purse(stage["open-loan"]), 55);
        Assert.Equal(WorkflowPhase.Running, (await client.Loan(stage["open-loan"]).StatusAsync(Token)).Phase);
    }

    private async Task AssertDroppedWorkStaysDroppedAsync(MarketStage stage)
    {
        (string Role, int Cents)[] purses =
        [
            ("forgotten-timer", 0), ("erased-timer", 0), ("forgotten-effect", 0), ("erased-effect", 0),
            ("forgotten-loan", 70), ("erased-loan", 70), ("voucher", 1),
        ];
        foreach ((string role, int cents) in purses)
        {
            Assert.Equal((role, cents), (role, await client.Purse(stage[role]).BalanceAsync(Token)));
        }
    }
}
