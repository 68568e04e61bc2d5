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
    private static async WorkflowTask Book(string berth, bool waitsBefore, bool waitsAfter, WorkflowContext<Cabin> flow)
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
                await flow.Delay(TimeSpan.FromMilliseconds(100));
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
}
