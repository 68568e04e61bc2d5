using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0104Tests
{
    [Fact]
    public Task Race_IsReportedIfWorkCanLoseIt() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        record Go;
        [StateMachine, Awaits<Go>] partial class M
        {
            [Workflow] static async WorkflowTask Run(WorkflowContext<M> flow)
            {
                await WorkflowTask.WhenAny(flow.Signal<Go>(), flow.Delay(default));
                await WorkflowTask.WhenAny(flow.Start().Pay(), flow.Delay(default)); // DIKE0104 flow.Within
                await WorkflowTask.WhenAny([Stopped(flow), flow.Signal<Go>()]); // DIKE0104 Cancel()
                var late = Joined(flow);
                if (await WorkflowTask.WhenAny(late, flow.Delay(default)) != late) { return; } // DIKE0104 'late'
                await late;
            }

            static async WorkflowTask Stopped(WorkflowContext<M> flow)
            {
                var pay = flow.Start().Pay();
                await WorkflowTask.WhenAny(pay, flow.Signal<Go>());
                pay.Cancel();
            }

            static async WorkflowTask Joined(WorkflowContext<M> flow)
            {
                var pay = flow.Start().Pay();
                if (await WorkflowTask.WhenAny(pay, flow.Delay(default)) != pay) { flow.Progress = "slow"; }
                await pay;
            }

            [Effect] static Task Pay() => Task.Delay(1);
        }
        """));
}
