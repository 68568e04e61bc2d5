using Dike.Workflows;

namespace Dike.Release;

/// <summary>The child of a <see cref="Trip"/>. The stored instances are pinned to this code, so it must not be edited.</summary>
[StateMachine, Awaits<Approval>]
public sealed partial class Visa
{
    [Workflow(KeepFor = "1d")]
    private static async WorkflowTask<string> Apply(WorkflowContext<Visa> flow)
    {
        string before = Trip.DrawIn(flow);
        flow.Progress = before;
        try
        {
            Approval approval = await flow.Signal<Approval>();
            return $"visa {before} by {approval.By} {Trip.DrawIn(flow)}";
        }
        finally
        {
            await flow.Start().Close(Trip.DrawIn(flow));
        }
    }

    [Effect]
    private static Task<string> Close(string file, EffectContext effect) => Offices.CallAsync($"closed {file}", effect);
}
