using Dike.Workflows;

namespace Dike.Release;

/// <summary>The commands of one stage of <see cref="MarketData"/>. Each of its keys is the stage's name and a role.</summary>
internal sealed record MarketStage(string Name)
{
    public static MarketStage[] All { get; } = [new("snapshot"), new("tail")];

    public static string[] Wares { get; } = ["jam", "oil", "tea"];

    public static string[] Receipts { get; } = ["bought", "refused", "lazy", "listed", "summed"];

    public static string[] Folders { get; } = ["root-1", "root-2", "child", "filed", "late"];

    /// <summary>All ask for one seat, and the last one then waits for a cue. Each has a purse.</summary>
    public static string[] Seatings { get; } = ["seated", "unseated", "lingering"];

    /// <summary>Each has a purse.</summary>
    public static string[] Loans { get; } = ["open-loan", "forgotten-loan", "erased-loan", "withdrawn-loan"];

    /// <summary>Purses with a timer, and purses with an effect.</summary>
    public static string[] Debtors { get; } = ["kept-timer", "forgotten-timer", "erased-timer", "kept-effect", "forgotten-effect", "erased-effect"];

    public static string[] Purses { get; } = ["buyer", "tipped", "charged", "paid-twice", "revived", "voucher", .. Debtors, .. Seatings, .. Loans];

    public string this[string role] => $"{Name}-{role}";

    public static Task BalanceAsync(IPurse purse, int cents) =>
        Expect.EventuallyAsync(async () => await purse.BalanceAsync() == cents, $"a balance of {cents}");

    public async Task WriteAsync(IDikeClient client)
    {
        await client.Voucher(this["voucher"]).IssueAsync(70);
        await WriteProceduresAsync(client);
        await WriteLocalWorkAsync(client);
        await WriteFoldersAsync(client);
        await WriteDebtorsAsync(client);
        await WriteSeatingsAsync(client);
        await WriteLoansAsync(client);
        await BalanceAsync(client.Purse(this["voucher"]), 1);
    }

    private static Task WaitsForAsync(Func<Task<WorkflowStatus>> status, string step) => Expect.EventuallyAsync(
        async () => (await status()).WaitsFor.Any(text => text.Contains(step, StringComparison.Ordinal)), $"a workflow to wait for {step}");

    private async Task WriteProceduresAsync(IDikeClient client)
    {
        string[] wares = [.. Wares.Select(ware => this[ware])];
        foreach ((int number, string ware) in wares.Index())
        {
            await client.Ware(ware).OfferAsync(Name, price: 10 << number, count: 9);
            await client.Ware(ware).OpenReviewsAsync(2024);
        }

        await client.Purse(this["buyer"]).DepositAsync(100);
        Expect.Equal(70, await client.Receipt(this["bought"]).BuyAsync(this["buyer"], this["jam"], 3), "The balance after a sale");
        Task dear = client.Receipt(this["refused"]).BuyAsync(this["buyer"], this["tea"], 2);
        Expect.Equal("overdrawn", (await Expect.ErrorOfAsync<CommandRejectedException>(dear))?.RejectionCode, "The rejection of a sale");

        await client.Receipt(this["lazy"]).RecordLazilyAsync(wares);
        Expect.Equal(true, await Expect.ErrorOfAsync<DikeException>(client.Receipt(this["listed"]).ListLazilyAsync(wares)) is not null, "A failure");
        await client.Receipt(Name).PayLazilyAsync([this["paid-twice"]]);
        await client.Receipt(this["summed"]).SumShelfAsync(Name);
    }

    /// <summary>A transaction in one entry, a message and a result within the log, and a timer's procedure on an erased key.</summary>
    private async Task WriteLocalWorkAsync(IDikeClient client)
    {
        await client.TransactAsync(parts =>
        {
            parts.Purse(this["buyer"]).Withdraw(20);
            parts.Ware(this["oil"]).Offer(Name, 20, 1);
        });
        await client.Purse(this["buyer"]).TipAsync(this["tipped"], 7);
        await BalanceAsync(client.Purse(this["tipped"]), 7);
        await client.Ware(this["oil"]).OpenReviewsAsync(2025);
        await client.Purse(this["charged"]).CollectAsync("quick");
        await BalanceAsync(client.Purse(this["charged"]), 1_000);

        await client.Purse(this["revived"]).DepositAsync(100);
        await client.Purse(this["revived"]).EraseAsync();
        await client.Purse(this["buyer"]).GiveSoonAsync(this["revived"]);
        await BalanceAsync(client.Purse(this["revived"]), 5);
    }

    private async Task WriteFoldersAsync(IDikeClient client)
    {
        await client.Folder(this["root-1"]).MoveAsync("", this["docs"]);
        await client.Folder(this["root-2"]).MoveAsync("", this["docs"]);
        await client.Folder(this["child"]).MoveAsync(Name, "docs");
        await client.Receipt(this["filed"]).FileAsync(Name, "bills");
        Task taken = client.Receipt(this["late"]).FileAsync(Name, "docs");
        Expect.Equal("Path", (await Expect.ErrorOfAsync<CommandRejectedException>(taken))?.UniqueName, "The rule of a taken path");
    }

    private async Task WriteDebtorsAsync(IDikeClient client)
    {
        foreach (string role in Debtors)
        {
            IPurse purse = client.Purse(this[role]);
            await purse.DepositAsync(100);
            if (role.EndsWith("timer", StringComparison.Ordinal))
            {
                await purse.DepositTomorrowAsync(300);
            }
            else
            {
                await purse.CollectAsync(Office.Held);
                await FairStage.EntryAsync(client, nameof(Purse), entry => entry.Key == this[role] && entry.LastError is not null);
            }
        }

        await client.Purse(this["forgotten-timer"]).ForgetAsync();
        await client.Purse(this["forgotten-effect"]).ForgetAsync();
        await client.Purse(this["erased-timer"]).EraseAsync();
        await client.Purse(this["erased-effect"]).EraseAsync();
    }

    private async Task WriteSeatingsAsync(IDikeClient client)
    {
        foreach (string role in Seatings)
        {
            bool lingers = role == Seatings[^1];
            ISeating seating = client.Seating(this[role]);
            await client.Purse(this[role]).DepositAsync(100);
            await seating.StartBookAsync(this["12A"], lingers);
            await (lingers ? WaitsForAsync(() => seating.StatusAsync(), nameof(Cue)) : seating.WaitForBookAsync().WaitAsync(Expect.Timeout));
        }
    }

    private async Task WriteLoansAsync(IDikeClient client)
    {
        foreach (string role in Loans)
        {
            bool isWithdrawn = role == "withdrawn-loan";
            ILoan loan = client.Loan(this[role]);
            await client.Purse(this[role]).DepositAsync(100);
            await loan.SignalOrStartAsync(new Coin(1), 30, isWithdrawn ? "missing-purses" : nameof(Purse));
            await WaitsForAsync(() => loan.StatusAsync(), isWithdrawn ? nameof(Purse.Withdraw) : nameof(Cue));
        }

        // This signal stays unread, with the arguments of the next instance.
        await client.Loan(this["open-loan"]).SignalOrStartAsync(new Coin(2), 45, nameof(Purse));
        await client.Loan(this["forgotten-loan"]).ForgetAsync();
        await client.Loan(this["erased-loan"]).EraseAsync();
        ILoan withdrawn = client.Loan(this["withdrawn-loan"]);
        await withdrawn.CancelAsync();
        await Expect.EventuallyAsync(async () => (await withdrawn.StatusAsync()).Phase == WorkflowPhase.Cancelled, "the withdrawal of a call");
    }
}
