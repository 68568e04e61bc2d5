using Dike.Workflows;

namespace Dike.Release;

public sealed record Coin(int Cents);

public sealed record Cue;

/// <summary>The workflow of all tabs, which differ in how they keep signals. Stored instances are pinned to it, so it must not be edited.</summary>
internal static class Tabs
{
    public static async WorkflowTask<int> Sum(WorkflowContext flow)
    {
        Coin first = await flow.Signal<Coin>();
        Coin second = await flow.Signal<Coin>();
        await flow.Signal<Cue>();
        return first.Cents + second.Cents;
    }
}

[StateMachine, Awaits<Coin>(Starts = true), Awaits<Cue>]
public sealed partial class Tab
{
    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd)]
    private static async WorkflowTask<int> Run(WorkflowContext<Tab> flow) => await Tabs.Sum(flow);
}

[StateMachine, Awaits<Coin>, Awaits<Cue>]
public sealed partial class KeptTab
{
    [Workflow(KeepFor = "30d")]
    private static async WorkflowTask<int> Run(WorkflowContext<KeptTab> flow) => await Tabs.Sum(flow);
}

[StateMachine, Awaits<Coin>, Awaits<Cue>]
public sealed partial class HastyTab
{
    [Workflow(KeepEarlySignalsFor = "1s")]
    private static async WorkflowTask<int> Run(WorkflowContext<HastyTab> flow) => await Tabs.Sum(flow);
}

[StateMachine, Awaits<Coin>, Awaits<Cue>]
public sealed partial class HastyKeptTab
{
    [Workflow(KeepFor = "30d", KeepEarlySignalsFor = "1s")]
    private static async WorkflowTask<int> Run(WorkflowContext<HastyKeptTab> flow) => await Tabs.Sum(flow);
}
