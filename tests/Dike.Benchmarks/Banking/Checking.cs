namespace Dike.Benchmarks.Banking;

/// <summary>An account with an overdraft limit, like a row of the table in <see cref="PostgresBank"/>.</summary>
[StateMachine]
internal sealed partial class Checking
{
    public const long Overdraft = 1_000_000;

    private long _balance;

    [Command]
    public Reply<long> Add(long amount) => _balance + amount < -Overdraft ? Reply.Reject<long>("overdrawn") : Reply.With(_balance += amount);

    [Command]
    public Reply<long> Pay(string to, long amount, CommandContext context)
    {
        if (_balance - amount < -Overdraft)
        {
            return Reply.Reject<long>("overdrawn");
        }

        context.Send<Checking>(to).Add(amount);
        return _balance -= amount;
    }

    [Command]
    public void Notify(string member, CommandContext context) => context.Send<Member>(member).Notify();

    [Query]
    public long Balance() => _balance;
}
