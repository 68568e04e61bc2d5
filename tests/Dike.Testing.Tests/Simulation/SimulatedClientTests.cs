using Dike.Client;
using Dike.Testing.Checkers;
using Dike.Testing.Simulation;
using Dike.Wire;

namespace Dike.Testing.Tests.Simulation;

/// <summary>What a simulated client writes down about its calls, on a cluster of one node in which nothing is wrong.</summary>
public sealed class SimulatedClientTests
{
    private const long SecondUs = 1_000_000;
    private readonly SimulatedWorld _world = new(new FaultPlan(5, 1, 1, 1, 1, 0, 16, 20_000, []), null);

    public SimulatedClientTests()
    {
        _world.DrawKeys();
        _world.Revive(_world.Nodes[0]);
        bool isCreated = false;
        _world.Time.In(SecondUs, () => _world.Clients[0].Begin(
            new CreateRingRequest(PlanRings.Partitioned, "simulated", 1, 1) { Timeout = TimeSpan.FromSeconds(5) },
            (reply, _) => isCreated = reply is RingCreated));
        Assert.True(_world.Time.Run(10 * SecondUs, () => isCreated));
    }

    /// <summary>
    /// The second call of a key goes out while the end of the first is not written down yet. Each must be written down under the id that it was sent under itself: mixed up, the
    /// log does not explain an answer that is right.
    /// </summary>
    [Fact]
    public void Call_NextOfTheKeyGoesOutBeforeTheEndIsWrittenDown_EachKeepsItsOwnId()
    {
        List<Operation> ended = [];
        string key = _world.Keys[0];
        for (int user = 0; user < 3; user++)
        {
            _world.Clients[0].Call(user, key, nameof(SimulatedMachine.Add), OperationKind.Command, 10 + user, 0, ended.Add);
        }

        Assert.True(_world.Time.Run(_world.Now + (5 * SecondUs), () => ended.Count == 3), $"{ended.Count} calls ended");

        Assert.All(ended, operation => Assert.Equal(OperationEnd.Done, operation.End));
        Assert.Equal(3, ended.Select(operation => operation.CommandId).Distinct().Count());
        foreach (Operation operation in ended)
        {
            Assert.Equal(operation.Argument, _world.Observer.Log.Single(entry => entry.CommandId == operation.CommandId).Argument);
        }
    }
}
