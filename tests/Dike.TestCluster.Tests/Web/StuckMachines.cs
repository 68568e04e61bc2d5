using Dike.Workflows;

namespace Dike.Tests.Stuck;

internal enum OrderStage
{
    New,
    Placed,
}

internal sealed record OrderPlaced(string Customer, string Item);

/// <summary>An order that gets stuck in every way: its item can be sold out, and its carrier is down.</summary>
[StateMachine, Publishes<OrderPlaced>]
[StateIndex("ByCustomer", nameof(_customer), nameof(_stage))]
internal sealed partial class WebOrder
{
    private string _customer = "";
    private OrderStage _stage;
    private int _reminders;

    [Command]
    public void Place(string customer, string item, CommandContext context)
    {
        _customer = customer;
        _stage = OrderStage.Placed;
        context.Publish(new OrderPlaced(customer, item));
        context.After(this, TimeSpan.FromDays(3)).Remind(item);
        context.Every(this, "0 9 1 * *", "UTC").Bill();
    }

    [Command]
    public void AddGift(string item, CommandContext context) => context.Send<Inventory>(item).Reserve(1);

    [Command]
    public void OrderAbroad(CommandContext context) => context.Send<Inventory>("tea", ring: "Abroad").Reserve(7);

    [Command(Internal = true)]
    internal void Remind(string about) => _reminders++;

    [Command(Internal = true)]
    internal void Bill() => _reminders = 0;

    [Workflow]
    private static async WorkflowTask Fulfil(string item, WorkflowContext<WebOrder> flow)
    {
        await flow.Ask<Inventory>(item).Reserve(2);
        await flow.Start().Ship(item);
    }

    [Effect]
    private static Task Ship(string item, EffectContext effect) => throw new IOException("The carrier answered 503 Service Unavailable.");
}

[StateMachine]
internal sealed partial class Inventory
{
    private int _left;

    [Command]
    public void Restock(int count) => _left += count;

    [Command]
    public Reply<int> Reserve(int count) => count > _left ? Reply.Reject<int>("sold-out", "None is left.") : _left -= count;

    [Command]
    public void Delist(string note, CommandContext context)
    {
        context.Start(this).TellSupplier(note);
        context.Forget();
    }

    [Query]
    public int Left() => _left;

    [Effect]
    private static Task TellSupplier(string note, EffectContext effect) => throw new IOException($"No answer to {note}.");
}
