namespace Dike.Release;

public sealed record Item(string Name, long Cents);

public sealed record Ordered(Item Item, int Number);

/// <summary>What the effects of a <see cref="Shop"/> call.</summary>
public interface IBank
{
    Task<string> ChargeAsync(Item item, EffectContext effect);

    Task RemindAsync(Item item, EffectContext effect);
}

/// <summary>Leaves messages, effects and events. The stored data holds its code hashes, so its commands must not be edited.</summary>
[StateMachine, Publishes<Ordered>]
public sealed partial class Shop
{
    private readonly StateDictionary<Guid, Item> _unpaid = [];
    private readonly StateList<string> _receipts = [];
    private int _orders;

    /// <summary>Charges the item, pays its supplier, and publishes the order.</summary>
    [Command]
    public int Order(Item item, string supplier, string ring, CommandContext context)
    {
        _unpaid.Add(context.Start(this).Charge(item), item);
        context.Send<Account>(supplier, ring: ring).Deposit(item.Cents, item.Name);
        context.Publish(new Ordered(item, ++_orders));
        return _orders;
    }

    /// <summary>Leaves two dead letters if the debtor has no money and the bank refuses the reminder.</summary>
    [Command]
    public void Collect(Item item, string debtor, CommandContext context)
    {
        context.Send<Account>(debtor).Withdraw(item.Cents);
        context.Start(this).Remind(item);
    }

    [Command]
    public void SellAt(string till, decimal price, CommandContext context) => context.Send<Till>(till).Sell(price);

    [Query]
    public Guid[] Unpaid() => [.. _unpaid.Keys];

    [Query]
    public string[] Receipts() => [.. _receipts];

    [Effect(Result = nameof(Charged), Timeout = "1h")]
    internal static Task<string> Charge(Item item, EffectContext effect) => BankOf(effect).ChargeAsync(item, effect);

    [Effect]
    internal static Task Remind(Item item, EffectContext effect) => BankOf(effect).RemindAsync(item, effect);

    /// <summary>Throws, and so becomes a dead letter, if a result comes twice or has another id than its effect.</summary>
    [Command(Internal = true)]
    internal void Charged(EffectResult<string> result)
    {
        _receipts.Add($"{_unpaid[result.Id].Name}: {result.Value}");
        _unpaid.Remove(result.Id);
    }

    private static IBank BankOf(EffectContext effect) => (IBank)effect.Services.GetService(typeof(IBank))!;
}
