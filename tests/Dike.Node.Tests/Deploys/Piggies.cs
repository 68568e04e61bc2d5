using Dike.Workflows;

namespace Dike.Node.Tests.Deploys;

internal sealed record Penny(int Cents);

[StateMachine("Piggy"), Awaits<Penny>(Starts = true)]
internal sealed partial class Piggy
{
    [Command]
    public void Open(string other, CommandContext context) => context.Send<Piggy>(other).StartSave("by message");

    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd, KeepEarlySignalsFor = "20s")]
    private static async WorkflowTask<string> Save(string owner, WorkflowContext flow)
    {
        Penny penny = await flow.Signal<Penny>();
        await flow.Delay(TimeSpan.FromSeconds(20));
        return FormattableString.Invariant($"{owner} {penny.Cents}");
    }
}

/// <summary>Has a new parameter.</summary>
[StateMachine("Piggy"), Awaits<Penny>(Starts = true)]
internal sealed partial class BonusPiggy
{
    [Command]
    public void Open(string other, CommandContext context) => context.Send<BonusPiggy>(other).StartSave("by message");

    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd, KeepEarlySignalsFor = "20s", Continues = "*")]
    private static async WorkflowTask<string> Save(string owner, WorkflowContext flow, int bonus = 100)
    {
        Penny penny = await flow.Signal<Penny>();
        await flow.Delay(TimeSpan.FromSeconds(20));
        return FormattableString.Invariant($"{owner} {penny.Cents + bonus}");
    }
}

/// <summary>Has dropped the signal.</summary>
[StateMachine("Piggy", Removed = ["_signal_Penny", "method:WorkflowSignalOrStartPenny"])]
internal sealed partial class DeafPiggy
{
    [Command]
    public void Open(string other, CommandContext context) => context.Send<DeafPiggy>(other).StartSave("by message");

    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd)]
    private static async WorkflowTask<string> Save(string owner, WorkflowContext flow)
    {
        await flow.Delay(TimeSpan.Zero);
        return owner;
    }
}

internal sealed record Tuppence(int Cents);

/// <summary>Has renamed the signal's type.</summary>
[StateMachine("Piggy"), Awaits<Tuppence>(Starts = true)]
internal sealed partial class RenamedPiggy
{
    [Command]
    public void Open(string other, CommandContext context) => context.Send<RenamedPiggy>(other).StartSave("by message");

    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd, KeepEarlySignalsFor = "20s")]
    private static async WorkflowTask<string> Save(string owner, WorkflowContext flow) => owner + (await flow.Signal<Tuppence>()).Cents;
}
