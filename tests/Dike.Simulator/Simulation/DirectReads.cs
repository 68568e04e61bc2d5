using Dike.Testing.Checkers;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>
/// Reads that ask one node of the reader's own choice, once: a deposed leader, a follower that lags, a node that stood still. The clients' core would ask whom it believes to lead, and so
/// seldom finds the node that answers although it must not. Only answers with a value are written down; all others say nothing. Owned by <see cref="SimulatedWorkload"/>.
/// </summary>
internal sealed class DirectReads(SimulatedWorld world, DeterministicRandom random)
{
    private const int TimeoutMs = 3_000;

    private static readonly TapedCall Tape = SimulatedCalls.Tape(nameof(SimulatedMachine.Read), 0);

    /// <summary>Reads a key at a node.</summary>
    /// <param name="node">The node.</param>
    /// <param name="user">Whose call it is; he has no other under way.</param>
    /// <param name="key">The key.</param>
    /// <param name="kind">What is asked for.</param>
    /// <param name="end">Takes what was read.</param>
    public void Ask(SimulatedNode node, int user, string key, OperationKind kind, Action<Operation> end)
    {
        if (!node.IsAlive)
        {
            return;
        }

        long staleness = kind == OperationKind.BoundedQuery ? 20 + random.Next(500) : 0;
        long calledAt = world.Now;
        Consistency consistency = kind == OperationKind.LinearizableQuery ? Consistency.Linearizable : Consistency.Stale;
        var call = new Call(
            0, world.GroupOf(key), Tape.MachineName, Tape.Method.Tag, IsQuery: true, consistency, CommandId.None, 0, 1, TimeoutMs, key,
            Tape.Arguments)
        {
            MaxStalenessMs = (int)staleness,
        };
        bool isAnswered = false;
        world.Direct.Send(node, call, result =>
        {
            if (result.Status == CallStatus.Done && !isAnswered)
            {
                isAnswered = true;
                end(new Operation(
                    ++world.Workload.LastOperation, user, kind, key, Tape.Method.Name, 0, null, calledAt, world.Now, OperationEnd.Done,
                    Tape.Decode(result.Value), result.Slot, staleness * 1_000));
            }
        });
    }
}
