using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

/// <summary>How a <see cref="Berth"/> comes to its state.</summary>
public enum Way
{
    AfterARequest,
    AfterAnEffect,
    AfterADelay,
    AfterAChild,
    BeforeTheTry,
    AtTheEnd,
    FirstFree,
    Stubbornly,
    WithoutCompensation,
    InAnUpdate,
    InTheFinally,
    AtTheStart,
    AsAParent,
    Never,
    WithAHugeValue,
}

public sealed record Rebook(string Place);

[StateMachine]
public sealed partial class Cashbox
{
    private int _cents;

    [Command]
    public void Add(int cents) => _cents += cents;

    [Query]
    public int Cents() => _cents;
}

/// <summary>Takes 100 for a place that only one key may have, and pays that back unless it gets the place.</summary>
[StateMachine, DikeUnique("Place", nameof(_place)), DikeUpdate<Rebook, bool>]
public sealed partial class Berth
{
    [DikeWorkflowState]
    private string _place = "";

    [Command]
    public void Leave(CommandContext context) => context.Forget();

    [Workflow]
    private static async WorkflowTask Book(Way way, string place, WorkflowContext<Berth> flow)
    {
        if (way is Way.AtTheStart or Way.Never)
        {
            flow.State = place;
            return;
        }

        await flow.Ask<Cashbox>(flow.Key).Add(100);
        if (way is Way.BeforeTheTry or Way.WithoutCompensation)
        {
            flow.State = place;
        }

        bool isBooked = way == Way.WithoutCompensation;
        try
        {
            await Take(way, place, flow);
            isBooked = true;
        }
        finally
        {
            if (way == Way.InTheFinally)
            {
                flow.State = place;
            }

            if (!isBooked)
            {
                await flow.Ask<Cashbox>(flow.Key).Add(-100);
            }
        }
    }

    private static async WorkflowTask Take(Way way, string place, WorkflowContext<Berth> flow)
    {
        switch (way)
        {
            case Way.AfterAnEffect or Way.WithAHugeValue:
                await flow.Start().Print(way == Way.WithAHugeValue ? 4 << 20 : 1);
                break;
            case Way.AfterADelay:
                await flow.Delay(TimeSpan.FromSeconds(1));
                break;
            case Way.InTheFinally:
                await flow.Delay(TimeSpan.FromDays(1));
                break;
            case Way.AfterAChild:
                await flow.Ask<Berth>(flow.Key + ":child").Book(Way.Never, "");
                break;
            case Way.AsAParent:
                await flow.Ask<Berth>(flow.Key + ":child").Book(Way.AtTheStart, place);
                return;
            case Way.AtTheEnd:
                flow.State = place;
                return;
            case Way.FirstFree or Way.Stubbornly:
                await TryEach(way == Way.FirstFree ? [place, place, "13B"] : [.. Enumerable.Repeat(place, 50)], flow);
                return;
            case Way.InAnUpdate:
                var update = await flow.Update<Rebook, bool>();
                await flow.Start().Print(1);
                flow.State = update.Request.Place;
                update.Reply(true);
                break;
        }

        if (way is not (Way.BeforeTheTry or Way.WithoutCompensation or Way.InAnUpdate))
        {
            flow.State = place;
        }

        await flow.Delay(TimeSpan.FromSeconds(1));
    }

    private static async WorkflowTask TryEach(string[] places, WorkflowContext<Berth> flow)
    {
        foreach (string place in places)
        {
            try
            {
                flow.State = place;
                await flow.Delay(TimeSpan.Zero);
                return;
            }
            catch (DikeWorkflowRefusedException refusal) when (refusal.Code == "unique-taken")
            {
                flow.Progress = $"The state is back at '{flow.State}'.";
            }
        }
    }

    [Effect]
    private static Task<string> Print(int length) => Task.FromResult(new string('x', length));
}

/// <summary>Changes its state in place, and then needs a timer.</summary>
[StateMachine]
public sealed partial class Voyage
{
    [DikeWorkflowState]
    private List<string> _ports = [];

    [Workflow]
    private static async WorkflowTask Sail(WorkflowContext<Voyage> flow)
    {
        flow.State.Add("home");
        await flow.Ask<Cashbox>(flow.Key).Add(100);
        try
        {
            flow.State.Add("away");
            await flow.Delay(TimeSpan.FromSeconds(1));
        }
        finally
        {
            flow.State.Add("back");
            await flow.Ask<Cashbox>(flow.Key).Add(-100);
        }
    }
}

/// <summary>Takes some steps side by side, and then one more.</summary>
[StateMachine]
public sealed partial class Crawl
{
    [Workflow]
    private static async WorkflowTask<int> Run(int pages, WorkflowContext<Crawl> flow)
    {
        await WorkflowTask.WhenAll(Enumerable.Range(0, pages).Select(_ => flow.Delay(TimeSpan.Zero)));
        await flow.Ask<Cashbox>(flow.Key).Add(pages);
        return pages;
    }
}
