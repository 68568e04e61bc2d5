using System.Collections.Immutable;
using Dike.Testing.Checkers;

namespace Dike.Testing.Simulation;

/// <summary>
/// How long a group stands still after one disturbance, as its callers see it: from the crash or partition to the acknowledgement of a command that was called after it. Only in plans
/// with that one fault and no other: what several do together says nothing about any of them. Where the fault leaves the leader its quorum, nothing stands still.
/// </summary>
internal sealed class RecoveryWatch
{
    private readonly SimulatedWorld _world;
    private readonly PlannedFault? _fault;
    private readonly SortedDictionary<int, long> _since = [];
    private readonly List<long> _timesMs = [];

    public RecoveryWatch(SimulatedWorld world)
    {
        _world = world;
        _fault = world.Plan.Faults is [{ Kind: FaultKind.Crash or FaultKind.PartialPartition } only] ? only : null;
        if (_fault is not null)
        {
            world.Workload.Ended += OnEnded;
            world.Observer.NodeLost += OnLost;
        }
    }

    public ImmutableArray<long> TimesMs => [.. _timesMs];

    /// <summary>The faults of the plan begin now.</summary>
    public void FaultsBegin()
    {
        if (_fault is { Kind: FaultKind.PartialPartition })
        {
            _world.Time.In(_fault.AtMs * 1_000, () => Disturbed(static _ => true));
        }
    }

    /// <summary>A planned crash waits for its point: what counts is when the process ended.</summary>
    private void OnLost(SimulatedNode node)
    {
        if (_fault is { Kind: FaultKind.Crash })
        {
            Disturbed(group => _world.Observer.LastLeaderOf(group) == node.Index);
        }
    }

    private void Disturbed(Func<int, bool> isHit)
    {
        foreach (int group in _world.Rings.Groups)
        {
            if (isHit(group))
            {
                _since.TryAdd(group, _world.Now);
            }
        }
    }

    private void OnEnded(Operation operation)
    {
        int group = _world.GroupOf(operation.Key);
        if (operation.Kind == OperationKind.Command && operation.End == OperationEnd.Done && _since.TryGetValue(group, out long since) && operation.CalledAt >= since)
        {
            _since.Remove(group);
            _timesMs.Add((operation.ReturnedAt - since) / 1_000);
        }
    }
}
