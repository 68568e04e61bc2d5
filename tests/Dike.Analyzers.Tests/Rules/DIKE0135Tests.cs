using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0135Tests
{
    [Fact]
    public Task ValidatorThatWrites_IsReported() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        public sealed record Add(int Count);
        [StateMachine, DikeUpdate<Add, int>] public sealed partial class M
        {
            [DikeWorkflowState] private int _total;

            [Workflow] static async WorkflowTask Run(WorkflowContext<M> flow)
            {
                List<int> seen = [];
                await flow.Update<Add, int>(add => { int sum = 0; sum += seen.Count + flow.State; return Reply.Done; });
                await flow.Update<Add, int>(add => { seen.Add(add.Count); return Reply.Done; }); // DIKE0135 'seen'
                await flow.Update<Add, int>(add => flow.Random.Next() > 1 ? Reply.Done : Reply.Reject("x")); // DIKE0135 'flow'
                (await flow.Update<Add, int>(TimeSpan.Zero, Validate))?.Reject("late", $"{seen.Count} came first");
                await flow.Update<Add, long>(); // DIKE0100 [DikeUpdate<Add, long>]

                Reply Validate(Add add)
                {
                    flow.State += add.Count; // DIKE0135 'flow'
                    return Reply.Done;
                }
            }
        }
        """));
}
