using Dike.Client;
using Dike.Testing.Simulation;
using Dike.Wire;

namespace Dike.Testing.Measures;

/// <summary>
/// Calls at a fixed pace, each begun whatever became of those before it, from all clients and on all keys in turn. What came of a call is told and not kept: the load weighs
/// the same after ten hours. One query follows every few commands.
/// </summary>
internal sealed class SteadyLoad(SimulatedWorld world, long everyUs)
{
    private const int CallsPerQuery = 4;

    private static readonly TapedCall AddCall = SimulatedCalls.Tape(nameof(SimulatedMachine.Add), 1);
    private static readonly TapedCall ReadCall = SimulatedCalls.Tape(nameof(SimulatedMachine.Read), 0);

    private long _calls;

    /// <summary>Commands that were acknowledged.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>Told of every acknowledged command: when it was called.</summary>
    public Action<long>? OnAcknowledged { get; set; }

    /// <summary>Begins the load; it goes on as long as the world is run.</summary>
    public void Begin() => world.Time.In(everyUs, Next);

    private void Next()
    {
        world.Time.In(everyUs, Next);
        bool isQuery = ++_calls % CallsPerQuery == 0;
        TapedCall tape = isQuery ? ReadCall : AddCall;
        string key = world.Keys[(int)(_calls % world.Keys.Length)];
        long calledAt = world.Now;
        var request = new KeyedRequest(PlanRings.Partitioned, tape.MachineName, tape.Method, Consistency.Linearizable, key, tape.Arguments, null)
        {
            Timeout = TimeSpan.FromSeconds(3),
            MaxStaleness = TimeSpan.Zero,
        };
        world.Clients[(int)(_calls % world.Clients.Count)].Begin(request, (reply, error) =>
        {
            if (!isQuery && error is null && reply is CallResult)
            {
                Acknowledged++;
                OnAcknowledged?.Invoke(calledAt);
            }
        });
    }
}
