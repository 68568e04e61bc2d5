using Dike.Workflows;

namespace Dike.Testing.Workloads;

internal sealed record Drink(int Number);

internal sealed record Guest;

/// <summary>Notes each drink with the instance that has poured it, so that repeats show.</summary>
[StateMachine]
internal sealed partial class Tap
{
    public const string Key = "tap";

    private readonly List<(int Drink, Guid Instance)> _poured = [];

    [Command]
    public void Pour(int drink, Guid instance) => _poured.Add((drink, instance));

    [Query]
    public (int Drink, Guid Instance)[] Poured() => [.. _poured];
}

/// <summary>A workflow that a guest starts again and again on one key. It takes a few drinks as updates, and counts them in its state.</summary>
[StateMachine, Awaits<Guest>(Starts = true), DikeUpdate<Drink, int>]
internal sealed partial class Tab
{
    public const string Key = "tab";
    public const int MostDrinks = 4;

    [DikeWorkflowState]
    private int _drinks;

    public static bool IsServed(int drink) => drink % 4 != 0;

    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd)]
    private static async WorkflowTask Serve(WorkflowContext<Tab> flow)
    {
        Guid instance = flow.NewGuid();
        while (flow.State < MostDrinks && await flow.Update<Drink, int>(TimeSpan.FromMilliseconds(800), Validate) is { } update)
        {
            await flow.Ask<Tap>(Tap.Key).Pour(update.Request.Number, instance);
            flow.State++;
            update.Reply(flow.State);
            await flow.Delay(TimeSpan.FromMilliseconds(50));
        }

        static Reply Validate(Drink drink) => IsServed(drink.Number) ? Reply.Done : Reply.Reject(Agency.Declined);
    }
}
