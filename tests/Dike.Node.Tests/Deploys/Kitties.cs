namespace Dike.Node.Tests.Deploys;

/// <summary>A deposit of 13 halts every replica.</summary>
[StateMachine("Kitty")]
internal sealed partial class Kitty
{
    private int _balance;

    [Command]
    public Reply<int> Deposit(int amount) => amount == 13 ? throw new InsufficientMemoryException() : _balance += amount;

    [Command]
    public Reply<int> Withdraw(int amount) => amount > _balance ? Reply.Reject<int>("short") : _balance -= amount;

    [Command]
    public void DepositLater(int amount, int ms, CommandContext context) => context.After(this, TimeSpan.FromMilliseconds(ms)).Deposit(amount);

    [Command]
    public void Give(string to, int amount, CommandContext context) => context.Send<Kitty>(to).Deposit(amount);

    [Query]
    public int Balance() => _balance;
}

/// <summary>Rejects large deposits, and counts the others in a new field.</summary>
[StateMachine("Kitty")]
internal sealed partial class CappedKitty
{
    private int _balance;
    private int _deposits;

    [Command]
    public Reply<int> Deposit(int amount)
    {
        _deposits++;
        return amount > 100 ? Reply.Reject<int>("large") : _balance += amount;
    }

    [Command]
    public Reply<int> Withdraw(int amount) => amount > _balance ? Reply.Reject<int>("short") : _balance -= amount;

    [Command]
    public void DepositLater(int amount, int ms, CommandContext context) => context.After(this, TimeSpan.FromMilliseconds(ms)).Deposit(amount);

    [Command]
    public void Give(string to, int amount, CommandContext context) => context.Send<CappedKitty>(to).Deposit(amount);

    [Query]
    public int Balance() => _balance;
}
