using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0107Tests
{
    [Fact]
    public Task Catch_IsReportedIfTheWorkflowContinuesAfterARefusal() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        [StateMachine] partial class M
        {
            [DikeWorkflowState] private string _seat = "";

            [Workflow] static async WorkflowTask Run(WorkflowContext<M> flow)
            {
                try { await flow.Start().Pay(); } catch (Exception e) when (e is not WorkflowCancelledException) { } // DIKE0107
                try { await flow.Start().Pay(); } catch (Exception e) { if (e is WorkflowCancelledException) throw; } // DIKE0107
                try { await flow.Start().Pay(); } catch (WorkflowCancelledException) { throw; } catch (Exception) { } // DIKE0107
                try { flow.State = "a"; } catch { } // DIKE0107
                try { await flow.Start().Pay(); } catch { } // DIKE0106
                try { await flow.Start().Pay(); } catch (WorkflowStepException) { }
                try { await flow.Start().Pay(); } catch (DikeWorkflowRefusedException) { flow.State = "b"; }
                try { await flow.Start().Pay(); } catch (Exception e) when (e is WorkflowStepException or WorkflowCancelledException) { }
                try { await Chores.Wait(flow); } catch (Exception) { flow.Progress = "failed"; throw; }
            }

            [Effect] static Task Pay() => Task.Delay(1);
        }

        static class Chores
        {
            public static async WorkflowTask Wait(WorkflowContext<M> flow)
            {
                flow.IsCancellable = false;
                try { await flow.Delay(default); } catch { } // DIKE0107
            }
        }
        """));
}
