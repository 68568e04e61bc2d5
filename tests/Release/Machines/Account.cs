namespace Dike.Release;

/// <summary>The stored data directories hold this machine's state and commands, so its behavior must not change.</summary>
[StateMachine]
public sealed partial class Account
{
    private readonly Dictionary<string, long> _deposits = [];
    private long _balance;

    [Command]
    public long Deposit(long amount, string source)
    {
        _deposits[source] = DepositedBy(source) + amount;
        return _balance += amount;
    }

    [Command]
    public void DepositLater(long amount, TimeSpan delay, CommandContext context) => context.After(this, delay).Deposit(amount, "timer");

    [Command]
    public Reply<long> Withdraw(long amount) => amount > _balance ? Reply.Reject<long>("overdrawn") : Reply.With(_balance -= amount);

    /// <summary>Throws after a write, which the node must roll back.</summary>
    [Command]
    public void Fail()
    {
        _balance++;
        throw new InvalidOperationException("deliberate");
    }

    [Query]
    public long Balance() => _balance;

    [Query]
    public long DepositedBy(string source) => _deposits.TryGetValue(source, out long sum) ? sum : 0;
}
