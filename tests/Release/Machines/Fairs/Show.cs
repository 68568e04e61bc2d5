using System.Globalization;
using Dike.Workflows;

namespace Dike.Release;

public sealed record Booking(int Seats);

/// <summary>Has a patch, a state, updates and an effect with heartbeats. Stored instances are pinned to it, so it must not be edited.</summary>
[StateMachine, DikeUpdate<Booking, int>, Awaits<Cue>]
public sealed partial class Show
{
    [DikeWorkflowState]
    private int _seats;

    [Workflow]
    private static async WorkflowTask<string> Stage(WorkflowContext<Show> flow)
    {
        string id = flow.NewGuid().ToString();
        flow.Progress = id;
        if (flow.Patched("booking"))
        {
            await Book(flow);
        }

        string built = await flow.Start().Build();
        await flow.Signal<Cue>();
        await Book(flow);
        return $"{id} {built}";
    }

    private static async WorkflowTask Book(WorkflowContext<Show> flow)
    {
        var update = await flow.Update<Booking, int>();
        flow.State += update.Request.Seats;
        update.Reply(flow.State);
    }

    /// <summary>The heartbeat names the release that ran the first attempt, so that a lost count of attempts shows in the result.</summary>
    [Effect(MaxAttempts = 100, HeartbeatTimeout = "1h", RetryDelay = "10ms")]
    private static async Task<string> Build(EffectContext effect)
    {
        if (effect.Attempt == 1)
        {
            effect.Heartbeat(7, typeof(IDikeClient).Assembly.GetName().Version!.ToString(2));
            throw new InvalidOperationException("a plank is missing");
        }

        await Offices.CallAsync("held stage", effect);
        return string.Create(CultureInfo.InvariantCulture, $"from plank {effect.LastHeartbeat.Position} of release {effect.LastHeartbeat.Cursor}");
    }
}
