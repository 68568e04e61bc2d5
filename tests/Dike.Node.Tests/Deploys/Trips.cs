using Dike.Workflows;

// The stored backup history1.dikebak names these types with this namespace.
namespace Dike.Testing.Tests.Deploys;

internal sealed record Boarding(int Guests);

/// <summary>The first build, which fails without guests.</summary>
[StateMachine("Trip"), Awaits<Boarding>]
internal sealed partial class Trip
{
    [Workflow]
    private static async WorkflowTask<int> Go(int price, WorkflowContext<Trip> flow)
    {
        int paid = await flow.Start().Pay(price);
        int guests = (await flow.Signal<Boarding>()).Guests;
        return paid / guests;
    }

    [Effect]
    private static Task<int> Pay(int cents) => Task.FromResult(cents);
}

/// <summary>Appends a step, and fixes the bug.</summary>
[StateMachine("Trip"), Awaits<Boarding>]
internal sealed partial class TippedTrip
{
    [Workflow]
    private static async WorkflowTask<int> Go(int price, WorkflowContext<TippedTrip> flow)
    {
        int paid = await flow.Start().Pay(price);
        int guests = (await flow.Signal<Boarding>()).Guests;
        paid += await flow.Start().Pay(10);
        return paid / Math.Max(1, guests);
    }

    [Effect]
    private static Task<int> Pay(int cents) => Task.FromResult(cents);
}

/// <summary>Appends a step and a parameter of the effect, also for running instances.</summary>
[StateMachine("Trip"), Awaits<Boarding>]
internal sealed partial class ContinuedTrip
{
    [Workflow(Continues = "*")]
    private static async WorkflowTask<int> Go(int price, WorkflowContext<ContinuedTrip> flow)
    {
        int paid = await flow.Start().Pay(price);
        int guests = (await flow.Signal<Boarding>()).Guests;
        paid += await flow.Start().Pay(10);
        return paid / guests;
    }

    [Effect]
    private static Task<int> Pay(int cents, string currency = "EUR") => Task.FromResult(cents);
}

/// <summary>Inserts a step before the recorded ones.</summary>
[StateMachine("Trip"), Awaits<Boarding>]
internal sealed partial class DelayedTrip
{
    [Workflow(Continues = "*")]
    private static async WorkflowTask<int> Go(int price, WorkflowContext<DelayedTrip> flow)
    {
        await flow.Delay(TimeSpan.Zero);
        int paid = await flow.Start().Pay(price);
        int guests = (await flow.Signal<Boarding>()).Guests;
        return paid / guests;
    }

    [Effect]
    private static Task<int> Pay(int cents) => Task.FromResult(cents);
}

/// <summary>Changes the argument of a recorded step.</summary>
[StateMachine("Trip"), Awaits<Boarding>]
internal sealed partial class DearerTrip
{
    [Workflow(Continues = "*")]
    private static async WorkflowTask<int> Go(int price, WorkflowContext<DearerTrip> flow)
    {
        int paid = await flow.Start().Pay(price + 1);
        int guests = (await flow.Signal<Boarding>()).Guests;
        return paid / guests;
    }

    [Effect]
    private static Task<int> Pay(int cents) => Task.FromResult(cents);
}

/// <summary>Inserts and appends a step, and keeps the first method.</summary>
[StateMachine("Trip"), Awaits<Boarding>]
internal sealed partial class RetiringTrip
{
    [Workflow]
    private static async WorkflowTask<int> Go(int price, WorkflowContext<RetiringTrip> flow)
    {
        await flow.Delay(TimeSpan.Zero);
        int paid = await flow.Start().Pay(price);
        int guests = (await flow.Signal<Boarding>()).Guests;
        paid += await flow.Start().Pay(10);
        return paid / guests;
    }

    [Workflow(Retired = true)]
    private static async WorkflowTask<int> GoAsBefore(int price, WorkflowContext<RetiringTrip> flow)
    {
        int paid = await flow.Start().Pay(price);
        int guests = (await flow.Signal<Boarding>()).Guests;
        return paid / guests;
    }

    [Effect]
    private static Task<int> Pay(int cents) => Task.FromResult(cents);
}
