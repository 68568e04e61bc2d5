using Dike;

namespace Post;

/// <summary>The base class of the machines that have a contact and a balance.</summary>
[DikeUnique("Email", "_contact.Email", IgnoreCase = true), Publishes<Credited>]
public abstract class Party
{
    private Contact? _contact;
    private Money _balance;

    [Command]
    public void Register(Contact contact) => _contact = contact;

    [Command]
    public Money Deposit(Money amount, CommandContext context) => Credit(amount, context);

    /// <summary>Returns the amount.</summary>
    [Command]
    public Reply<Money> Withdraw(Money amount) => TryDebit(amount) ? Reply.With(amount) : Reply.Reject<Money>("insufficient-funds");

    [Query]
    public Statement Read() => new(_contact, _balance);

    protected Money Credit(Money amount, CommandContext context)
    {
        _balance = new Money(_balance.Cents + amount.Cents);
        context.Publish(new Credited(amount));
        return _balance;
    }

    protected bool TryDebit(Money amount)
    {
        if (amount.Cents > _balance.Cents)
        {
            return false;
        }

        _balance = new Money(_balance.Cents - amount.Cents);
        return true;
    }
}
