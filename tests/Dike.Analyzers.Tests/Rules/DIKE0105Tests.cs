using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0105Tests
{
    [Fact]
    public Task Block_IsReportedIfTheEngineCannotFindIt() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        [StateMachine] partial class M
        {
            const bool Off = false;

            [Workflow] static async WorkflowTask Run(WorkflowContext<M> flow)
            {
                await flow.Within(default, async () => { try { await flow.Start().Pay(); } finally { await flow.Start().Pay(); } });
                await flow.Within(default, async () => { await flow.Start().Pay(); await flow.Start().Pay(); });
            }

            static async WorkflowTask Lambdas(WorkflowContext<M> flow)
            {
                await flow.Within(default, async () => { await flow.Start().Pay(); await flow.Start().Pay(); });
                await flow.Within(default, async () =>
                {
                    try { await flow.Start().Pay(); } catch (WorkflowStepException) { await flow.Start().Pay(); } // DIKE0105 async lambdas
                });
            }

            static async WorkflowTask Folded(WorkflowContext<M> flow)
            {
                try { _ = Off && await flow.Start().Pay(); } finally { await flow.Start().Pay(); } // DIKE0105 a constant
            }

            [Effect] static Task<bool> Pay() => Task.FromResult(true);
        }
        """));
}
