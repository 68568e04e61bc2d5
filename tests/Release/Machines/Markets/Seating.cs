using Dike.Workflows;

namespace Dike.Release;

/// <summary>In release 0.6, its catch swallows the refusal of a seat. Stored instances are pinned to it, so it must not be edited.</summary>
[StateMachine, Awaits<Cue>]
[DikeUnique("Seat", nameof(_seat))]
public sealed partial class Seating
{
    [DikeWorkflowState]
    private string _seat = "";

    [Workflow]
    private static async WorkflowTask<string> Book(string seat, bool lingers, WorkflowContext<Seating> flow)
    {
        await flow.Ask<Purse>(flow.Key).Withdraw(30);
        string mail;
        flow.State = seat;
        try
        {
            mail = await flow.Start().Mail();
        }
        catch (WorkflowStepException error)
        {
            mail = $"no mail: {error.Code}";
        }

        if (lingers)
        {
            await flow.Signal<Cue>();
        }

        return $"{seat}, {mail}";
    }

    [Effect]
    private static Task<string> Mail(EffectContext effect) => Offices.CallAsync("mail", effect);
}
