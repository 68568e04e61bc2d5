namespace Dike.Node.Groups;

/// <summary>
/// The replicas of a node that no member serves, and that this build cannot take over yet. While there is one, no other group moves to this
/// build without a handover, so that the previous build can still serve them all. Safe from any thread.
/// </summary>
internal sealed class DeployBarrier
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<int, DeployStatus> _blockers = [];
    private readonly HashSet<string> _machines = [];
    private volatile bool _isClosed;
    private volatile bool _isAwaited;

    /// <summary>Whether this build seems to have been started again for commands that a later build could not take over.</summary>
    public bool IsRescue { get; init; }

    public bool IsClosed => _isClosed;

    /// <summary>Whether a group has had to wait since the barrier closed.</summary>
    public bool IsAwaited => _isAwaited;

    /// <summary>Whether a replica of a machine has closed the barrier in this run, which shows that this build changes the machine.</summary>
    public bool Concerns(string machine)
    {
        lock (_gate)
        {
            return _machines.Contains(machine);
        }
    }

    /// <summary>What a group that is ready must wait for, or null.</summary>
    public DeployStatus? Await()
    {
        lock (_gate)
        {
            _isAwaited = _isClosed;
            return _blockers.Values.FirstOrDefault();
        }
    }

    /// <param name="group">The replica's group.</param>
    /// <param name="machine">Its machine.</param>
    /// <param name="reason">The status of the groups that wait for it; null if none has to.</param>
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
