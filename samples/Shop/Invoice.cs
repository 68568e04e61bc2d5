using Dike;
using Dike.Workflows;

namespace Shop;

public sealed record BankTransfer;

/// <summary>Dunning: charges the card once a week, three times. Then the tenant is suspended until a bank transfer arrives.</summary>
[StateMachine, Awaits<BankTransfer>]
public sealed partial class Invoice
{
    [Workflow(KeepFor = "400d")]
    private static async WorkflowTask Collect(string tenant, long cents, WorkflowContext<Invoice> flow)
    {
        for (int week = 1; !await flow.Start().Charge(tenant, cents); week++)
        {
            await flow.Ask<Tenant>(tenant).Notify($"Your card was declined. Please pay invoice {flow.Key}.");
            if (await flow.Signal<BankTransfer>(TimeSpan.FromDays(7)) is not null)
            {
                break;
            }

            if (week == 3)
            {
                await flow.Ask<Tenant>(tenant).Suspend();
                await flow.Signal<BankTransfer>();
                break;
            }
        }

        await flow.Ask<Tenant>(tenant).Settle(cents);
    }

    [Effect]
    private static Task<bool> Charge(string tenant, long cents, EffectContext effect) =>
        effect.Services.GetRequiredService<IPayments>().ChargeAsync(tenant, cents, effect.Id, effect.CancellationToken);
}
