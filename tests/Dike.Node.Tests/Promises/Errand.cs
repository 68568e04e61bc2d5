using Dike.Workflows;

namespace Dike.Node.Tests.Promises;

public sealed record Nudge(int Number);

/// <summary>What one round of a workflow saw before its first step, and what its steps gave it.</summary>
/// <param name="Key">The instance.</param>
/// <param name="Draw">As the last replay drew it.</param>
/// <param name="FirstRunDrew">The first GUID of the draw, as the first run passed it to an effect.</param>
/// <param name="Effect">That effect's id.</param>
/// <param name="Times">The times of the workflow and of the keys that it called, in the order of cause and effect.</param>
public sealed record Round(string Key, Draw Draw, Guid FirstRunDrew, Guid Effect, DateTimeOffset[] Times);

/// <summary>A workflow of several rounds, each with an effect, a request and a delay. The last round reads signals and starts children.</summary>
[StateMachine, Awaits<Nudge>]
public sealed partial class Errand
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    [Workflow]
    private static async WorkflowTask<(Round[] Rounds, int[] Nudges)> Run(
        int rounds, int children, int nudges, Round[] done, WorkflowContext<Errand> flow)
    {
        Round[] all = [.. done, await RunRound(flow)];
        if (rounds > 1)
        {
            return await flow.StartOver(rounds - 1, children, nudges, all);
        }

        for (int child = 0; child < children; child++)
        {
            DateTimeOffset asked = flow.Time;
            Round last = (await flow.Ask<Errand>($"{flow.Key}/{child}").Run(1, 0, 0, [])).Rounds[0];
            all = [.. all, last with { Times = [asked, .. last.Times, flow.Time] }];
        }

        int[] read = new int[nudges];
        for (int index = 0; index < nudges; index++)
        {
            // The timeout races with the signal.
            read[index] = (await flow.Signal<Nudge>(Pause) ?? await flow.Signal<Nudge>()).Number;
        }

        flow.Progress = $"{flow.Key} has ended";
        return (all, read);
    }

    private static async WorkflowTask<Round> RunRound(WorkflowContext<Errand> flow)
    {
        var draw = new Draw(flow.NewGuid(), flow.NewGuid(), flow.Random.NextDouble());
        DateTimeOffset start = flow.Time;
        (Guid echoed, Guid effect) = await flow.Start().Echo(draw.First);
        DateTimeOffset asked = flow.Time;
        Sight sight = await flow.Ask<Witness>(flow.Key).Look();
        DateTimeOffset answered = flow.Time;
        await flow.Delay(Pause);
        return new Round(flow.Key, draw, echoed, effect, [start, asked, sight.Time, answered, answered + Pause, flow.Time]);
    }

    [Effect]
    private static Task<(Guid Value, Guid Id)> Echo(Guid value, EffectContext effect)
    {
        Outside.Note(effect);
        return Task.FromResult((value, effect.Id));
    }
}
