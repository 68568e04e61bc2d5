namespace Dike.Release;

/// <summary>Leaves work, and can be deleted before that is done. The stored data holds its code hashes, so it must not be edited.</summary>
[StateMachine]
public sealed partial class Purse
{
    private int _cents;

    [Command]
    public int Deposit(int cents) => _cents += cents;

    [Command]
    public Reply<int> Withdraw(int cents) => cents > _cents ? Reply.Reject<int>("overdrawn") : Reply.With(_cents -= cents);

    [Command]
    public void Tip(string purse, int cents, CommandContext context) => context.Send<Purse>(purse).Deposit(cents);

    [Command]
    public void DepositTomorrow(int cents, CommandContext context) => context.After(this, TimeSpan.FromDays(1)).Deposit(cents);

    [Command]
    public void GiveSoon(string purse, CommandContext context) => context.After(this, TimeSpan.Zero).Give(purse);

    [Command]
    public void Collect(string what, CommandContext context) => context.Start(this).Charge(what);

    [Command]
    public void Forget(CommandContext context) => context.Forget();

    [Command]
    public void Erase(CommandContext context) => context.Erase();

    [Query]
    public int Balance() => _cents;

    /// <summary>A held charge fails once, without a limit of attempts, so that the leader logs the count.</summary>
    [Effect(Result = nameof(Charged), Timeout = "1h", RetryDelay = "10ms")]
    internal static Task<string> Charge(string what, EffectContext effect) => what == "held" && effect.Attempt == 1
        ? throw new InvalidOperationException("the bank is closed")
        : Offices.CallAsync(what, effect);

    [Command(Internal = true)]
    internal void Charged(EffectResult<string> result) => _cents += result.Value == "done: held" ? 2_000 : 1_000;

    [Procedure(Internal = true)]
    internal static void Give(string purse, ProcedureContext call) => call.Purse(purse).Deposit(5);
}
