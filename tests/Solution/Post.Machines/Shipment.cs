using Dike;
using Dike.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Post;

/// <summary>A workflow with state, updates, a signal, a child and compensation.</summary>
[StateMachine, Awaits<Pickup>, DikeUpdate<Redirect, Address>, StateIndex("ByStage", nameof(_stage))]
public sealed partial class Shipment
{
    [DikeWorkflowState]
    private Stage _stage;

    [Workflow]
    private static async WorkflowTask<Label?> Ship(string customer, Parcel parcel, WorkflowContext<Shipment> flow)
    {
        var saga = new DikeWorkflowSaga();
        Label? label = null;
        try
        {
            Money price = Tariff.PriceOf(parcel);
            await flow.Ask<Customer>(customer).Withdraw(price);
            saga.Add(() => flow.Ask<Customer>(customer).Deposit(price));
            flow.State = Stage.Paid;
            Address to = await TakeRedirects(parcel.To, flow);
            Pickup pickup = await flow.Signal<Pickup>();
            flow.Logger.LogInformation("The pickup for {Town} was {Result}", to.Town, pickup.Result);
            if (pickup.Result == Pickup.Outcome.Collected)
            {
                label = await flow.Ask<Delivery>(flow.Key).Deliver(parcel with { To = to });
                saga.Complete();
            }

            return label;
        }
        finally
        {
            await saga.Compensate();
            flow.State = label is null ? Stage.Refunded : Stage.Delivered;
        }
    }

    /// <summary>Answers each redirect with the address that it replaces.</summary>
    private static async WorkflowTask<Address> TakeRedirects(Address to, WorkflowContext<Shipment> flow)
    {
        string country = to.Country;
        bool isFinal = false;
        while (!isFinal)
        {
            DikeWorkflowUpdate<Redirect, Address> update = await flow.Update<Redirect, Address>(Validate);
            update.Reply(to);
            (to, isFinal) = update.Request;
        }

        return to;

        Reply Validate(Redirect redirect) => redirect.To.Country == country ? Reply.Done : Reply.Reject("other-country");
    }
}

[StateMachine]
public sealed partial class Delivery
{
    [Workflow]
    private static async WorkflowTask<Label> Deliver(Parcel parcel, WorkflowContext<Delivery> flow) =>
        await flow.Start().Print(parcel.To, parcel.Speed);

    [Effect]
    private static Task<Label> Print(Address to, Speed speed, EffectContext effect) =>
        effect.Services.GetRequiredService<IPrinter>().PrintAsync(to, speed);
}
