namespace Dike.Release;

public record Payment(int Amount);

public sealed record CardPayment(int Amount, string Card) : Payment(Amount);

/// <summary>Where a command puts a <see cref="CardPayment"/>. In release 0.1 each of these failed the command.</summary>
public enum CardUse
{
    None,
    State,
    Result,
    Timer,
}

[StateMachine]
public sealed partial class Wallet
{
    private int _balance = 1_000;
    private Payment? _last;

    [Command]
    public Reply<Payment> Pay(int amount, CardUse use, CommandContext context)
    {
        if (amount > _balance)
        {
            return Reply.Reject<Payment>("too-much");
        }

        _balance -= amount;
        _last = use == CardUse.State ? new CardPayment(amount, "card") : new Payment(amount);
        if (use == CardUse.Timer)
        {
            context.After(this, TimeSpan.FromDays(1)).Confirm(new CardPayment(amount, "card"));
        }

        return use == CardUse.Result ? new CardPayment(amount, "card") : new Payment(amount);
    }

    [Command]
    public bool Confirm(Payment payment) => payment == _last;

    [Query]
    public int Balance() => _balance;
}
