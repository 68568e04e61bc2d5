using System.Globalization;

namespace Dike.Testing.Checkers;

/// <summary>
/// A healthy leader is never disturbed: nobody takes the place of one that, by the true state of things, was well connected with a quorum of its members for a while and was left alone.
/// Fed with what is sound and with who leads, in the order of time; knows nothing of how either is found out. What was never seen to be sound is in doubt.
/// </summary>
/// <param name="nodes">How many nodes there are.</param>
/// <param name="calm">For how long all must have been well, in virtual microseconds, before a new leader is a disturbance.</param>
internal sealed class LeadershipChecker(int nodes, long calm)
{
    private const long Never = long.MaxValue;

    private readonly long[] _nodeSoundSince = [.. Enumerable.Repeat(Never, nodes)];
    private readonly long[,] _linkSoundSince = NoLinks(nodes);
    private readonly bool[] _isClockWrong = new bool[nodes];
    private readonly SortedDictionary<int, long> _leftAloneSince = [];
    private readonly SortedDictionary<int, Leadership> _leaders = [];

    /// <summary>The groups that have a leader, each with its node.</summary>
    public IEnumerable<(int Group, int Node)> Leaders => _leaders.Select(pair => (pair.Key, pair.Value.Node));

    /// <summary>A node was looked at: whether one process of it runs since the last look, on time and with a sound disk and clock.</summary>
    public void NodeSeen(int node, long at, bool isSound) => _nodeSoundSince[node] = isSound ? Math.Min(_nodeSoundSince[node], at) : Never;

    /// <summary>One direction between two nodes was looked at: whether everything passes, in time.</summary>
    public void LinkSeen(int from, int to, long at, bool isSound) => _linkSoundSince[from, to] = isSound ? Math.Min(_linkSoundSince[from, to], at) : Never;

    /// <summary>A node's clock was looked at. One that is down has none that could mislead anybody.</summary>
    public void ClockSeen(int node, bool isRight) => _isClockWrong[node] = !isRight;

    /// <summary>Somebody asked a group for another leader or for other members, or its leader cannot serve: until <paramref name="until"/> it is not left alone.</summary>
    public void Asked(int group, long until) => _leftAloneSince[group] = Math.Max(_leftAloneSince.GetValueOrDefault(group), until);

    /// <summary>A replica comes to lead.</summary>
    /// <param name="replica">The replica.</param>
    /// <param name="epoch">In which epoch.</param>
    /// <param name="at">When.</param>
    /// <param name="members">The nodes of the members of its configuration; -1 for one whose node has another directory by now.</param>
    /// <returns>Whom it should have left alone, or null.</returns>
    public string? Led(ObservedReplica replica, Epoch epoch, long at, IReadOnlyCollection<int> members)
    {
        Leadership? before = _leaders.GetValueOrDefault(replica.Group);
        if (before is not null && epoch.CompareTo(before.Epoch) <= 0)
        {
            return null; // A candidate got its last promise late: it leads nobody.
        }

        _leaders[replica.Group] = new Leadership(replica.Node, epoch, at);
        if (before is null || epoch.Configuration != before.Epoch.Configuration)
        {
            Asked(replica.Group, at);
            return null;
        }

        int[] near = [.. members.Where(node => node >= 0 && IsNear(before.Node, node, at - calm))];
        bool wasWell = before.Since <= at - calm && _leftAloneSince.GetValueOrDefault(replica.Group) <= at - calm && near.Length > members.Count / 2 && near.Contains(before.Node);
        return wasWell && before.Node != replica.Node && _isClockWrong.Count(isWrong => isWrong) * 2 < near.Length
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{replica} takes over in {epoch} from node {before.Node}, which has led in {before.Epoch} for {(at - before.Since) / 1_000} ms and was well connected with a quorum (nodes {string.Join(", ", near)}) for the last {calm / 1_000} ms.")
            : null;
    }

    private static long[,] NoLinks(int nodes)
    {
        var links = new long[nodes, nodes];
        for (int link = 0; link < links.Length; link++)
        {
            links[link / nodes, link % nodes] = Never;
        }

        return links;
    }

    private bool IsNear(int leader, int node, long since) =>
        _nodeSoundSince[node] <= since && (node == leader || (_linkSoundSince[leader, node] <= since && _linkSoundSince[node, leader] <= since));

    /// <summary>Who leads a group, in which epoch, since when.</summary>
    private sealed record Leadership(int Node, Epoch Epoch, long Since);
}
