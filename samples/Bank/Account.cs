using Dike;

namespace Bank;

/// <summary>A balance in cents. Each key is one account, which exists from its first deposit.</summary>
[StateMachine]
public sealed partial class Account
{
    private long _balance;

    [Command]
    public Reply<long> Deposit(long amount) =>
        amount <= 0 || amount > long.MaxValue - _balance ? Reply.Reject<long>("invalid-amount") : _balance += amount;

    [Command]
    public Reply<long> Withdraw(long amount) =>
        amount <= 0 ? Reply.Reject<long>("invalid-amount")
        : amount > _balance ? Reply.Reject<long>("insufficient-funds")
        : _balance -= amount;

    [Query]
    public long Balance() => _balance;
}
