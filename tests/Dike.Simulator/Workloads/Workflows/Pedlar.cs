using Dike.Workflows;

namespace Dike.Testing.Workloads;

/// <summary>What a <see cref="Pedlar"/> knows of its payment.</summary>
internal enum Takings
{
    Paid,
    MayHavePaid,
    NotPaid,
}

/// <summary>A workflow that pays into a ring which may not exist. It first waits for a helper that waits for itself.</summary>
[StateMachine]
internal sealed partial class Pedlar
{
    [Workflow]
    private static async WorkflowTask<Takings> Pay(string ring, WorkflowContext<Pedlar> flow)
    {
        List<WorkflowTask> helpers = [];
        helpers.Add(WaitForAll(helpers, flow));
        try
        {
            await helpers[0];
        }
        catch (WorkflowStepException error) when (error.Code == "deadlock")
        {
            flow.Progress = error.Code;
        }
        catch (WorkflowCancelledException)
        {
            return Takings.NotPaid;
        }

        try
        {
            await flow.Ask<Purser>(flow.Key, ring).Add(1);
            return Takings.Paid;
        }
        catch (WorkflowCancelledException stop)
        {
            return stop.MayHaveHappened ? Takings.MayHavePaid : Takings.NotPaid;
        }
    }

    private static async WorkflowTask WaitForAll(List<WorkflowTask> helpers, WorkflowContext<Pedlar> flow)
    {
        await flow.Delay(TimeSpan.FromMilliseconds(10));
        await WorkflowTask.WhenAll(helpers);
    }
}
