namespace Dike.Benchmarks.Outbox;

/// <summary>An account that pays by message, and has an effect whose service is down.</summary>
[StateMachine]
internal sealed partial class Payer
{
    private long _balance;

    [Effect(RetryDelay = "5m")]
    public static Task Notify() => Task.FromException(new IOException("The service is down."));

    [Command]
    public void Deposit(long amount) => _balance += amount;

    [Command]
    public void Pay(string to, long amount, CommandContext context)
    {
        _balance -= amount;
        context.Send<Payer>(to).Deposit(amount);
    }

    [Command]
    public void Announce(int effects, CommandContext context)
    {
        for (; effects > 0; effects--)
        {
            context.Start(this).Notify();
        }
    }

    [Query]
    public long Balance() => _balance;
}
