using Dike.Workflows;

namespace Dike.Benchmarks.Workflows;

/// <summary>Runs effects one after another, as a workflow.</summary>
[StateMachine]
internal sealed partial class FlowChain
{
    [Workflow]
    private static async WorkflowTask<int> Run(int steps, WorkflowContext<FlowChain> flow)
    {
        int done = 0;
        while (done < steps)
        {
            done = await flow.Start().Step(done);
        }

        return done;
    }

    [Effect]
    private static Task<int> Step(int done) => Task.FromResult(done + 1);
}

/// <summary>The same steps by hand, with the least state that they need.</summary>
[StateMachine]
internal sealed partial class HandChain
{
    private int _steps;
    private int _done;

    [Command]
    public void Run(int steps, CommandContext context)
    {
        _steps = steps;
        context.Start(this).Step(0);
    }

    [Query]
    public int Done() => _done;

    [Effect(Result = nameof(Stepped))]
    internal static Task<int> Step(int done) => Task.FromResult(done + 1);

    [Command(Internal = true)]
    internal void Stepped(EffectResult<int> result, CommandContext context)
    {
        _done = result.Value;
        if (_done < _steps)
        {
            context.Start(this).Step(_done);
        }
    }
}

/// <summary>A workflow that only sleeps.</summary>
[StateMachine]
internal sealed partial class Sleeper
{
    [Workflow]
    private static async WorkflowTask Sleep(DateTimeOffset until, WorkflowContext<Sleeper> flow) => await flow.DelayUntil(until);
}
