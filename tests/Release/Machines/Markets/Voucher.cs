namespace Dike.Release;

/// <summary>Expires before its timer is due. The stored data holds its code hashes, so it must not be edited.</summary>
[StateMachine(ExpireAfter = "1s", OnExpiry = nameof(Lapse))]
public sealed partial class Voucher
{
    private int _cents;

    [Command]
    public void Issue(int cents, CommandContext context)
    {
        _cents = cents;
        context.After(this, TimeSpan.FromDays(1)).PayBack();
    }

    [Query]
    public int Value() => _cents;

    [Command(Internal = true)]
    internal void PayBack(CommandContext context) => context.Send<Purse>(context.Key).Deposit(_cents);

    [Command(Internal = true)]
    internal void Lapse(CommandContext context) => context.Send<Purse>(context.Key).Deposit(1);
}
