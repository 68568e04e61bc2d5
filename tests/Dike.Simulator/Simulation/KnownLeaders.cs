using Dike.Testing.Checkers;

namespace Dike.Testing.Simulation;

/// <summary>
/// Who leads each group, as far as it was seen, and how often that changed. The leader of the highest epoch counts, not the last one that was seen: a candidate may collect its last
/// promise late, and lead for a moment although a higher ballot has a leader already. Owned by the <see cref="RunObserver"/>.
/// </summary>
internal sealed class KnownLeaders
{
    private readonly SortedDictionary<int, (int Node, Epoch Epoch)> _leaders = [];

    /// <summary>How often another node came to lead a group.</summary>
    public int Changes { get; private set; }

    /// <summary>The node that led a group last, or -1.</summary>
    public int Of(int group) => _leaders.TryGetValue(group, out (int Node, Epoch Epoch) leader) ? leader.Node : -1;

    /// <summary>A node was seen to lead a group in an epoch.</summary>
    public void Led(int group, int node, Epoch epoch)
    {
        Paxos.Invariant.Require(node >= 0, $"group {group}, node {node}");
        bool isFirst = !_leaders.TryGetValue(group, out (int Node, Epoch Epoch) before);
        if (isFirst || epoch.CompareTo(before.Epoch) > 0)
        {
            Changes += !isFirst && before.Node != node ? 1 : 0;
            _leaders[group] = (node, epoch);
        }
    }
}
