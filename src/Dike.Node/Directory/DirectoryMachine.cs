using Dike.Wire;

namespace Dike.Node.Directory;

/// <summary>
/// The cluster's directory: which rings exist and which node runs which group. Group 0, written with this SDK and replicated like any
/// other machine. Every node runs what the directory gives it: nothing depends on the process that took the request.
/// Its version is the cluster's feature level. At each level, results and exported state must equal those of every build that supports that level.
/// </summary>
[StateMachine("dike.directory", Scope = StateScope.Partition, Version = FeatureLevels.Newest)]
internal sealed partial class DirectoryMachine
{
    /// <summary>The wire name of the machine.</summary>
    public const string WireName = "dike.directory";

    private readonly List<DirectoryRing> _rings = [];
    private long _version;
    private int _lastGroup;
    private ClusterLayout? _layout;

    /// <summary>Grows by one with every change.</summary>
    public long Version => _version;

    public IReadOnlyList<DirectoryRing> Rings => _rings;

    public int LastGroup => _lastGroup;

    /// <summary>Null at feature level 1, where the bootstrap membership is the cluster.</summary>
    public ClusterLayout? Layout => _layout;

    /// <summary>Creates a ring, or does nothing if it exists with the same numbers.</summary>
    /// <param name="name">The ring's name.</param>
    /// <param name="machine">The wire name of its machine.</param>
    /// <param name="partitions">How many partitions, fixed for good.</param>
    /// <param name="replicas">How many replicas each has.</param>
    /// <param name="nodes">The members of the cluster, in ordinal order.</param>
    /// <param name="incarnations">The incarnation of each of them; 0 if nobody has its place.</param>
    /// <returns>Nothing, or a rejection that names both sides of a contradiction.</returns>
    [Command]
    public Reply CreateRing(string name, string machine, int partitions, int replicas, List<string> nodes, List<ulong> incarnations)
    {
        DirectoryRing? known = _rings.Find(ring => ring.Name == name);
        if (_layout?.FindRing(name) is { IsDeleting: true })
        {
            return Reply.Reject("ring-deleting", $"Ring '{name}' is being deleted. Create it when that is done.");
        }

        if (known is not null)
        {
            return RingRule.Contradiction(known, machine, partitions, replicas) is { } contradiction
                ? Reply.Reject("ring-exists", contradiction)
                : Reply.Done;
        }

        if (_layout is not null)
        {
            nodes = [.. _layout.ActiveNodes().Select(node => node.Name)];
            incarnations = [.. _layout.ActiveNodes().Select(node => node.Incarnation)];
        }

        if (RingRule.Invalid(name, partitions, replicas, nodes.Count) is { } reason)
        {
            return Reply.Reject("bad-ring", reason);
        }

        if (incarnations.Count != nodes.Count)
        {
            return Reply.Reject("bad-ring", "A ring needs one incarnation per node.");
        }

        if (RingRule.Missing(nodes, incarnations) is { } missing)
        {
            return Reply.Reject("nodes-missing", missing);
        }

        List<DirectoryGroup> groups = Placement.Place(_rings, nodes, incarnations, partitions, replicas, _lastGroup + 1, _layout);
        _rings.Add(new DirectoryRing(name, machine, replicas, groups));
        _layout = _layout is null ? null : _layout with
        {
            Rings = _layout.Rings.Add(LayoutRing.Of(_rings[^1])),
            Groups = _layout.Groups.AddRange(groups.Select(group => GroupPlacement.Of(group, configuration: 1))),
        };
        _lastGroup += partitions;
        _version++;
        return Reply.Done;
    }

    /// <summary>Compares and swaps the layout. Planning stays outside the log, so that a new build may plan differently.</summary>
    /// <param name="version">The version that the change was made from.</param>
    /// <param name="change">The new layout, with only the placements that differ. Rings that it lacks are deleted.</param>
    /// <returns>Nothing, or a rejection if the directory has changed since.</returns>
    [Command]
    public Reply Update(long version, ClusterLayout change)
    {
        if (version != _version)
        {
            return Reply.Reject("stale");
        }

        IEnumerable<GroupPlacement> known = _layout switch
        {
            null => _rings.SelectMany(ring => ring.Groups).Select(group => GroupPlacement.Of(group, configuration: 0)),
            _ when _layout.ClusterId == change.ClusterId => _layout.Groups,
            _ => _layout.Groups.Select(group => group with { Configuration = 0, Next = [], Invited = [] }),
        };
        _layout = change with
        {
            Groups =
            [
                .. change.Groups.UnionBy(known, group => group.Group)
                    .Where(group => group.Group == 0 || change.RingOf(group.Group) is not null)
                    .OrderBy(group => group.Group),
            ],
        };
        _rings.RemoveAll(ring => change.FindRing(ring.Name) is null);
        for (int index = 0; index < _rings.Count; index++)
        {
            _rings[index] = _rings[index] with { Replicas = change.FindRing(_rings[index].Name)!.Replicas };
        }

        _version++;
        return Reply.Done;
    }
}
