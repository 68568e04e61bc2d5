using Dike.Testing;
using Microsoft.Data.Sqlite;
using Tickets;

namespace Dike.EndToEnd.Tests;

public sealed class TicketsTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Orders_ArePaidRefundedDeclinedOrExpire_AcrossAFailover()
    {
        var payments = new FakePayments();
        await using ServiceProvider services = new ServiceCollection().AddSingleton<IPayments>(payments).BuildServiceProvider();
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Show>(services: services);
        IShow show = cluster.Client.Show("Hamlet");
        foreach ((int seat, string card) in new[] { (0, "kept"), (1, "returned"), (2, "declined") })
        {
            await show.PayAsync(await show.HoldAsync(seat, "alice", Minute, Token), "alice", card, Token);
        }

        await show.HoldAsync(3, "bob", Minute, Token);
        await cluster.LeaderOf<Show>("Hamlet").KillAsync();
        await cluster.RunUntilIdleAsync();
        await show.CancelAsync(2, "alice", Token);
        await cluster.AdvanceTimeAsync(2 * Minute);

        Assert.Equal(
            [OrderStatus.Expired, OrderStatus.Declined, OrderStatus.Refunded, OrderStatus.Paid],
            (await show.OrdersAsync(null, Token)).Orders.Select(order => order.Status));
        Assert.Equal(1, Assert.Single((await show.SeatsAsync(Token)).OfType<Order>()).Id);
        Assert.Equal(["returned"], payments.Refunds.Values);
    }

    [Fact]
    public void LatePayment_IsRefunded_AndTheNextBuyerKeepsTheSeat()
    {
        (Show show, CommandContext context) = (new Show(), CommandContext.ForTest());
        int id = show.Hold(0, "alice", Minute, context).Value;
        Assert.Equal("seat-unavailable", show.Hold(0, "bob", Minute, context).Code);
        Assert.Equal("not-held", show.Pay(id, "bob", "good", context).Code);
        show.Pay(id, "alice", "slow", context);
        Assert.Equal("not-held", show.Pay(id, "alice", "good", context).Code);
        Assert.Equal("not-paid", show.Cancel(id, "alice", context).Code);

        show.Expire(id, context);
        show.Hold(0, "bob", Minute, context);
        show.Charged(new(context.Started[0].Id, "receipt"), context);
        show.Refunded(new(context.Started[1].Id), context);

        Assert.Equal("bob", show.Seats()[0]?.Buyer);
        Assert.True(context.Published[^1] is OrderChanged({ Buyer: "alice", Status: OrderStatus.Refunded }));
    }

    [Fact]
    public void Pages_DoNotShift_WhenAnOrderArrives()
    {
        (Show show, CommandContext context) = (new Show(), CommandContext.ForTest());
        Assert.All(Enumerable.Range(0, 8), seat => Assert.Equal(seat + 1, show.Hold(seat, "alice", Minute, context).Value));

        OrderPage first = show.Orders(null);
        show.Hold(8, "bob", Minute, context);
        OrderPage second = show.Orders(first.Next);

        Assert.Equal([8, 7, 6, 5, 4, 3, 2, 1], first.Orders.Concat(second.Orders).Select(order => order.Id));
        Assert.Null(second.Next);
    }

    [Fact]
    public async Task Projection_IgnoresARepeatedEvent()
    {
        using var data = new TemporaryDirectory();
        var sales = new Sales(new SqliteConnectionStringBuilder { DataSource = Path.Combine(data.Path, "sales.db"), Pooling = false });

        await sales.ConsumeAsync([Changed(OrderStatus.Held, 9), Changed(OrderStatus.Paid, 10)], Token);
        await sales.ConsumeAsync([Changed(OrderStatus.Held, 9)], Token);

        Assert.Equal([new SalesLine("Paid", 1, 4500)], sales.Report());

        static DikeEvent Changed(OrderStatus status, long sequence) =>
            new("Hamlet", new OrderChanged(new Order(1, 0, "alice", 4500, status, default))) { Sequence = sequence };
    }

    private sealed class FakePayments : IPayments
    {
        public Dictionary<Guid, string> Refunds { get; } = [];

        public Task<string> ChargeAsync(string card, long cents, Guid idempotencyKey, CancellationToken token) =>
            card == "declined" ? throw new PermanentEffectException("Declined.") : Task.FromResult(card);

        public Task RefundAsync(string receipt, Guid idempotencyKey, CancellationToken token) =>
            Task.FromResult(Refunds.TryAdd(idempotencyKey, receipt));
    }
}
