namespace Dike.Testing.Tests.Watches;

[StateMachine]
internal sealed partial class Dial
{
    private static int s_runs;
    private int _value;

    public static int Runs => s_runs;

    [Command]
    public Reply Add(int amount)
    {
        _value += amount;
        return _value < 0 ? Reply.Reject("negative") : Reply.Done;
    }

    [Command]
    public void AddLater(int amount, CommandContext context) => context.After(this, TimeSpan.FromSeconds(1)).Add(amount);

    [Command]
    public void AddTo(string key, int amount, CommandContext context) => context.Send<Dial>(key).Add(amount);

    [Command]
    public void Forget(CommandContext context) => context.Forget();

    [Query(Consistency = Consistency.Stale)]
    public int Value() => _value;

    [Query]
    public int Counted()
    {
        Interlocked.Increment(ref s_runs);
        return _value;
    }

    [Query]
    public Reply<int> Below(int limit) => _value < limit ? _value : Reply.Reject("too-high");

    [Query]
    public int Share() => 6 / (1 - _value);

    [Query]
    public byte[] Zeros() => new byte[_value];

    [Query]
    public DateTimeOffset Time(QueryContext context) => context.Time;
}

[StateMachine(Scope = StateScope.Partition)]
internal sealed partial class Turnstile
{
    private Deferred<int> _waiter;
    private int _entries;

    [Command]
    public Reply<int> Wait() => Reply.Defer(out _waiter);

    [Command]
    public void Enter(CommandContext context) => context.Complete(_waiter, ++_entries);

    [Query]
    public int Entries() => _entries;
}

/// <summary>Its query has a narrower result than the callers of the first build expect.</summary>
[StateMachine("Wallet")]
internal sealed partial class NarrowWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 1;

    [Query]
    public int Spent() => _spent;
}
