using System.Collections.Immutable;
using Dike.Node.Persistence;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Identity;

/// <summary>
/// What a node knows of the incarnations of all members, place by place: what it keeps in its directory, and what it tells a node that has lost its own. A value;
/// <see cref="Roster"/> says when it changes.
/// </summary>
/// <param name="Configuration">The latest configuration of the directory's group that is known here.</param>
/// <param name="Named">The incarnation that it names at each place.</param>
/// <param name="Current">The incarnation that counts at each place now: the named one, or a newcomer in its stead.</param>
/// <param name="Superseded">Those that never count again.</param>
internal sealed record RosterState(ConfigurationId Configuration, ImmutableArray<ulong> Named, ImmutableArray<ulong> Current, ImmutableSortedSet<ulong> Superseded)
{
    private const byte Format = 2;

    /// <summary>What is known of a cluster that was just founded.</summary>
    public static RosterState Founded(ClusterMembership membership)
    {
        ImmutableArray<ulong> founded = [.. membership.Members.Select(member => member.Incarnation)];
        return new RosterState(ConfigurationId.First, founded, founded, []);
    }

    /// <summary>
    /// What two nodes know together. The later configuration decides who is named; what either has superseded stays so, unless that configuration names it: the log is
    /// right where a link has misled somebody.
    /// </summary>
    public RosterState With(RosterState other)
    {
        Invariant.Require(other.Current.Length == Current.Length, $"{other.Current.Length} places, here {Current.Length}");
        (RosterState later, RosterState earlier) = other.Configuration.CompareTo(Configuration) > 0 ? (other, this) : (this, other);
        ImmutableSortedSet<ulong> superseded = later.Superseded.Union(earlier.Superseded).Except(later.Named);
        ImmutableArray<ulong> current =
        [
            .. later.Current.Select((incarnation, place) =>
                incarnation != later.Named[place] && !superseded.Contains(incarnation) ? incarnation
                : superseded.Contains(earlier.Current[place]) || earlier.Current[place] == earlier.Named[place] ? later.Named[place]
                : earlier.Current[place]),
        ];
        return later with { Current = current, Superseded = superseded };
    }

    /// <summary>What is known once all members but one are given up for good: their places are free, and none of those who had one gets it back.</summary>
    /// <param name="self">The place of the one that is left.</param>
    /// <param name="incarnation">Its incarnation.</param>
    /// <param name="configuration">The configuration of the directory's group in which it is alone.</param>
    public RosterState GiveUpOthers(int self, ulong incarnation, ConfigurationId configuration)
    {
        ImmutableArray<ulong> left = [.. Current.Select((_, place) => place == self ? incarnation : ClusterMembership.Nobody)];
        return new RosterState(configuration, left, left, Superseded.Union(Named).Union(Current).Except(left));
    }

    public void Write(WireWriter writer)
    {
        writer.Byte(Format);
        writer.UInt32(Configuration.Value);
        writer.Byte((byte)Named.Length);
        for (int place = 0; place < Named.Length; place++)
        {
            writer.UInt64(Named[place]);
            writer.UInt64(Current[place]);
        }

        writer.UInt32((uint)Superseded.Count);
        foreach (ulong incarnation in Superseded)
        {
            writer.UInt64(incarnation);
        }
    }

    /// <exception cref="InvalidFrameException">The bytes are no roster of a known format for this cluster.</exception>
    public static RosterState Read(ref WireReader reader, ClusterMembership membership)
    {
        Documents.RequireFormat(reader.Byte(), Format, "roster");
        var configuration = new ConfigurationId(reader.UInt32());
        int count = reader.Byte();
        if (count != membership.Members.Length || configuration.CompareTo(ConfigurationId.First) < 0)
        {
            throw new InvalidFrameException($"the roster has {count} places in configuration {configuration}, {membership} has {membership.Members.Length}");
        }

        ulong[] named = new ulong[count];
        ulong[] current = new ulong[count];
        for (int place = 0; place < count; place++)
        {
            named[place] = reader.UInt64();
            current[place] = reader.UInt64();
        }

        ulong[] superseded = new ulong[reader.Count(sizeof(ulong))];
        for (int index = 0; index < superseded.Length; index++)
        {
            superseded[index] = reader.UInt64();
        }

        return new RosterState(configuration, [.. named], [.. current], [.. superseded]);
    }
}
