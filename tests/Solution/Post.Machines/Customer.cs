using Dike;
using Microsoft.Extensions.DependencyInjection;

namespace Post;

/// <summary>Indexes, events, messages, requests, effects and erasure.</summary>
[StateMachine, StateIndex("ByCountry", "_contact.Home.Country", nameof(_speed))]
public sealed partial class Customer : Party
{
    private Speed _speed;
    private Label? _card;
    private int _tipped;

    [Command]
    public void Prefer(Speed speed) => _speed = speed;

    [Command]
    public Reply Tip(string depot, Money amount, CommandContext context)
    {
        if (!TryDebit(amount))
        {
            return Reply.Reject("insufficient-funds");
        }

        _tipped += (int)amount.Cents;
        context.Send<Depot>(depot).Deposit(amount);
        return Reply.Done;
    }

    [Query]
    public Money Tipped() => new(_tipped);

    [Command]
    public void Claim(string depot, Money amount, CommandContext context) => context.Ask<Depot>(depot, nameof(Claimed)).Withdraw(amount);

    [Command(Internal = true)]
    internal void Claimed(AskResult<Money> result, CommandContext context)
    {
        if (result.Succeeded)
        {
            Credit(result.Value, context);
        }
    }

    [Command]
    public void OrderCard(Address to, CommandContext context) => context.Start(this).PrintCard(to, _speed);

    [Effect(Result = nameof(Printed))]
    internal static Task<Label> PrintCard(Address to, Speed speed, EffectContext effect) =>
        effect.Services.GetRequiredService<IPrinter>().PrintAsync(to, speed);

    [Command(Internal = true)]
    internal void Printed(EffectResult<Label> result) => _card = result.Succeeded ? result.Value : null;

    [Query]
    public Label? Card() => _card;

    [Command]
    public void Leave(CommandContext context) => context.Erase();
}

public sealed class Bookkeeper(IBooks books) : IDikeConsumer
{
    public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        foreach (DikeEvent one in events)
        {
            if (one.Data is Credited credit)
            {
                books.Note(one.Key, one.Sequence, credit);
            }
        }

        return Task.CompletedTask;
    }
}
