namespace Dike.TestCluster.Tests.Operations;

[StateMachine, Publishes<Sold>, Publishes<Emptied>]
internal sealed partial class Till
{
    private long _cents;

    [Command]
    public void Sell(int cents, CommandContext context)
    {
        _cents += cents;
        context.Publish(new Sold(cents));
    }

    [Command]
    public void Empty(CommandContext context)
    {
        context.Publish(new Emptied(_cents));
        context.Forget();
    }

    internal sealed record Sold(int Cents);

    internal sealed record Emptied(long Cents);
}

/// <summary>A build with the same state and other events.</summary>
[StateMachine("Till", Removed = ["event:Emptied"]), Publishes<Sold>]
internal sealed partial class TillWithCurrencies
{
    private long _cents;

    [Command]
    public void Sell(int cents, CommandContext context)
    {
        _cents += cents;
        context.Publish(new Sold(cents));
    }

    internal sealed record Sold(long Cents, string Currency = "EUR");
}

[StateMachine("Till")]
internal sealed partial class TillWithoutEvents
{
    private long _cents;

    [Command]
    public void Sell(int cents) => _cents += cents;
}
