using Dike.Workflows;

namespace Dike.Testing.Tests.Workflows;

internal sealed class Sack
{
    public List<int> Items { get; } = [];
}

internal sealed record Tick;

[StateMachine]
internal sealed partial class Barn
{
    private int _stored;

    [Command]
    public int Store(int count) => _stored += count;
}

[StateMachine]
internal sealed partial class Helper
{
    [Workflow]
    private static async WorkflowTask Help(WorkflowContext<Helper> flow) => await flow.Delay(TimeSpan.Zero);
}

/// <summary>Does all by which a suspended run could differ from a replay, and shows what it has seen in its arguments and its progress.</summary>
[StateMachine, Awaits<Sack>]
internal sealed partial class Hoarder
{
    [Workflow]
    private static async WorkflowTask<Sack> Hoard(Sack own, int steps, WorkflowContext<Hoarder> flow)
    {
        WorkflowTask<Sack?> first = flow.Signal<Sack>(TimeSpan.FromDays(1));
        for (int step = 0; step < steps; step++)
        {
            try
            {
                await Act(own, flow);
            }
            catch (WorkflowStepException failure)
            {
                own.Items.Add(failure.Error.Sum(letter => letter));
            }

            flow.Progress = $"{own.Items.Sum()} {flow.Time.Ticks} {flow.NewGuid()}";
        }

        own.Items.AddRange((await first)?.Items ?? []);
        return steps % 2 == 0 ? own : await flow.StartOver(own, steps - 1);
    }

    private static async WorkflowTask Act(Sack own, WorkflowContext<Hoarder> flow)
    {
        switch (flow.Random.Next(6))
        {
            case 0:
                Sack filled = await flow.Start().Fill(own.Items.Count % 2);
                filled.Items.Add(own.Items.Count);
                own.Items.Add(filled.Items.Sum());
                break;
            case 1:
                await flow.Start().Label(Enumerable.Range(0, 2).Select(_ => flow.NewGuid()));
                break;
            case 2:
                own.Items.Add(await flow.Ask<Barn>("barn").Store(1));
                break;
            case 3:
                await flow.Ask<Helper>("same").Help();
                break;
            case 4:
                Sack? sent = await flow.Signal<Sack>(TimeSpan.FromSeconds(1));
                sent?.Items.Add(1);
                own.Items.Add(sent?.Items.Sum() ?? 0);
                break;
            default:
                WorkflowTask ended = flow.Delay(TimeSpan.Zero);
                await ended;
                await flow.Delay(TimeSpan.Zero);
                ended.GetAwaiter().OnCompleted(() => { });
                break;
        }
    }

    [Effect]
    private static Task<Sack> Fill(int count) => Task.FromResult(new Sack { Items = { count } });

    [Effect]
    private static Task Label(IEnumerable<Guid> labels) => labels.Any() ? Task.CompletedTask : Task.FromCanceled(new(canceled: true));
}

/// <summary>Takes one step for each signal. Its list makes a rollback run the earlier commands again.</summary>
[StateMachine, Awaits<Tick>]
internal sealed partial class Tally
{
    private readonly List<string> _notes = [];

    [Command]
    public void Note(string text)
    {
        _notes.Add(text);
        ArgumentException.ThrowIfNullOrEmpty(text);
    }

    [Command]
    public void Erase(CommandContext context) => context.Erase(dropWork: true);

    [Workflow]
    private static async WorkflowTask<int> Count(int steps, int localBytes, WorkflowContext<Tally> flow)
    {
        byte[] local = new byte[localBytes];
        for (int step = 0; step < steps; step++)
        {
            await flow.Signal<Tick>();
            local[0]++;
        }

        return local[0];
    }
}

internal sealed record Baton(int Number);

/// <summary>Each instance takes three signals, and rests after each.</summary>
[StateMachine, Awaits<Baton>(Starts = true)]
internal sealed partial class Relay
{
    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd)]
    private static async WorkflowTask Run(int first, WorkflowContext<Relay> flow)
    {
        for (int leg = 0; leg < 3; leg++)
        {
            Baton baton = await flow.Signal<Baton>();
            flow.Progress = FormattableString.Invariant($"{first} has {baton.Number}");
            await flow.Delay(TimeSpan.FromSeconds(1));
        }
    }
}
