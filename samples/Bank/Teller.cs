using System.ComponentModel.DataAnnotations;
using Dike;

namespace Bank;

public sealed record Deposit([Required, StringLength(64)] string To, long Amount);

public sealed record Transfer([Required, StringLength(64)] string From, [Required, StringLength(64)] string To, long Amount);

public sealed record Receipt(long FromBalance, long ToBalance);

/// <summary>Moves money. A repeat with the same idempotency key gets the first result, on any node, and moves nothing.</summary>
public sealed class Teller(IDikeClient dike)
{
    public Task<long> DepositAsync(Deposit deposit, string key) =>
        dike.Account(deposit.To, new DikeCallOptions { IdempotencyKey = key }).DepositAsync(deposit.Amount);

    /// <summary>Changes both accounts or neither, even if they are on different nodes.</summary>
    public async Task<Receipt> TransferAsync(Transfer transfer, string key)
    {
        (TransactionResult<long> from, TransactionResult<long> to) = await dike.TransactAsync(
            tx => (tx.Account(transfer.From).Withdraw(transfer.Amount), tx.Account(transfer.To).Deposit(transfer.Amount)),
            new DikeCallOptions { IdempotencyKey = key });
        return new Receipt(from.Value, to.Value);
    }
}
