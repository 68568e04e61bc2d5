using System.ComponentModel.DataAnnotations;
using Dike;
using Dike.Workflows;

namespace Shop;

// Each of these procedures changes keys of several machines, all or none.
public sealed partial class Order
{
    /// <summary>Takes the stock and begins the order. A workflow starts once per key, so a second call is rejected and changes nothing.</summary>
    [Procedure]
    private static void Place(string tenant, [Required, MaxLength(64)] string product, [Range(1, 1000)] int count, ProcedureContext call)
    {
        // The attributes guard HTTP and imports, but not C# callers.
        if (count < 1 || product.Length is 0 or > 64)
        {
            throw call.Reject("invalid", "Name a product, and order at least one piece.");
        }

        call.Tenant(tenant).RequireActive();
        long cents = call.Product(product).Reserve(count);
        call.Order(call.Key).Begin(tenant, product, count, cents);
    }
}

public sealed partial class Tenant
{
    /// <summary>Cancels the open orders, and erases the tenant. No new order can come in between.</summary>
    [Procedure]
    private static void Close(ProcedureContext call)
    {
        foreach (OrderStatus status in (OrderStatus[])[OrderStatus.Placed, OrderStatus.AwaitingApproval, OrderStatus.Shipping])
        {
            foreach (string order in call.OrderPartitions().ByTenant(call.Key, status))
            {
                // An operator may have terminated it.
                if (call.Order(order).Status().Phase != WorkflowPhase.Cancelled)
                {
                    call.Order(order).Cancel();
                }
            }
        }

        call.Tenant(call.Key).Erase();
    }
}
