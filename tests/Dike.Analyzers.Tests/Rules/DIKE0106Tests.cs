using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0106Tests
{
    [Fact]
    public Task Catch_IsReportedIfTheWorkflowContinuesAfterACancel() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        [StateMachine] partial class M
        {
            [Workflow] static async WorkflowTask Run(WorkflowContext<M> flow)
            {
                for (int attempt = 0; attempt < 3; attempt++)
                {
                    try { await flow.Start().Pay(); break; }
                    catch (Exception) { await flow.Delay(default); } // DIKE0106 WorkflowStepException
                }

                try { await Helper(flow, 1); }
                catch (Exception) { return; } // DIKE0054
                try { await flow.Start().Pay(); } catch (Exception e) when (e is not WorkflowCancelledException) { } // DIKE0054
                try { await flow.Start().Pay(); } catch (Exception e) { if (e is WorkflowCancelledException) throw; } // DIKE0054
                try { await flow.Start().Pay(); } catch (WorkflowCancelledException) { throw; } catch (Exception) { } // DIKE0054
            }

            static async WorkflowTask<bool> Helper(WorkflowContext<M> flow, int attempt)
            {
                try { await flow.Start().Pay(); } catch { return false; } // DIKE0106
                try { await flow.Start().Pay(); } catch (Exception) when (attempt < 3) { } // DIKE0106
                try { await flow.Start().Pay(); } catch (Exception e) when (e is not TimeoutException) { } // DIKE0106
                try { await flow.Start().Pay(); } catch (Exception e) when (IsTransient(e)) { } // DIKE0106
                try { await flow.Start().Pay(); } catch (Exception) { if (attempt == 3) throw; } // DIKE0106
                try { await flow.Start().Pay(); } catch (Exception) { flow.Progress = "failed"; throw; }
                try { await flow.Start().Pay(); } catch (WorkflowStepException) { }
                try { await flow.Start().Pay(); } catch (WorkflowCancelledException) { }
                try { await flow.Start().Pay(); } catch (Exception e) when (e is WorkflowStepException or TimeoutException && attempt < 3) { }
                return true;
            }

            static bool IsTransient(Exception error) => error is not ArgumentException;

            [Effect] static Task Pay() => Task.Delay(1);
        }
        """));
}
