using System.ComponentModel.DataAnnotations;
using Dike;
using Dike.Workflows;

namespace Shop;

public enum OrderStatus { Placed, AwaitingApproval, Shipping, Shipped, Cancelled }

public sealed record OrderSummary(string Product, int Count, OrderStatus Status, string Note, DateTimeOffset PlacedAt);

public sealed record Approval(bool IsGranted);

/// <summary>An order and its fulfilment. The key is the tenant's id, a colon and a number that the tenant chooses.</summary>
[StateMachine, Awaits<Approval>]
[StateIndex("ByTenant", nameof(_tenant), nameof(_status), nameof(_placedAt))]
[StateIndex("ByStatus", nameof(_status), nameof(_placedAt))]
public sealed partial class Order
{
    private const long ApprovalLimit = 50_000;

    private string _tenant = "";
    private string _product = "";
    private int _count;
    private DateTimeOffset _placedAt;

    // The workflow sets these two as flow.State.
    [DikeWorkflowState]
    private OrderStatus _status;

    [DikeWorkflowState]
    private string _note = "";

    /// <summary>A workflow starts once per key, so a second call is rejected and changes nothing.</summary>
    [Command(Creates = true)]
    public Reply Place(string tenant, [Required, MaxLength(64)] string product, [Range(1, 1000)] int count, CommandContext context)
    {
        // The attributes guard HTTP and imports, but not C# callers.
        if (count < 1 || product.Length is 0 or > 64)
        {
            return Reply.Reject("invalid", "Name a product, and order at least one piece.");
        }

        _tenant = tenant;
        _product = product;
        _count = count;
        _placedAt = context.Time;
        return StartFulfil(context, tenant, product, count);
    }

    [Query]
    public OrderSummary Read() => new(_product, _count, _status, _note, _placedAt);

    [Workflow]
    private static async WorkflowTask Fulfil(string tenant, string product, int count, WorkflowContext<Order> flow)
    {
        var saga = new DikeWorkflowSaga();
        string? parcel = null;
        string reason = "";
        try
        {
            await flow.Ask<Tenant>(tenant).RequireActive();
            long cents = await flow.Ask<Product>(product).Reserve(count);
            saga.Add(() => flow.Ask<Product>(product).Release(count));
            if (cents > ApprovalLimit && !await IsApproved(flow))
            {
                reason = "It was not approved.";
                return;
            }

            // A call that gave up or was cancelled may have reached its provider, so Run takes it back too.
            Guid payment = flow.NewGuid();
            await saga.Run(flow.Start().Charge(tenant, cents, payment), () => flow.Start().Refund(payment));

            flow.State = (OrderStatus.Shipping, "");
            parcel = await saga.Run(flow.Start().Ship(product, count), () => flow.Start().Recall());
            saga.Complete();
        }
        catch (WorkflowStepException failure)
        {
            // The buyer reads this. Only a rejection or a decline has a code, and a message that is meant for buyers.
            reason = failure.Code is null ? "A provider has failed." : failure.Error;
        }
        finally
        {
            await saga.Compensate();
            flow.State = parcel is null ? (OrderStatus.Cancelled, reason) : (OrderStatus.Shipped, parcel);

            // Only the first approval counts. A repeat, as from a double click, would otherwise stay as a dead letter.
            while (await flow.Signal<Approval>(TimeSpan.Zero) is not null)
            {
            }
        }
    }

    private static async WorkflowTask<bool> IsApproved(WorkflowContext<Order> flow)
    {
        flow.State = (OrderStatus.AwaitingApproval, "");
        return await flow.Signal<Approval>(TimeSpan.FromDays(3)) is { IsGranted: true };
    }

    [Effect]
    private static async Task Charge(string tenant, long cents, Guid payment, EffectContext effect)
    {
        if (!await effect.Services.GetRequiredService<IPayments>().ChargeAsync(tenant, cents, payment, effect.CancellationToken))
        {
            // This exception says that nothing was charged, so the saga sends no refund.
            throw new PermanentEffectException("The card was declined.") { Code = "declined" };
        }
    }

    [Effect]
    private static Task Refund(Guid payment, EffectContext effect) =>
        effect.Services.GetRequiredService<IPayments>().RefundAsync(payment, effect.CancellationToken);

    [Effect(GiveUpAfter = "1d")]
    private static Task<string> Ship(string product, int count, EffectContext effect) =>
        effect.Services.GetRequiredService<ICarrier>().ShipAsync(effect.Key, product, count, effect.Id, effect.CancellationToken);

    [Effect]
    private static Task Recall(EffectContext effect) =>
        effect.Services.GetRequiredService<ICarrier>().RecallAsync(effect.Key, effect.CancellationToken);
}
