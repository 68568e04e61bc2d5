using Dike.Workflows;

namespace Dike.Testing.Workloads;

/// <summary>The first build, and the rollback. Its retired copy ends the instances that have taken the patch.</summary>
[StateMachine]
internal sealed partial class Ferry
{
    [Workflow]
    private static async WorkflowTask<int> Cross(int milliseconds, WorkflowContext<Ferry> flow)
    {
        int tolls = 0;
        await flow.Delay(TimeSpan.FromMilliseconds(milliseconds));
        for (int stop = 0; stop < Harbour.Stops; stop++)
        {
            await flow.Delay(TimeSpan.FromMilliseconds(milliseconds));
        }

        return tolls;
    }

    [Workflow(Retired = true)]
    private static async WorkflowTask<int> CrossWithTolls(int milliseconds, WorkflowContext<Ferry> flow)
    {
        int tolls = 0;
        await flow.Delay(TimeSpan.FromMilliseconds(milliseconds));
        for (int stop = 0; stop < Harbour.Stops; stop++)
        {
            if (flow.Patched("toll"))
            {
                tolls += await flow.Start().Pay();
            }

            await flow.Delay(TimeSpan.FromMilliseconds(milliseconds));
        }

        return tolls;
    }

    [Effect]
    private static Task<int> Pay() => Task.FromResult(1);
}

/// <summary>It adds a step to each stop under a patch, and keeps no copy.</summary>
[StateMachine(nameof(Ferry), ClientName = nameof(PatchedFerry))]
internal sealed partial class PatchedFerry
{
    [Workflow]
    private static async WorkflowTask<int> Cross(int milliseconds, WorkflowContext<PatchedFerry> flow)
    {
        int tolls = 0;
        await flow.Delay(TimeSpan.FromMilliseconds(milliseconds));
        for (int stop = 0; stop < Harbour.Stops; stop++)
        {
            if (flow.Patched("toll"))
            {
                tolls += await flow.Start().Pay();
            }

            await flow.Delay(TimeSpan.FromMilliseconds(milliseconds));
        }

        return tolls;
    }

    [Effect]
    private static Task<int> Pay() => Task.FromResult(1);
}
