using System.Collections.Immutable;

namespace Dike;

/// <summary>Which partition of which ring lives where, at one version of the directory.</summary>
/// <param name="Version">Grows with every change. 0: from a node that has not caught up with the directory since it started; rings may be missing.</param>
/// <param name="Nodes">The nodes, in the order of their names.</param>
/// <param name="Rings">The rings, in the order of their names.</param>
public sealed record RoutingTable(long Version, ImmutableArray<NodeRoute> Nodes, ImmutableArray<RingRoute> Rings)
{
    /// <summary>The table before anything is known.</summary>
    public static RoutingTable Empty { get; } = new(0, [], []);
}

/// <summary>A node of the cluster.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Address">Where it listens, as <c>host:port</c>; empty while unknown.</param>
public sealed record NodeRoute(string Name, string Address);

/// <summary>A ring: all partitions of one set of keys.</summary>
/// <param name="Name">The ring's name.</param>
/// <param name="Machine">The wire name of its machine.</param>
/// <param name="Partitions">The partitions, from 0.</param>
public sealed record RingRoute(string Name, string Machine, ImmutableArray<PartitionRoute> Partitions)
{
    /// <summary>The layouts from which it was split, oldest first.</summary>
    internal ImmutableArray<RingLayout> Earlier { get; init; } = [];

    /// <summary>The first group of its first layout. It names the ring until that is deleted, whatever splits follow.</summary>
    internal int Origin => Earlier.IsEmpty ? Partitions[0].Group : Earlier[0].FirstGroup;

    /// <summary>Which partition holds a key.</summary>
    /// <param name="key">The key: 1 to 512 bytes of UTF-8, no lone surrogates.</param>
    /// <returns>The partition, from 0.</returns>
    /// <exception cref="ArgumentException"><paramref name="key"/> is not a legal key.</exception>
    public int PartitionOf(string key) => KeyRing.PartitionOf(key, Partitions.Length);

    /// <summary>Whether both send every key to the same group. The groups of a ring have consecutive numbers.</summary>
    internal bool HasLayoutOf(RingRoute? other) =>
        other?.Machine == Machine && other.Partitions.Length == Partitions.Length && other.Partitions[0].Group == Partitions[0].Group;

    /// <summary>Whether this is the same ring after one or more splits.</summary>
    internal bool WasSplitFrom(RingRoute earlier) =>
        earlier.Machine == Machine && Earlier.Contains(new RingLayout(earlier.Partitions[0].Group, earlier.Partitions.Length));

    /// <summary>The partitions that hold the keys of a group of this layout or of an earlier one. None for any other group.</summary>
    internal IEnumerable<int> PartitionsOf(int group)
    {
        foreach (RingLayout layout in Earlier.Add(new RingLayout(Partitions[0].Group, Partitions.Length)))
        {
            if (group >= layout.FirstGroup && group - layout.FirstGroup < layout.Partitions)
            {
                int children = Partitions.Length / layout.Partitions;
                return Enumerable.Range((group - layout.FirstGroup) * children, children);
            }
        }

        return [];
    }
}

/// <summary>A partition of a ring.</summary>
/// <param name="Group">The group that replicates it.</param>
/// <param name="Members">The names of its members' nodes, the one preferred as leader first.</param>
/// <param name="Leader">The name of the leader's node as far as known, or null.</param>
public sealed record PartitionRoute(int Group, ImmutableArray<string> Members, string? Leader);
