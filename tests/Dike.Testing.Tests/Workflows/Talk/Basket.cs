using System.Collections.Immutable;
using Dike.Workflows;

namespace Dike.Testing.Tests.Workflows.Talk;

internal enum Handling { Now, AfterStep, AfterTick, Reject, Ignore, End, Fail, StartOver, ChangeReply }

internal sealed record AddItem(int Count, Handling Handling = Handling.Now);

internal enum BasketPhase { New, Open, Closed }

internal sealed class BasketView
{
    public BasketPhase Phase { get; set; }

    public ImmutableList<int> Items { get; set; } = [];
}

/// <summary>Handles each update as that asks. Its state and its reply are mutable.</summary>
[StateMachine, Awaits<Tick>, DikeUpdate<AddItem, List<int>>]
[StateIndex("ByPhase", "_view.Phase")]
internal sealed partial class Basket
{
    public const int Limit = 100;

    [DikeWorkflowState]
    private BasketView _view = new();

    [Command]
    public void Drop(CommandContext context) => context.Forget(dropWork: true);

    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd)]
    private static async WorkflowTask<int> Fill(WorkflowContext<Basket> flow)
    {
        flow.State.Phase = BasketPhase.Open;
        try
        {
            while (await flow.Update<AddItem, List<int>>(TimeSpan.FromDays(1), Validate) is { } update && await Handle(update, flow))
            {
                flow.Progress = string.Join(' ', flow.State.Items);
            }

            return flow.State.Items.Sum();
        }
        finally
        {
            flow.State.Phase = BasketPhase.Closed;
        }

        Reply Validate(AddItem item) => flow.State.Items.Sum() + (item.Count * item.Count / item.Count) > Limit ? Reply.Reject("full") : Reply.Done;
    }

    private static async WorkflowTask<bool> Handle(DikeWorkflowUpdate<AddItem, List<int>> update, WorkflowContext<Basket> flow)
    {
        flow.State.Items = flow.State.Items.Add(update.Request.Count);
        switch (update.Request.Handling)
        {
            case Handling.AfterStep:
                await flow.Ask<Barn>("barn").Store(1);
                break;
            case Handling.AfterTick:
                await flow.Signal<Tick>();
                break;
            case Handling.Reject:
                update.Reject("noted", $"{update.Request.Count} was noted.");
                break;
            case Handling.Ignore:
                return true;
            case Handling.End:
                return false;
            case Handling.Fail:
                await flow.Signal<Tick>();
                await flow.Ask<Gate>("gate").Pass();
                break;
            case Handling.StartOver:
                await flow.Signal<Tick>();
                await flow.StartOver();
                break;
            case Handling.ChangeReply:
                List<int> reply = [1];
                update.Reply(reply);
                reply.Add(2);
                break;
        }

        update.Reply([.. flow.State.Items]);
        return true;
    }
}

/// <summary>Has a state of two plain fields, which its catch sets before it fails.</summary>
[StateMachine]
[StateIndex("ByStage", nameof(_stage))]
internal sealed partial class Permit
{
    [DikeWorkflowState]
    private string _stage = "new";

    [DikeWorkflowState]
    private int _tries;

    [Query]
    public string Describe() => $"{_stage} {_tries}";

    [Workflow]
    private static async WorkflowTask Apply(WorkflowContext<Permit> flow)
    {
        try
        {
            await flow.Ask<Gate>("gate").Pass();
        }
        catch (WorkflowStepException)
        {
            flow.State = ("denied", flow.State.Tries + 1);
            throw;
        }

        await flow.Delay(TimeSpan.FromDays(1));
        flow.State = flow.State with { Stage = "granted" };
    }
}
