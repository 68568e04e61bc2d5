using Dike.Testing.Checkers;
using Dike.Testing.Simulation;

namespace Dike.Testing.Tests.Simulation;

/// <summary>That the workload really has callers whom a timer answers, also under another leader than the one that was there when it was set.</summary>
public sealed class ScheduledCommandTests
{
    [SlowFact]
    public void Run_LeadersThatChange_TimersAnswerUnderTheNextLeader()
    {
        List<long> epochs = [];
        SimulatedWorld? world = null;
        PlannedFault[] transfers = [.. Enumerable.Range(0, 40).Select(index => new PlannedFault(FaultKind.LeadershipTransfer, 2_000 + (index * 400), 0))];

        RunResult result = Simulator.RunSpoiled(new FaultPlan(51, 3, 3, 1, 4, 240, 16, 20_000, [.. transfers]), spoiled =>
        {
            world = spoiled;
            spoiled.EpochBegan += _ => epochs.Add(spoiled.Now);
        });

        Assert.Null(result.Failure);
        Operation[] answered = [.. world!.Workload.Operations.Where(operation => operation is { Method: nameof(SimulatedMachine.AddTimed), End: OperationEnd.Done })];
        Assert.Contains(answered, operation => epochs.Exists(at => at > operation.CalledAt && at < operation.ReturnedAt));
    }

    /// <summary>The witness knows of no timers: a machine whose timers run when they must not has to show it in its value.</summary>
    [Fact]
    public void Answer_NotInTurn_ChangesTheValue()
    {
        var machine = new SimulatedMachine();
        CommandContext context = CommandContext.ForTest(index: 7);
        machine.AddTimed(5, context);
        TimeSpan delay = context.Scheduled.Single().Delay;

        machine.Answer(7, CommandContext.ForTest(time: context.Time + delay));
        Assert.Equal(5, machine.Read());
        machine.Answer(7, CommandContext.ForTest(time: context.Time + delay));
        Assert.Equal(36, machine.Read());
    }
}
