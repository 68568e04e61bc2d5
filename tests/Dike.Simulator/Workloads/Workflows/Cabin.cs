using Dike.Workflows;

namespace Dike.Testing.Workloads;

/// <summary>The money that one <see cref="Cabin"/> has taken.</summary>
[StateMachine]
internal sealed partial class Purser
{
    private int _cents;

    [Command]
    public void Add(int cents) => _cents += cents;

    [Query]
    public int Cents() => _cents;
}

/// <summary>A workflow that pays and then takes a unique berth. If that is taken, its group refuses the outcome of a step.</summary>
[StateMachine, DikeUnique("Berth", nameof(_berth))]
internal sealed partial class Cabin
{
    public const int Price = 100;

    [DikeWorkflowState]
    private string _berth = "";

    [Workflow]
    private static async WorkflowTask Book(string berth, bool waitsBefore, bool waitsAfter, bool isOptional, WorkflowContext<Cabin> flow)
    {
        await flow.Ask<Purser>(flow.Key).Add(Price);
        bool isBooked = false;
        try
        {
            if (waitsBefore)
            {
                await flow.Delay(TimeSpan.FromMilliseconds(100));
            }

            flow.State = berth;
            if (waitsAfter)
            {
                await PauseAsync(isOptional, flow);
            }

            isBooked = true;
        }
        finally
        {
            if (!isBooked)
            {
                await flow.Ask<Purser>(flow.Key).Add(-Price);
            }
        }
    }

    /// <summary>The <c>catch</c> of an optional step must not take the refusal of the berth.</summary>
    private static async WorkflowTask PauseAsync(bool isOptional, WorkflowContext<Cabin> flow)
    {
        try
        {
            await flow.Delay(TimeSpan.FromMilliseconds(100));
        }
        catch (WorkflowStepException) when (isOptional)
        {
            flow.Progress = "no pause";
        }
    }
}
