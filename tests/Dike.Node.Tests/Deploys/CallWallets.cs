namespace Dike.Node.Tests.Deploys;

internal sealed record PaidCents(int Amount);

internal sealed record PaidEuros(decimal Amount);

/// <summary>A wallet whose amounts wait in every kind of place.</summary>
[StateMachine("Wallet"), Publishes<PaidCents>(Name = "Paid")]
internal sealed partial class CentsWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount, CommandContext context)
    {
        context.Publish(new PaidCents(amount));
        return _spent += amount;
    }

    [Command]
    public void Remind(CommandContext context) => context.After(this, TimeSpan.FromSeconds(30)).Pay(1999);

    [Query]
    public long Spent() => _spent;
}

[StateMachine("Wallet"), Publishes<PaidEuros>(Name = "Paid")]
internal sealed partial class EuroWallet
{
    private decimal _spent;

    [Command]
    public decimal Pay(decimal amount, CommandContext context)
    {
        context.Publish(new PaidEuros(amount));
        return _spent += amount;
    }

    [Command]
    public void Remind(CommandContext context) => context.After(this, TimeSpan.FromSeconds(30)).Pay(19.99m);

    [Query]
    public decimal Spent() => _spent;

    [Migrate(nameof(_spent)), Migrate(nameof(Pay), "amount"), Migrate(typeof(PaidEuros), nameof(PaidEuros.Amount))]
    private static decimal FromCents(int old) => old / 100m;

    [Migrate(nameof(Pay)), Migrate(nameof(Spent))]
    private static decimal FromTotal(long old) => old / 100m;

    [Migrate(nameof(Pay), "amount", Reverse = true), Migrate(typeof(PaidEuros), nameof(PaidEuros.Amount), Reverse = true)]
    private static int ToCents(decimal value) => decimal.ToInt32(value * 100);

    [Migrate(nameof(Pay), Reverse = true), Migrate(nameof(Spent), Reverse = true)]
    private static long ToTotal(decimal value) => value < 1_000_000 ? decimal.ToInt64(value * 100) : throw new OverflowException("too much");
}

/// <summary>Only the state is migrated.</summary>
[StateMachine("Wallet")]
internal sealed partial class HastyWallet
{
    private decimal _spent;

    [Command]
    public long Pay(decimal amount) => (long)(_spent += amount);

    [Query]
    public long Spent() => (long)_spent;

    [Migrate(nameof(_spent))]
    private static decimal FromCents(int old) => old / 100m;
}

/// <summary>Adds a command that sets a long timer for itself.</summary>
[StateMachine("Wallet")]
internal sealed partial class TickingWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 1;

    [Command]
    public long Tick(CommandContext context)
    {
        context.After(this, TimeSpan.FromSeconds(20)).Tick();
        return ++_spent;
    }

    [Query]
    public long Spent() => _spent;
}

[StateMachine("Wallet")]
internal sealed partial class RenamedTickWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 1;

    [Command("Tick")]
    public long Beat(CommandContext context)
    {
        context.After(this, TimeSpan.FromSeconds(20)).Beat();
        return ++_spent;
    }

    [Query]
    public long Spent() => _spent;
}

[StateMachine("Wallet", Removed = ["method:Tick"])]
internal sealed partial class BeatingWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 1;

    [Command]
    public long Beat() => ++_spent;

    [Query]
    public long Spent() => _spent;
}
