using Dike.Testing.Checkers;
using Dike.Testing.Simulation;

namespace Dike.Testing.Tests.Simulation;

/// <summary>That the workload really has callers who wait for a later command, also while one leader follows another, and keys that are forgotten.</summary>
public sealed class DeferredReplyTests
{
    [Fact]
    public void Run_LeadersThatChange_CallersAreAnsweredByTheNextLeader()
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
        var log = new WitnessLog();
        Assert.Null(log.Replay(world!.Observer.Log, world.GroupOf));
        Execution[] answered =
        [
            .. from operation in world.Workload.Operations
               where operation is { Method: nameof(SimulatedMachine.AddLater), End: OperationEnd.Done or OperationEnd.Rejected }
               select log.Find(operation.CommandId!.Value)!,
        ];
        Assert.Contains(answered, execution => epochs.Exists(at => at > execution.Entry.DecidedAt && at < execution.AnsweredBy!.DecidedAt));
        Assert.Contains(world.Workload.Operations, operation => operation is { Method: nameof(SimulatedMachine.Drop), End: OperationEnd.Done });
    }
}
