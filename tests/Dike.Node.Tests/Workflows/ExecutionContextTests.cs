using Dike.Workflows;

namespace Dike.Node.Tests.Workflows;

public sealed class ExecutionContextTests
{
    private readonly AsyncLocal<string> _value = new();
    private readonly List<string?> _seen = [];
    private readonly TaskRunner _runner = new(maxNesting: 64);

    [Fact]
    public void ChangeInAHelper_StaysInThatHelperAcrossItsAwaits()
    {
        var step = new WorkflowTask();
        Run("first command", () => _ = CallAsync(step));
        Run("second command", () => step.End(null));

        Assert.Equal(["first command", "first command", "helper", "helper", "second command", "second command"], _seen);
    }

    private void Run(string command, Action action)
    {
        _value.Value = command;
        _runner.Run(action, static start => start());
        _seen.Add(_value.Value);
    }

    private async WorkflowTask CallAsync(WorkflowTask step)
    {
        WorkflowTask helper = ChangeAsync(step);
        _seen.Add(_value.Value);
        await helper;
        _seen.Add(_value.Value);
    }

    private async WorkflowTask ChangeAsync(WorkflowTask step)
    {
        _value.Value = "helper";
        await ReadAsync(step);
        _seen.Add(_value.Value);
    }

    private async WorkflowTask ReadAsync(WorkflowTask step)
    {
        await step;
        _seen.Add(_value.Value);
    }
}
