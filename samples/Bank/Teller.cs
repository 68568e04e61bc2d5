using System.ComponentModel.DataAnnotations;
using Dike;

namespace Bank;

public sealed record Deposit([Required, StringLength(64), PathSegment] string To, long Amount);

public sealed record Transfer([Required, StringLength(64)] string From, [Required, StringLength(64), PathSegment] string To, long Amount);

public sealed record Receipt(long FromBalance, long ToBalance);

/// <summary>Keeps money out of accounts that the route <c>/accounts/{id}</c> cannot name.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class PathSegmentAttribute() : ValidationAttribute("{0} must not contain '/' or control characters, or be '.' or '..'.")
{
    public override bool IsValid(object? value) => value is string id and not ("." or "..") && !id.Any(c => c == '/' || char.IsControl(c));
}

/// <summary>Moves money. A repeat with the same idempotency key gets the first result, on any node, and moves nothing.</summary>
public sealed class Teller(IDikeClient dike)
{
    /// <summary>Uses a transaction, because its key holds for all accounts. A plain command's key could pay each account once.</summary>
    public async Task<long> DepositAsync(Deposit deposit, string key)
    {
        TransactionResult<long> balance = await dike.TransactAsync(
            (DikeResultTransaction tx) => tx.Account(deposit.To).Deposit(deposit.Amount), new DikeCallOptions { IdempotencyKey = key });
        return balance.Value;
    }

    /// <summary>Changes both accounts or neither, even if they are on different nodes.</summary>
    public async Task<Receipt> TransferAsync(Transfer transfer, string key)
    {
        (TransactionResult<long> from, TransactionResult<long> to) = await dike.TransactAsync(
            tx => (tx.Account(transfer.From).Withdraw(transfer.Amount), tx.Account(transfer.To).Deposit(transfer.Amount)),
            new DikeCallOptions { IdempotencyKey = key });
        return new Receipt(from.Value, to.Value);
    }
}
