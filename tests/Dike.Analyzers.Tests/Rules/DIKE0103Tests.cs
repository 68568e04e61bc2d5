using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0103Tests
{
    [Fact]
    public Task WaitBeforeACall_IsReportedOnlyInCompensation() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        record Go;
        [StateMachine, Awaits<Go>] partial class M
        {
            [Workflow] static async WorkflowTask Run(WorkflowContext<M> flow)
            {
                try { await Slowly(flow); } catch (WorkflowStepException) { await flow.Delay(default); }
                try { } finally { await flow.Start().Undo(); await flow.Delay(default); }
                try { } finally { await flow.Ask<M>("other").Signal(new Go()); }
                try { } finally { await Slowly(flow); }
                try { } catch (WorkflowCancelledException) { await Slowly(flow); }
                try { } catch (WorkflowStepException) { flow.IsCancellable = false; await Slowly(flow); }
                try { } catch (WorkflowStepException) { await Slowly(flow); } // DIKE0103 IsCancellable = false
                try { } catch (WorkflowStepException) { await flow.Signal<Go>(); await flow.Start().Undo(); } // DIKE0103 IsCancellable = false
                try { await flow.StartOver(); } finally { await flow.Start().Undo(); } // DIKE0103 after the try statement
            }

            static async WorkflowTask Slowly(WorkflowContext<M> flow) { await flow.Delay(default); await flow.Start().Undo(); }
            [Effect] static Task Undo() => Task.Delay(1);
        }
        """));
}
