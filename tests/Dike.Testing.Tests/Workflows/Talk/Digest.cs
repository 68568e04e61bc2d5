using Dike.Workflows;

namespace Dike.Testing.Tests.Workflows.Talk;

internal sealed record Line(string Text);

/// <summary>Collects lines until a minute has been quiet.</summary>
[StateMachine, Awaits<Line>(Starts = true)]
internal sealed partial class Digest
{
    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd, KeepFor = "1d")]
    private static async WorkflowTask<string> Collect(string title, WorkflowContext<Digest> flow)
    {
        while (await flow.Signal<Line>(TimeSpan.FromMinutes(1)) is { } line)
        {
            title += " " + line.Text;
        }

        return title;
    }
}

/// <summary>Takes two and a half periods of its schedule, and notes the id of each run's effect.</summary>
[StateMachine]
internal sealed partial class Nightly
{
    private readonly List<Guid> _ids = [];

    [Command]
    public void Enable(CommandContext context) => context.Every(this, TimeSpan.FromHours(1)).StartSweep();

    [Command]
    public void Note(Guid id) => _ids.Add(id);

    [Query]
    public Guid[] Ids() => [.. _ids];

    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd)]
    private static async WorkflowTask Sweep(WorkflowContext<Nightly> flow)
    {
        await flow.Ask<Nightly>(flow.Key).Note(await flow.Start().Work());
        await flow.Delay(TimeSpan.FromMinutes(150));
    }

    [Effect]
    private static Task<Guid> Work(EffectContext effect) => Task.FromResult(effect.Id);
}

[StateMachine]
internal sealed partial class Booking
{
    [Workflow(Reuse = DikeWorkflowReuse.AfterCancel)]
    private static async WorkflowTask<int> Book(int hours, WorkflowContext<Booking> flow)
    {
        await flow.Delay(TimeSpan.FromHours(hours));
        return await Chores.StoreTwice(flow) + await Errands.Lift(flow);
    }

    [Effect]
    private static Task<int> Weigh() => Task.FromResult(100);
}

[StateMachine]
internal sealed partial class Editor
{
    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd)]
    private static async WorkflowTask<string> Edit(string title, WorkflowContext<Editor> flow) =>
        await Chores.StoreTwice(flow) + await Chores.Delegate(title, flow);
}

/// <summary>Helpers that any workflow can call.</summary>
internal static class Chores
{
    public static async WorkflowTask<int> StoreTwice<T>(WorkflowContext<T> flow)
        where T : class
    {
        await Store(flow);
        return await Store(flow);
    }

    public static WorkflowTask<string> Delegate<T>(string title, WorkflowContext<T> flow)
        where T : class => flow.Ask<Digest>("child").Collect(title);

    private static WorkflowTask<int> Store<T>(WorkflowContext<T> flow)
        where T : class => flow.Ask<Barn>("barn").Store(1);
}

internal static class Errands
{
    public static WorkflowTask<int> Lift(WorkflowContext<Booking> flow) => flow.Start().Weigh();
}
