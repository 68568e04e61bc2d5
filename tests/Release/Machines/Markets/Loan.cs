using Dike.Workflows;

namespace Dike.Release;

/// <summary>Owes a refund, and can be deleted meanwhile. Stored instances are pinned to it, so it must not be edited.</summary>
[StateMachine, Awaits<Coin>(Starts = true), Awaits<Cue>]
public sealed partial class Loan
{
    [Command]
    public void Forget(CommandContext context) => context.Forget();

    [Command]
    public void Erase(CommandContext context) => context.Erase();

    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd)]
    private static async WorkflowTask Lend(int cents, string ring, WorkflowContext<Loan> flow)
    {
        await flow.Signal<Coin>();
        await flow.Ask<Purse>(flow.Key, ring).Withdraw(cents);
        try
        {
            await flow.Signal<Cue>();
        }
        finally
        {
            await flow.Ask<Purse>(flow.Key).Deposit(cents);
        }
    }
}
