using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0134Tests
{
    [Fact]
    public Task WriteOutsideTheWorkflow_IsReported() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        public sealed class View { public int Count { get; set; } public List<int> Items { get; } = []; }
        [StateMachine] public sealed partial class M
        {
            [DikeWorkflowState] private View _view = new();
            private int _other;

            [Command] public void Replace() => _view = new(); // DIKE0134 _view
            [Command] public void Count() => this._view.Count++; // DIKE0134 _view
            [Command] public void Add() => _view.Items.Add(1); // DIKE0134 _view
            [Command] public void Copy() => _other = _view.Count;
            [Query] public int Read() => _view.Items.Count;

            [Workflow] static async WorkflowTask Run(WorkflowContext<M> flow)
            {
                flow.State.Items.Add(1);
                await flow.Delay(TimeSpan.Zero);
                flow.State = new View { Count = flow.State.Count + 1 };
            }
        }
        """));
}
