namespace Dike.Release;

/// <summary>The only writer of its keys, so it knows every correct reply: a lost or repeated command shows at once.</summary>
internal sealed class Caller(IDikeClient client, int id) : ICaller
{
    private readonly string _payer = $"payer-{id}";
    private readonly string _payee = $"payee-{id}";
    private readonly string _saver = $"saver-{id}";
    private long _transfers;

    public long Rounds { get; private set; }

    public long Transfers => Interlocked.Read(ref _transfers);

    public long Progress => Transfers;

    public async Task RunAsync(Func<bool> isStopped)
    {
        Func<Task>[] round = [DepositAsync, ScheduleAsync, TransferAsync, QueryAsync, OverdrawAsync, FailAsync];
        while (!isStopped())
        {
            foreach (Func<Task> call in round)
            {
                // A node that is stopping may refuse a call as overloaded, which guarantees that the call was not applied.
                await Expect.EventuallyAsync(async () => await Expect.ErrorOfAsync<DikeOverloadedException>(call()) is null, "an accepted call");
            }

            Rounds++;
        }
    }

    public async Task CheckTotalsAsync()
    {
        // Timers run in the order in which they are due, so this one runs after all others, repeated ones included.
        const long Marker = 1L << 40;
        IAccount saver = client.Account(_saver);
        await saver.DepositLaterAsync(Marker, TimeSpan.FromSeconds(1));
        await Expect.EventuallyAsync(async () => await saver.BalanceAsync() >= Marker, $"the timers of {_saver}");

        Expect.Equal(Rounds, await saver.BalanceAsync() - Marker, $"Timers of {_saver}");
        Expect.Equal(Rounds, await client.Account(_payer).DepositedByAsync("caller"), $"Deposits to {_payer}");
        Expect.Equal(Rounds - Transfers, await client.Account(_payer).BalanceAsync(), $"Balance of {_payer}");
        Expect.Equal(Transfers, await client.Account(_payee).BalanceAsync(), $"Balance of {_payee}");
    }

    private async Task DepositAsync() =>
        Expect.Equal(Rounds + 1 - Transfers, await client.Account(_payer).DepositAsync(1, "caller"), $"Deposit to {_payer}");

    private Task ScheduleAsync() => client.Account(_saver).DepositLaterAsync(1, TimeSpan.FromSeconds(1));

    private async Task TransferAsync()
    {
        Task transfer = client.TransactAsync(transaction =>
        {
            transaction.Account(_payer).Withdraw(1);
            transaction.Account(_payee).Deposit(1, "transfer");
        });
        if (await Expect.ErrorOfAsync<DikeAbortedException>(transfer) is null)
        {
            Interlocked.Increment(ref _transfers);
        }
    }

    private async Task QueryAsync() => Expect.Equal(Transfers, await client.Account(_payee).BalanceAsync(), $"Balance of {_payee}");

    private async Task OverdrawAsync()
    {
        Task call = client.Account(_payer).WithdrawAsync(long.MaxValue);
        Expect.Equal("overdrawn", (await Expect.ErrorOfAsync<CommandRejectedException>(call))?.RejectionCode, "Rejection code");
    }

    private async Task FailAsync()
    {
        CommandFailedException? failure = await Expect.ErrorOfAsync<CommandFailedException>(client.Account(_payer).FailAsync());
        Expect.Equal((typeof(InvalidOperationException).FullName, "deliberate"), (failure?.FailureType, failure?.FailureMessage), "Failure");
    }
}
