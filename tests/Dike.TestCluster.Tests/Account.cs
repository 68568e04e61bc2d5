using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests;

[StateMachine]
public sealed partial class Account
{
    private long _balance;
    private DateTimeOffset _paidAt;
    private Deferred<long> _watcher;

    // The bug that a restore shows: nothing rebuilds it.
    [Transient]
    private long _visits;

    [Command]
    public long Deposit(long amount) => _balance += amount;

    [Command]
    public Reply Withdraw(long amount)
    {
        _balance -= amount;
        return _balance < 0 ? Reply.Reject("overdrawn") : Reply.Done;
    }

    [Command]
    public void Set(long balance) => _balance = balance;

    [Command]
    public void PayEvery(TimeSpan interval, CommandContext context)
    {
        (_balance, _paidAt) = (_balance + 1, context.Time);
        context.After(this, interval).PayEvery(interval);
    }

    [Command(TicketLapses = false)]
    public Reply<long> Watch() => Reply.Defer(out _watcher);

    [Command]
    public void Notify(CommandContext context) => context.Complete(_watcher, _balance);

    [Command]
    public Reply<string> Statement() => Reply.From(async reply => await reply.Services.GetRequiredService<Func<Task<string>>>()());

    [Command]
    public long Draw(CommandContext context) => context.Random.NextInt64(long.MaxValue);

    [Command]
    public long Visit() => _balance = ++_visits;

    [Query]
    public long Balance() => _balance;

    [Query]
    public DateTimeOffset PaidAt() => _paidAt;
}
