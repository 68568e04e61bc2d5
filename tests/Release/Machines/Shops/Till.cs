namespace Dike.Release;

/// <summary>Migrates <see cref="FormerTill"/>. The stored data holds its code hashes, so its commands and migrations must not be edited.</summary>
[StateMachine(Removed = ["_note"])]
public sealed partial class Till
{
    [RenamedFrom("_count")]
    private long _sales;

    private decimal _total;

    [RenamedFrom("_timeout")]
    private int _timeoutMs;

    [Command]
    public long Sell(decimal price)
    {
        _total += price;
        return ++_sales;
    }

    [Command]
    public void SellLater(decimal price, TimeSpan delay, CommandContext context) => context.After(this, delay).Sell(price);

    [Command]
    public void Extend(int seconds) => _timeoutMs += seconds * 1_000;

    [Query]
    public (long Sales, decimal Total, int TimeoutMs) Read() => (_sales, _total, _timeoutMs);

    [Migrate(nameof(_total))]
    private static decimal FromCents(int old) => old / 100m;

    [Migrate(nameof(_timeoutMs))]
    private static int FromSeconds(int old) => old * 1_000;
}
