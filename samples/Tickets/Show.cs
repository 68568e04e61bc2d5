using Dike;

namespace Tickets;

/// <summary>The seats and orders of one show. Each key is one show.</summary>
[StateMachine, Publishes<OrderChanged>]
public sealed partial class Show
{
    private const int SeatCount = 60;
    private const int PageSize = 6;
    private const long PriceInCents = 4500;

    private readonly StateSortedDictionary<int, Order> _orders = [];
    private readonly StateDictionary<int, int> _orderOfSeat = [];
    private readonly StateDictionary<Guid, int> _orderOfEffect = [];

    /// <summary>For each seat, the order that has it, or null.</summary>
    [Query]
    public Order?[] Seats() => [.. Enumerable.Range(0, SeatCount).Select(seat => _orderOfSeat.TryGetValue(seat, out int id) ? _orders[id] : null)];

    [Query]
    public OrderPage Orders(int? from)
    {
        Order[] page = [.. _orders.GetViewTo(from ?? int.MaxValue).Reverse().Take(PageSize).Select(entry => entry.Value)];
        return new OrderPage(page, page is [.., { Id: > 1 } last] ? last.Id - 1 : null);
    }

    [Command]
    public Reply<int> Hold(int seat, string buyer, TimeSpan time, CommandContext context)
    {
        if (seat is < 0 or >= SeatCount || _orderOfSeat.ContainsKey(seat))
        {
            return Reply.Reject<int>("seat-unavailable", "This seat is not available.");
        }

        int id = _orders.Count + 1;
        _orderOfSeat[seat] = id;
        context.After(this, time).Expire(id);
        Save(new Order(id, seat, buyer, PriceInCents, OrderStatus.Held, context.Time + time), context);
        return id;
    }

    [Command]
    public Reply Pay(int id, string buyer, string card, CommandContext context)
    {
        if (!_orders.TryGetValue(id, out Order? order) || order.Buyer != buyer || order.Status != OrderStatus.Held)
        {
            return Reply.Reject("not-held", "You have no unpaid hold on this seat.");
        }

        _orderOfEffect[context.Start(this).Charge(card, order.Cents)] = id;
        Save(order with { Status = OrderStatus.Paying }, context);
        return Reply.Done;
    }

    [Command]
    public Reply Cancel(int id, string buyer, CommandContext context)
    {
        if (!_orders.TryGetValue(id, out Order? order) || order.Buyer != buyer || order.Status != OrderStatus.Paid)
        {
            return Reply.Reject("not-paid", "You have no ticket for this seat.");
        }

        _orderOfSeat.Remove(order.Seat);
        StartRefund(order, context);
        return Reply.Done;
    }

    [Command(Internal = true)]
    internal void Expire(int id, CommandContext context) => Release(_orders[id] with { Status = OrderStatus.Expired }, context);

    // Dike retries an effect until it has a result, also on a new leader. The id stays the same, so the card is charged once.
    [Effect(Result = nameof(Charged))]
    internal static Task<string> Charge(string card, long cents, EffectContext effect) =>
        effect.Services.GetRequiredService<IPayments>().ChargeAsync(card, cents, effect.Id, effect.CancellationToken);

    [Command(Internal = true)]
    internal void Charged(EffectResult<string> result, CommandContext context)
    {
        _orderOfEffect.Remove(result.Id, out int id);
        context.Cancel(this).Expire(id);
        Order order = _orders[id] with { Receipt = result.Value };
        switch (order.Status, result.Succeeded)
        {
            case (OrderStatus.Paying, true):
                Save(order with { Status = OrderStatus.Paid }, context);
                break;
            case (OrderStatus.Paying, false):
                Release(order with { Status = OrderStatus.Declined }, context);
                break;
            case (OrderStatus.Expired, true):
                // The money came too late, and another buyer may have the seat.
                StartRefund(order, context);
                break;
        }
    }

    [Effect(Result = nameof(Refunded))]
    internal static Task Refund(string receipt, EffectContext effect) =>
        effect.Services.GetRequiredService<IPayments>().RefundAsync(receipt, effect.Id, effect.CancellationToken);

    [Command(Internal = true)]
    internal Reply Refunded(EffectResult result, CommandContext context)
    {
        if (!result.Succeeded)
        {
            // The rejection leaves a dead letter for an operator.
            return Reply.Reject("refund-failed", result.Error);
        }

        _orderOfEffect.Remove(result.Id, out int id);
        Save(_orders[id] with { Status = OrderStatus.Refunded }, context);
        return Reply.Done;
    }

    private void StartRefund(Order order, CommandContext context)
    {
        _orderOfEffect[context.Start(this).Refund(order.Receipt!)] = order.Id;
        Save(order with { Status = OrderStatus.Refunding }, context);
    }

    private void Release(Order order, CommandContext context)
    {
        _orderOfSeat.Remove(order.Seat);
        Save(order, context);
    }

    private void Save(Order order, CommandContext context)
    {
        _orders[order.Id] = order;
        context.Publish(new OrderChanged(order));
    }
}
