using Dike;

namespace Shop;

public sealed record Profile(string Email, long OwedCents, bool IsSuspended);

/// <summary>A customer with a monthly membership. The key is a random id, so no other machine holds personal data.</summary>
[StateMachine]
[DikeUnique("Email", nameof(_email), IgnoreCase = true)]
public sealed partial class Tenant
{
    private const long MonthlyFee = 2_900;

    private string _email = "";
    private int _invoices;
    private long _owed;
    private bool _isSuspended;

    [Command(Creates = true)]
    public Reply SignUp(string email, CommandContext context)
    {
        if (_email != "")
        {
            return Reply.Reject("exists");
        }

        _email = email;
        context.Every(this, "0 6 1 * *", "UTC").Bill();
        return Reply.Done;
    }

    [Command]
    public void Notify(string text, CommandContext context) => context.Start(this).Mail(_email, text);

    /// <summary>Also ends the billing schedule, and drops unsent mail.</summary>
    [Command(Internal = true)]
    internal Reply Erase(CommandContext context)
    {
        if (_owed > 0)
        {
            return Reply.Reject("unpaid", "Pay the open invoices first.");
        }

        context.CancelAllEffects();
        context.Erase();
        return Reply.Done;
    }

    [Query]
    public Profile Read() => new(_email, _owed, _isSuspended);

    [Command(Internal = true)]
    internal Reply RequireActive() => _isSuspended ? Reply.Reject("suspended", "Pay the open invoices first.") : Reply.Done;

    [Command(Internal = true)]
    internal void Bill(CommandContext context)
    {
        if (!_isSuspended)
        {
            _invoices++;
            _owed += MonthlyFee;
            context.Send<Invoice>($"{context.Key}:{_invoices}").StartCollect(context.Key, MonthlyFee);
        }
    }

    [Command(Internal = true)]
    internal void Suspend() => _isSuspended = true;

    [Command(Internal = true)]
    internal void Settle(long cents)
    {
        _owed -= cents;
        if (_owed == 0)
        {
            _isSuspended = false;
        }
    }

    [Effect(GiveUpAfter = "1d")]
    internal static Task Mail(string to, string text, EffectContext effect) =>
        effect.Services.GetRequiredService<IMailer>().SendAsync(to, text, effect.Id, effect.CancellationToken);
}
