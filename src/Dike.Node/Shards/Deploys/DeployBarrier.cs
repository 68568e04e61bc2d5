using Dike.Node.Groups;

namespace Dike.Node.Shards;

/// <summary>The barrier of a node. It locks, because groups also take turns on the apply shards.</summary>
internal sealed class DeployBarrier : IDeployBarrier
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<int, DeployStatus> _blockers = [];
    private readonly HashSet<string> _machines = [];
    private volatile bool _isClosed;
    private volatile bool _isAwaited;

    public bool IsRescue { get; init; }

    public bool IsClosed => _isClosed;

    public bool IsAwaited => _isAwaited;

    public bool Concerns(string machine)
    {
        lock (_gate)
        {
            return _machines.Contains(machine);
        }
    }

    public DeployStatus? Await()
    {
        lock (_gate)
        {
            _isAwaited = _isClosed;
            return _blockers.Values.FirstOrDefault();
        }
    }

    public void Set(int group, string machine, DeployStatus? reason)
    {
        lock (_gate)
        {
            if (reason is null)
            {
                _blockers.Remove(group);
            }
            else
            {
                _blockers[group] = reason;
                _machines.Add(machine);
            }

            _isClosed = _blockers.Count > 0;
            _isAwaited &= _isClosed;
        }
    }
}
