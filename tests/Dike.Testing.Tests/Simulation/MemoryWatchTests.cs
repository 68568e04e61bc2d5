using Dike.Testing.Checkers;
using Dike.Testing.Simulation;

namespace Dike.Testing.Tests.Simulation;

/// <summary>That the simulator sees how many bytes a cluster holds in memory, and ends the run when they are too many. Each test but the first plants what no working node would do.</summary>
public sealed class MemoryWatchTests
{
    private const long MiddleUs = 8_000_000;
    private const string Waiting = "bytes of commands that wait";
    private const string Log = "bytes of a decided log behind its snapshot";
    private const string Aside = "bytes of states set aside for a snapshot";

    [Fact]
    public void RunSpoiled_FollowerStandsStillNowAndThen_AllBytesWereTold()
    {
        SimulatedWorld? seen = null;
        RunResult result = Simulator.RunSpoiled(Plan, world =>
        {
            // The leader writes its snapshots last, and sets states aside while it waits for the follower's.
            seen = world;
            Repeat(world, () => world.Nodes[(world.Observer.LeaderOf(1) + 1) % 3].Pause(world.Now + 400_000, FaultKind.Pause));

            // Memory is sampled, so commands must wait for a quorum for longer than the time between two samples.
            world.Time.At(MiddleUs + 1, () => world.Nodes[(world.Observer.LeaderOf(1) + 2) % 3].Pause(MiddleUs + 900_000, FaultKind.Pause));
        });

        Assert.Null(result.Failure);
        Assert.All([Waiting, Log, Aside], name => Assert.NotEqual(0, seen!.Observer.Memory.Greatest(name)));
    }

    /// <summary>So few that no count of commands shows it.</summary>
    [Fact]
    public void RunSpoiled_LargeCommandsWaitForAQuorum_Fails()
    {
        RunResult result = Simulator.RunSpoiled(Plan, world => world.Time.At(MiddleUs, () =>
        {
            int leader = world.Observer.LeaderOf(1);
            foreach (SimulatedNode follower in world.Nodes.Where(node => node.Index != leader))
            {
                follower.Pause(MiddleUs + 3_000_000, FaultKind.Pause);
            }

            Send(world, commands: 16, bytes: 200_000);
        }));

        Assert.Contains($"'{Waiting}' of node ", result.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void RunSpoiled_LargeCommandsStayInTheLog_Fails()
    {
        RunResult result = Simulator.RunSpoiled(Plan, world => Repeat(world, () => Send(world, commands: 8, bytes: 150_000)));

        Assert.Contains($"'{Log}' of node ", result.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void RunSpoiled_NodeDoesNotGiveBackWhatACommandHeld_Fails()
    {
        RunResult result = Simulator.RunSpoiled(Plan, world => world.Time.At(MiddleUs, () => world.Nodes[0].Shard.InFlight.Take(1)));

        Assert.Contains("'bytes that budgets have miscounted' of node 0 is 1 ", result.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void RunSpoiled_ConnectionDoesNotGetBackWhatACommandHeld_Fails()
    {
        RunResult result = Simulator.RunSpoiled(Plan, world => world.Time.At(
            MiddleUs, () => world.Nodes[world.Observer.LeaderOf(1)].Process!.Sessions[0].Budget.Commands.Take(1)));

        Assert.Contains("'bytes that budgets have miscounted' of node ", result.Failure, StringComparison.Ordinal);
    }

    /// <summary>The simulated machine has no states that large, so somebody says that there are.</summary>
    [SlowFact]
    public void RunSpoiled_LargeStatesAreSetAside_Fails()
    {
        RunResult result = Simulator.RunSpoiled(Plan, world => world.Time.At(MiddleUs, () => world.Observer.Memory.Sample(Aside, 0, MiddleUs, 100_000)));

        Assert.Contains($"'{Aside}' of node 0 is 100000 ", result.Failure, StringComparison.Ordinal);
    }

    private static FaultPlan Plan => new(41, 3, 3, 1, 4, 300, 16, 16_000, []);

    /// <summary>Does it every half second, for five.</summary>
    private static void Repeat(SimulatedWorld world, Action action)
    {
        for (int time = 0; time < 10; time++)
        {
            world.Time.At(MiddleUs + (time * 500_000), action);
        }
    }

    private static void Send(SimulatedWorld world, int commands, int bytes)
    {
        for (int command = 1; command <= commands; command++)
        {
            world.Clients[0].Call(
                10_000 + command, world.Keys[0], nameof(SimulatedMachine.AddPadded), OperationKind.Command, world.Now + command, bytes,
                static _ => { });
        }
    }
}
