using Dike.Testing;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public enum Grab
{
    InPlace,
    ThroughAnEarlierRead,
    BesideAnotherHelper,
    BeforeAnOptionalStep,
}

public sealed class LockerTag
{
    public string Number { get; set; } = "";
}

/// <summary>Takes 100 for a locker that only one key may have.</summary>
[StateMachine, DikeUnique("Locker", "_tag.Number")]
public sealed partial class Cloakroom
{
    [DikeWorkflowState]
    private LockerTag _tag = new();

    [Workflow]
    private static async WorkflowTask Rent(Grab grab, WorkflowContext<Cloakroom> flow)
    {
        LockerTag tag = flow.State;
        await flow.Ask<Cashbox>(flow.Key).Add(100);
        bool isDone = false;
        try
        {
            if (grab == Grab.InPlace)
            {
                flow.State.Number = "7";
            }
            else if (grab == Grab.ThroughAnEarlierRead)
            {
                tag.Number = "7";
            }
            else if (grab == Grab.BesideAnotherHelper)
            {
                WorkflowTask pause = flow.Delay(TimeSpan.FromSeconds(1));
                await WorkflowTask.WhenAll(TakeAfter(pause, flow), TryToMailAfter(pause, flow));
            }
            else
            {
                flow.State = new() { Number = "7" };
                await TryToMailAfter(flow.Delay(TimeSpan.Zero), flow);
            }

            isDone = true;
        }
        finally
        {
            if (!isDone)
            {
                await flow.Ask<Cashbox>(flow.Key).Add(-100);
            }
        }
    }

    private static async WorkflowTask TakeAfter(WorkflowTask pause, WorkflowContext<Cloakroom> flow)
    {
        await pause;
        flow.State = new() { Number = "7" };
    }

    private static async WorkflowTask TryToMailAfter(WorkflowTask pause, WorkflowContext<Cloakroom> flow)
    {
        try
        {
            await pause;
            await flow.Start().Mail();
        }
        catch (WorkflowStepException)
        {
            flow.Progress = "no mail";
        }
    }

    [Effect]
    private static Task Mail() => Task.CompletedTask;
}

/// <summary>Ann has locker 7, and Bob's workflow asks for it.</summary>
public sealed class RefusedStateTests
{
    [Theory]
    [InlineData(Grab.InPlace, WorkflowPhase.Failed, 0)]
    [InlineData(Grab.ThroughAnEarlierRead, WorkflowPhase.Failed, 100)]
    [InlineData(Grab.BesideAnotherHelper, WorkflowPhase.Failed, 0)]
    [InlineData(Grab.BeforeAnOptionalStep, WorkflowPhase.Completed, 100)]
    public async Task Refusal_ReachesTheMethodThatSetTheState_AndTheStatus(Grab grab, WorkflowPhase phase, int paid)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = 1 }
            .AddStateMachine<Cloakroom>(ring => ring.Partitions = 1).AddStateMachine<Cashbox>(ring => ring.Partitions = 1)
            .AddUniqueValues(ring => ring.Partitions = 1));
        foreach (string key in (string[])["ann", "bob"])
        {
            await cluster.Client.Cloakroom(key).StartRentAsync(grab);
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        }

        WorkflowStatus status = await cluster.Client.Cloakroom("bob").StatusAsync();
        Assert.Equal((phase, paid), (status.Phase, await cluster.Client.Cashbox("bob").CentsAsync()));
        Assert.Contains("unique-taken", status.Error, StringComparison.Ordinal);
        Assert.Equal(grab == Grab.ThroughAnEarlierRead, status.Error!.Contains("compensation is open", StringComparison.Ordinal));
        Assert.Empty((await cluster.Client.Cloakroom("bob").StateAsync()).Number);
        Assert.Equal("7", (await cluster.Client.Cloakroom("ann").StateAsync()).Number);
    }
}
