using Dike.Workflows;

namespace Dike.Testing.Workloads;

internal sealed record Drink(int Number);

internal sealed record Guest(int Number);

/// <summary>Notes each drink with the instance that has poured it, so that repeats show.</summary>
[StateMachine]
internal sealed partial class Tap
{
    public const string Key = "tap";

    private readonly List<(int Drink, Guid Instance)> _poured = [];
    private readonly List<(int Guest, int Host)> _greeted = [];

    [Command]
    public void Pour(int drink, Guid instance) => _poured.Add((drink, instance));

    [Command]
    public void Greet(int guest, int host) => _greeted.Add((guest, host));

    [Query]
    public (int Guest, int Host)[] Greeted() => [.. _greeted];

    [Query]
    public (int Drink, Guid Instance)[] Poured() => [.. _poured];
}

/// <summary>A workflow that a guest starts again and again on one key. It takes a few drinks as updates, and counts them in its state.</summary>
/// <remarks>It reads its guests only at its start, so the later ones stay unread. The guest who has started it is its host.</remarks>
[StateMachine, Awaits<Guest>(Starts = true), DikeUpdate<Drink, int>]
internal sealed partial class Tab
{
    public const string Key = "tab";
    public const int MostDrinks = 4;

    [DikeWorkflowState]
    private int _drinks;

    public static bool IsServed(int drink) => drink % 4 != 0;

    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd)]
    private static async WorkflowTask Serve(int host, WorkflowContext<Tab> flow)
    {
        Guid instance = flow.NewGuid();
        while (await flow.Signal<Guest>(TimeSpan.Zero) is { } guest)
        {
            // The call stands in a finally, so that a cancel cannot hide that the signal was read.
            try
            {
                flow.Progress = "greeting";
            }
            finally
            {
                await flow.Ask<Tap>(Tap.Key).Greet(guest.Number, host);
            }
        }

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
