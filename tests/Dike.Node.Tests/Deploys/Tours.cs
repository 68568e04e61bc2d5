using System.Collections.Immutable;
using Dike.Testing.Tests.Deploys;
using Dike.Workflows;

namespace Dike.Node.Tests.Deploys;

/// <summary>The first build. It pays for each boarding, starts over at one with fewer than no guests, and ends at an empty one.</summary>
[StateMachine("Tour"), Awaits<Boarding>]
internal sealed partial class Tour
{
    private const int Fee = 100;

    [Workflow]
    private static async WorkflowTask<int> Go(WorkflowContext<Tour> flow)
    {
        int paid = 0;
        while ((await flow.Signal<Boarding>()).Guests is not 0 and int guests)
        {
            if (guests < 0)
            {
                return await flow.StartOver();
            }

            paid += await flow.Start().Pay(Fee);
        }

        return paid;
    }

    [Effect]
    private static Task<int> Pay(int cents) => Task.FromResult(cents);
}

/// <summary>Has other names, and one more parameter of the effect.</summary>
[StateMachine("Tour"), Awaits<Boarding>]
internal sealed partial class RenamedTour
{
    private const int Fee = 100;

    [Workflow]
    private static async WorkflowTask<int> Go(WorkflowContext<RenamedTour> tour)
    {
        int sum = 0;
        while ((await tour.Signal<Boarding>()).Guests is not 0 and int count)
        {
            if (count < 0)
            {
                return await tour.StartOver();
            }

            sum += await tour.Start().Pay(Fee);
        }

        return sum;
    }

    [Effect]
    private static Task<int> Pay(int cents, string currency = "EUR") => Task.FromResult(cents);
}

/// <summary>Adds a step under a patch.</summary>
[StateMachine("Tour"), Awaits<Boarding>]
internal sealed partial class PatchedTour
{
    private const int Fee = 100;

    [Workflow]
    private static async WorkflowTask<int> Go(WorkflowContext<PatchedTour> flow)
    {
        int paid = 0;
        while ((await flow.Signal<Boarding>()).Guests is not 0 and int guests)
        {
            if (guests < 0)
            {
                return await flow.StartOver();
            }

            if (flow.Patched("tip"))
            {
                paid += await flow.Start().Pay(10);
            }

            paid += await flow.Start().Pay(Fee);
        }

        return paid;
    }

    [Effect]
    private static Task<int> Pay(int cents) => Task.FromResult(cents);
}

/// <summary>Has that step without the patch.</summary>
[StateMachine("Tour"), Awaits<Boarding>]
internal sealed partial class TippingTour
{
    private const int Fee = 100;

    [Workflow]
    private static async WorkflowTask<int> Go(WorkflowContext<TippingTour> flow)
    {
        int paid = 0;
        while ((await flow.Signal<Boarding>()).Guests is not 0 and int guests)
        {
            if (guests < 0)
            {
                return await flow.StartOver();
            }

            paid += await flow.Start().Pay(10);
            paid += await flow.Start().Pay(Fee);
        }

        return paid;
    }

    [Effect]
    private static Task<int> Pay(int cents) => Task.FromResult(cents);
}

/// <summary>Raises a constant that its retired copy shares.</summary>
[StateMachine("Tour"), Awaits<Boarding>]
internal sealed partial class DearTour
{
    private const int Fee = 300;

    [Workflow]
    private static async WorkflowTask<int> Go(WorkflowContext<DearTour> flow)
    {
        int paid = 0;
        while ((await flow.Signal<Boarding>()).Guests is not 0 and int guests)
        {
            if (guests < 0)
            {
                return await flow.StartOver();
            }

            paid += await flow.Start().Pay(10);
            paid += await flow.Start().Pay(Fee);
        }

        return paid;
    }

    [Workflow(Retired = true)]
    private static async WorkflowTask<int> GoAsBefore(WorkflowContext<DearTour> flow)
    {
        int paid = 0;
        while ((await flow.Signal<Boarding>()).Guests is not 0 and int guests)
        {
            if (guests < 0)
            {
                return await flow.StartOver();
            }

            paid += await flow.Start().Pay(Fee);
        }

        return paid;
    }

    [Effect]
    private static Task<int> Pay(int cents) => Task.FromResult(cents);
}

/// <summary>Continues any code, and also has the first build's.</summary>
[StateMachine("Tour"), Awaits<Boarding>]
internal sealed partial class StarTour
{
    private const int Fee = 100;

    [Workflow(Continues = "*")]
    private static async WorkflowTask<int> Go(WorkflowContext<StarTour> flow)
    {
        int paid = 0;
        while ((await flow.Signal<Boarding>()).Guests is not 0 and int guests)
        {
            if (guests < 0)
            {
                return await flow.StartOver();
            }

            paid += await flow.Start().Pay(10);
            paid += await flow.Start().Pay(Fee);
        }

        return paid;
    }

    [Workflow(Retired = true)]
    private static async WorkflowTask<int> GoAsBefore(WorkflowContext<StarTour> flow)
    {
        int paid = 0;
        while ((await flow.Signal<Boarding>()).Guests is not 0 and int guests)
        {
            if (guests < 0)
            {
                return await flow.StartOver();
            }

            paid += await flow.Start().Pay(Fee);
        }

        return paid;
    }

    [Effect]
    private static Task<int> Pay(int cents) => Task.FromResult(cents);
}

/// <summary>The first build. Its refund fails.</summary>
[StateMachine("Sale"), Awaits<Boarding>]
internal sealed partial class Sale
{
    [Workflow]
    private static async WorkflowTask Sell(WorkflowContext<Sale> flow)
    {
        await flow.Start().Charge(new Bill([new Line(1000 + 70)]));
        try
        {
            await flow.Signal<Boarding>();
        }
        finally
        {
            await flow.Start().Refund();
        }
    }

    [Effect]
    private static Task<Bill> Charge(Bill bill) => Task.FromResult(bill);

    [Effect]
    private static Task Refund() => throw new PermanentEffectException("closed");

    internal sealed record Bill(ImmutableArray<Line> Lines);

    internal sealed record Line(int Cents);
}

/// <summary>Widens a member, and adds one.</summary>
[StateMachine("Sale"), Awaits<Boarding>]
internal sealed partial class NotedSale
{
    [Workflow(Continues = "*")]
    private static async WorkflowTask Sell(WorkflowContext<NotedSale> flow)
    {
        await flow.Start().Charge(new Bill([new Line(1000 + 70)]));
        try
        {
            await flow.Signal<Boarding>();
        }
        finally
        {
            await flow.Start().Refund();
        }
    }

    [Effect]
    private static Task<Bill> Charge(Bill bill) => Task.FromResult(bill);

    [Effect]
    private static Task Refund() => throw new PermanentEffectException("closed");

    internal sealed record Bill(ImmutableArray<Line> Lines);

    internal sealed record Line(long Cents, string Note = "none");
}

/// <summary>Has those types, and continues nothing.</summary>
[StateMachine("Sale"), Awaits<Boarding>]
internal sealed partial class UnclaimedSale
{
    [Workflow]
    private static async WorkflowTask Sell(WorkflowContext<UnclaimedSale> flow)
    {
        await flow.Start().Charge(new Bill([new Line(1000 + 70)]));
        try
        {
            await flow.Signal<Boarding>();
        }
        finally
        {
            await flow.Start().Refund();
        }
    }

    [Effect]
    private static Task<Bill> Charge(Bill bill) => Task.FromResult(bill);

    [Effect]
    private static Task Refund() => throw new PermanentEffectException("closed");

    internal sealed record Bill(ImmutableArray<Line> Lines);

    internal sealed record Line(long Cents, string Note = "none");
}

/// <summary>Has those types and a new first step, and keeps the old steps in a copy.</summary>
[StateMachine("Sale"), Awaits<Boarding>]
internal sealed partial class RetiringSale
{
    [Workflow]
    private static async WorkflowTask Sell(WorkflowContext<RetiringSale> flow) => await flow.Delay(TimeSpan.Zero);

    [Workflow(Retired = true, Continues = "*")]
    private static async WorkflowTask SellAsBefore(WorkflowContext<RetiringSale> flow)
    {
        await flow.Start().Charge(new Bill([new Line(1000 + 70)]));
        try
        {
            await flow.Signal<Boarding>();
        }
        finally
        {
            await flow.Start().Refund();
        }
    }

    [Effect]
    private static Task<Bill> Charge(Bill bill) => Task.FromResult(bill);

    [Effect]
    private static Task Refund() => throw new PermanentEffectException("closed");

    internal sealed record Bill(ImmutableArray<Line> Lines);

    internal sealed record Line(long Cents, string Note = "none");
}

/// <summary>Has those types, and says that its values were checked.</summary>
[StateMachine("Sale"), Awaits<Boarding>]
internal sealed partial class CheckedSale
{
    [Workflow(Continues = "*", AcceptsUncomparedArguments = true)]
    private static async WorkflowTask Sell(WorkflowContext<CheckedSale> flow)
    {
        await flow.Start().Charge(new Bill([new Line(1000 + 70)]));
        try
        {
            await flow.Signal<Boarding>();
        }
        finally
        {
            await flow.Start().Refund();
        }
    }

    [Effect]
    private static Task<Bill> Charge(Bill bill) => Task.FromResult(bill);

    [Effect]
    private static Task Refund() => throw new PermanentEffectException("closed");

    internal sealed record Bill(ImmutableArray<Line> Lines);

    internal sealed record Line(long Cents, string Note = "none");
}

/// <summary>Also changes the tax.</summary>
[StateMachine("Sale"), Awaits<Boarding>]
internal sealed partial class TaxedSale
{
    [Workflow(Continues = "*")]
    private static async WorkflowTask Sell(WorkflowContext<TaxedSale> flow)
    {
        await flow.Start().Charge(new Bill([new Line(1000 + 190)]));
        try
        {
            await flow.Signal<Boarding>();
        }
        finally
        {
            await flow.Start().Refund();
        }
    }

    [Effect]
    private static Task<Bill> Charge(Bill bill) => Task.FromResult(bill);

    [Effect]
    private static Task Refund() => throw new PermanentEffectException("closed");

    internal sealed record Bill(ImmutableArray<Line> Lines);

    internal sealed record Line(long Cents, string Note = "none");
}

/// <summary>Inserts a step.</summary>
[StateMachine("Sale"), Awaits<Boarding>]
internal sealed partial class DelayedSale
{
    [Workflow]
    private static async WorkflowTask Sell(WorkflowContext<DelayedSale> flow)
    {
        await flow.Delay(TimeSpan.Zero);
        await flow.Start().Charge(new Bill([new Line(1000 + 70)]));
        try
        {
            await flow.Signal<Boarding>();
        }
        finally
        {
            await flow.Start().Refund();
        }
    }

    [Effect]
    private static Task<Bill> Charge(Bill bill) => Task.FromResult(bill);

    [Effect]
    private static Task Refund() => throw new PermanentEffectException("closed");

    internal sealed record Bill(ImmutableArray<Line> Lines);

    internal sealed record Line(int Cents);
}
