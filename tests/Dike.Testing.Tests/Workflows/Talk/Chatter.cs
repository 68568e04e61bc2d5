using Dike.Workflows;
using Microsoft.Extensions.Logging;

namespace Dike.Testing.Tests.Workflows.Talk;

/// <summary>Logs around every step. It fails at the end of its last round.</summary>
[StateMachine, Awaits<Tick>]
internal sealed partial class Chatter
{
    [Workflow]
    private static async WorkflowTask Chat(int ticks, int rounds, WorkflowContext<Chatter> flow)
    {
        using IDisposable? scope = flow.Logger.BeginScope("round {Round}", rounds);
        flow.Logger.LogInformation("begins");
        try
        {
            for (int tick = 0; tick < ticks; tick++)
            {
                await flow.Signal<Tick>();
                flow.Logger.LogInformation("tick {Tick}", tick);
            }
        }
        finally
        {
            flow.Logger.LogInformation("ends");
        }

        if (rounds > 1)
        {
            await flow.StartOver(ticks, rounds - 1);
        }

        _ = Listen(flow);
        await flow.Ask<Gate>("gate").Pass();
        flow.Logger.LogInformation("passed");
    }

    private static async WorkflowTask Listen(WorkflowContext flow)
    {
        await flow.Signal<Tick>();
        flow.Logger.LogInformation("heard");
    }
}

[StateMachine]
internal sealed partial class Gate
{
    private bool _isOpen;

    [Command]
    public void Open() => _isOpen = true;

    [Command]
    public Reply Pass() => _isOpen ? Reply.Done : Reply.Reject("closed");
}
