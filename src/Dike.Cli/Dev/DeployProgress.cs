namespace Dike.Cli.Dev;

/// <summary>Tells a slow step of a deploy from one that is stuck. Times count from the beginning of the step.</summary>
/// <param name="patience">How long the step may last without progress.</param>
internal sealed class DeployProgress(TimeSpan patience)
{
    /// <summary>The share of a core above which a process does more than send heartbeats and answer for its status.</summary>
    private const double BusyShare = 0.15;

    private readonly HashSet<(string Node, GroupStatus? Replica)> _seen = [];
    private readonly Dictionary<int, long> _goals = [];
    private readonly Dictionary<string, TimeSpan> _processorTimes = [];
    private IReadOnlyList<NodeStatus> _statuses = [];
    private TimeSpan _advancedAt;

    /// <summary>The node whose work is the latest progress, or null if that showed in a status.</summary>
    public string? BusyNode { get; private set; }

    /// <summary>Takes one look at the cluster.</summary>
    /// <returns>Whether the step has stood still for too long.</returns>
    public bool IsStuck(TimeSpan now, IReadOnlyList<NodeStatus> statuses, IReadOnlyList<NodeProcess> processes)
    {
        _statuses = statuses;
        bool hasAdvanced = NoteStates();
        if (!hasAdvanced && now - _advancedAt <= patience)
        {
            return false;
        }

        // A node that loads or migrates many keys has no status that changes, but it keeps a core busy.
        BusyNode = hasAdvanced ? null : processes.FirstOrDefault(IsAtWork)?.Name;
        if (!hasAdvanced && BusyNode is null)
        {
            return true;
        }

        _advancedAt = now;
        foreach (NodeProcess process in processes)
        {
            _processorTimes[process.Name] = process.ProcessorTime;
        }

        return false;
    }

    /// <summary>Whether a node or replica is in a state that it has not had before. Slots count only up to those decided at first.</summary>
    private bool NoteStates()
    {
        foreach (IGrouping<int, GroupStatus> group in _statuses.SelectMany(node => node.Groups).GroupBy(replica => replica.Group))
        {
            _goals.TryAdd(group.Key, group.Max(replica => replica.Decided));
        }

        int before = _seen.Count;
        foreach (NodeStatus node in _statuses.Where(node => node.Error is null))
        {
            _seen.Add((node.Name, null));
            foreach (GroupStatus replica in node.Groups)
            {
                long goal = _goals[replica.Group];
                _seen.Add((node.Name, replica with
                {
                    Decided = Math.Min(replica.Decided, goal),
                    Applied = Math.Min(replica.Applied, goal),
                    Snapshot = 0,
                    Problem = replica.Problem is null ? null : "",
                }));
            }
        }

        return _seen.Count > before;
    }

    /// <summary>A node that has started and switched may be busy with the application's load, which is no progress of the deploy.</summary>
    private bool IsAtWork(NodeProcess process)
    {
        NodeStatus? status = _statuses.FirstOrDefault(node => node.Name == process.Name && node.Error is null);
        bool hasWork = status is null || !process.HasStarted || status.Groups.Any(replica => replica.Deploy == DeployState.Switching);
        return hasWork && process.ProcessorTime - _processorTimes.GetValueOrDefault(process.Name) > patience * BusyShare;
    }
}

/// <summary>The process of a running node.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="ProcessorTime">What the process has used since it began.</param>
/// <param name="HasStarted">Whether its whole host has started.</param>
internal sealed record NodeProcess(string Name, TimeSpan ProcessorTime, bool HasStarted);
