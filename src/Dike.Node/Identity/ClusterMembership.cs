using System.Collections.Immutable;
using Dike.Node.Persistence;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Identity;

/// <summary>
/// The cluster a node belongs to: written when the cluster is founded, the same on all members, and anew only when one of them goes on alone after the loss of a
/// majority. It names the founders. From feature level 2 on, the directory says which nodes the cluster has.
/// </summary>
/// <param name="ClusterId">Drawn at random by the founder.</param>
/// <param name="ClusterName">The configured name.</param>
/// <param name="Members">1, 3 or 5, in the ordinal order of their names.</param>
internal sealed record ClusterMembership(Guid ClusterId, string ClusterName, ImmutableArray<FoundingMember> Members)
{
    /// <summary>The incarnation at a place that nobody has had since the others were given up.</summary>
    public const ulong Nobody = 0;

    private const byte Format = 2;

    /// <summary>
    /// The ids that the cluster had before, the first one first. It gets another one when a majority is lost for good and a single member goes on: whoever still has one of these was not there.
    /// </summary>
    public ImmutableArray<Guid> Former { get; init; } = [];

    /// <summary>The id that the cluster was founded with. The logs of its members are marked with it, whatever the cluster is called since.</summary>
    public Guid FoundedAs => Former.IsEmpty ? ClusterId : Former[0];

    /// <summary>The cluster in which this member goes on alone: its places stay, and wait for whoever comes back with an empty directory.</summary>
    public ClusterMembership GiveUpOthers(Guid clusterId, NodeIdentity survivor) => this with
    {
        ClusterId = clusterId,
        Members = [.. Members.Select(member => member with { Incarnation = member.Node == survivor.Name ? survivor.Incarnation : Nobody })],
        Former = Former.Add(ClusterId),
    };

    /// <summary>The place of a node in <see cref="Members"/>, or -1 if it is no member: another name, or another incarnation of a known name.</summary>
    public int IndexOf(string name, ulong incarnation)
    {
        for (int index = 0; index < Members.Length; index++)
        {
            if (Members[index].Node == name && Members[index].Incarnation == incarnation)
            {
                return index;
            }
        }

        return -1;
    }

    /// <summary>The place of a node in <see cref="Members"/> by its name alone, or -1.</summary>
    public int IndexOf(string name)
    {
        for (int index = 0; index < Members.Length; index++)
        {
            if (Members[index].Node == name)
            {
                return index;
            }
        }

        return -1;
    }

    public void Write(WireWriter writer)
    {
        writer.Byte(Format);
        writer.Guid(ClusterId);
        writer.String(ClusterName);
        writer.Byte((byte)Members.Length);
        foreach (FoundingMember member in Members)
        {
            writer.String(member.Node);
            writer.UInt64(member.Incarnation);
            writer.UInt32(member.Replica.Value);
        }

        writer.Byte(checked((byte)Former.Length));
        foreach (Guid former in Former)
        {
            writer.Guid(former);
        }
    }

    /// <exception cref="InvalidFrameException">The bytes are no membership of a known format.</exception>
    public static ClusterMembership Read(ref WireReader reader)
    {
        Documents.RequireFormat(reader.Byte(), Format, "membership");
        Guid clusterId = reader.Guid();
        string clusterName = reader.String(FrameLimits.MaxNameBytes);
        int count = reader.Byte();
        if (count is not (1 or 3 or 5) || clusterId == Guid.Empty)
        {
            throw new InvalidFrameException($"a membership has {count} members of cluster {clusterId}, expected 1, 3 or 5 of a real cluster");
        }

        ImmutableArray<FoundingMember>.Builder members = ImmutableArray.CreateBuilder<FoundingMember>(count);
        for (int index = 0; index < count; index++)
        {
            members.Add(new FoundingMember(reader.String(FrameLimits.MaxNameBytes), reader.UInt64(), new ReplicaId(reader.UInt32())));
        }

        var former = new Guid[reader.Byte()];
        for (int index = 0; index < former.Length; index++)
        {
            former[index] = reader.Guid();
        }

        return new ClusterMembership(clusterId, clusterName, members.MoveToImmutable()) { Former = [.. former] };
    }

    /// <summary>The members by name, for messages.</summary>
    /// <returns>The text.</returns>
    public override string ToString() => $"cluster '{ClusterName}' ({ClusterId}) of {string.Join(", ", Members.Select(member => member.Node))}";
}

/// <summary>A founding member of a cluster.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Incarnation">Its data directory, or <see cref="ClusterMembership.Nobody"/>.</param>
/// <param name="Replica">Its replica id in every group it is a member of.</param>
internal sealed record FoundingMember(string Node, ulong Incarnation, ReplicaId Replica);
