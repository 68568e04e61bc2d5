using Dike.Testing;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public enum Grab
{
    InPlace,
    ThroughAnEarlierRead,
    BesideAnotherHelper,
    BeforeAnOptionalStep,
    BesideAFailedStep,
    CaughtAtAStep,
    CaughtAtTheAssignment,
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
            else if (grab == Grab.BeforeAnOptionalStep)
            {
                flow.State = new() { Number = "7" };
                await TryToMailAfter(flow.Delay(TimeSpan.Zero), flow);
                await flow.Delay(TimeSpan.FromHours(1));
            }
            else if (grab == Grab.BesideAFailedStep)
            {
                WorkflowTask deposit = flow.Ask<Purse>("closed").Deposit(1);
                await flow.Delay(TimeSpan.FromSeconds(1));
                flow.State = new() { Number = "7" };
                await TryToMailAfter(WorkflowTask.WhenAll(deposit, flow.Delay(TimeSpan.Zero)), flow);
            }
            else
            {
                await TakeAndIgnore(waits: grab == Grab.CaughtAtAStep, flow);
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

    private static async WorkflowTask TakeAndIgnore(bool waits, WorkflowContext<Cloakroom> flow)
    {
        try
        {
            flow.State = new() { Number = "7" };
            if (waits)
            {
                await flow.Delay(TimeSpan.Zero);
            }
        }
        catch (DikeWorkflowRefusedException)
        {
            flow.Progress = "no locker";
        }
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
public sealed class RefusedStateTests : IAsyncDisposable
{
    private DikeTestCluster _cluster = null!;
    private int? _level;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(Grab.InPlace, 0)]
    [InlineData(Grab.ThroughAnEarlierRead, 100)]
    [InlineData(Grab.BesideAnotherHelper, 0)]
    [InlineData(Grab.BeforeAnOptionalStep, 0)]
    [InlineData(Grab.BesideAFailedStep, 0)]
    [InlineData(Grab.CaughtAtAStep, 100)]
    [InlineData(Grab.CaughtAtTheAssignment, 100)]
    public async Task Refusal_FailsTheInstance_WhichPaysBack_OrSaysThatItHasNot(Grab grab, int paid)
    {
        await RentAsync(grab);

        await AssertEndAsync(WorkflowPhase.Failed, paid, isOpen: paid > 0);
    }

    [Theory]
    [InlineData(8, WorkflowPhase.Completed)]
    [InlineData(9, WorkflowPhase.Failed)]
    public async Task RefusalThatLevel8HasSwallowed_StillReplays_AndDoesNotCompleteAtLevel9(int level, WorkflowPhase end)
    {
        _level = 8;
        await RentAsync(Grab.BeforeAnOptionalStep);
        _level = level;
        await _cluster.Nodes[0].RestartAsync();

        await _cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));

        await AssertEndAsync(end, paid: 100, isOpen: end == WorkflowPhase.Failed);
        Assert.Equal("no mail", (await _cluster.Client.Cloakroom("bob").StatusAsync()).Progress);
    }

    private async Task RentAsync(Grab grab)
    {
        _cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = 1 }
            .AddStateMachine<Cloakroom>(ring => ring.Partitions = 1).AddStateMachine<Cashbox>(ring => ring.Partitions = 1)
            .AddStateMachine<Purse>(ring => ring.Partitions = 1).AddUniqueValues(ring => ring.Partitions = 1)
            .Configure(node => node.Cluster.MaxFeatureLevel = _level));
        foreach (string key in (string[])["ann", "bob"])
        {
            await _cluster.Client.Cloakroom(key).StartRentAsync(grab);
            await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        }
    }

    private async Task AssertEndAsync(WorkflowPhase phase, int paid, bool isOpen)
    {
        WorkflowStatus status = await _cluster.Client.Cloakroom("bob").StatusAsync();
        Assert.Equal((phase, paid), (status.Phase, await _cluster.Client.Cashbox("bob").CentsAsync()));
        Assert.Contains("unique-taken", status.Error, StringComparison.Ordinal);
        Assert.Equal(isOpen, status.Error!.Contains("compensation is open", StringComparison.Ordinal));
        Assert.Empty((await _cluster.Client.Cloakroom("bob").StateAsync()).Number);
        Assert.Equal("7", (await _cluster.Client.Cloakroom("ann").StateAsync()).Number);
    }
}
