using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed record Coin(int Cents);

/// <summary>Takes one coin, and then spends an hour on its last step. Each instance prints a slip.</summary>
[StateMachine, Awaits<Coin>(Starts = true)]
public sealed partial class Meter
{
    private readonly List<string> _slips = [];

    [Command(Internal = true)]
    internal void Print(string slip) => _slips.Add(slip);

    [Command]
    public void Drop(CommandContext context) => context.Forget(dropWork: true);

    [Command]
    public Reply Scrap(CommandContext context)
    {
        context.Erase(dropWork: true);
        return Cancel(context, WorkflowCancelMode.Terminate);
    }

    [Query]
    public string[] Slips() => [.. _slips];

    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd, KeepFor = "30d")]
    private static async WorkflowTask Park(string car, int rounds, WorkflowContext<Meter> flow)
    {
        if (rounds > 1)
        {
            await flow.Delay(TimeSpan.FromHours(1));
            await flow.StartOver(car + "'", rounds - 1);
        }

        int cents = car == "deaf" ? 0 : (await flow.Signal<Coin>()).Cents;
        await flow.Ask<Meter>(flow.Key).Print(FormattableString.Invariant($"{car} {cents}"));
        await flow.Delay(TimeSpan.FromHours(1));
    }
}

/// <summary>Waits for two coins. Its own commands may leave state or a timer on the key.</summary>
[StateMachine, Awaits<Coin>]
public sealed partial class Jar
{
    private int _labels;

    [Command]
    public void Label() => _labels++;

    [Command]
    public void LabelLater(CommandContext context) => context.After(this, TimeSpan.FromDays(40)).Label();

    [Query]
    public int Labels() => _labels;

    [Workflow]
    private static async WorkflowTask<int> Fill(WorkflowContext flow) => (await flow.Signal<Coin>()).Cents + (await flow.Signal<Coin>()).Cents;
}

/// <summary>Races a new helper against each day, and leaves the losers running.</summary>
[StateMachine, Awaits<Coin>]
public sealed partial class Beggar
{
    [Workflow]
    private static async WorkflowTask<int> Beg(WorkflowContext flow)
    {
        for (int day = 1; day <= 5; day++)
        {
            WorkflowTask coin = Catch(flow);
#pragma warning disable DIKE0104 // The test is about the losers.
            if (await WorkflowTask.WhenAny(coin, flow.Delay(TimeSpan.FromDays(1))) == coin)
#pragma warning restore DIKE0104
            {
                return day;
            }
        }

        return 0;
    }

    private static async WorkflowTask Catch(WorkflowContext flow) => await flow.Signal<Coin>();
}

public sealed record Cargo(string Text);

[StateMachine, Awaits<Cargo>]
public sealed partial class Crate
{
    [Workflow]
    private static async WorkflowTask Hold(WorkflowContext flow) => await flow.Delay(TimeSpan.FromDays(1));
}
