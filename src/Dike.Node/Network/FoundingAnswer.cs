using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>What a node says to one that asks who is there: who it is, which seeds it was given, and its membership if it has one.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Incarnation">Its data directory.</param>
/// <param name="ClusterName">The name it was configured with.</param>
/// <param name="Seeds">The seeds it was configured with, in ordinal order.</param>
/// <param name="Membership">Its cluster, or null: it is empty.</param>
/// <param name="Roster">Which incarnations count there; null without a membership, or in the moment after it was written.</param>
/// <param name="Need">Why the cluster needs what the asking node has on its disk, as far as this node knows; null if it can do without.</param>
internal sealed record FoundingAnswer(string Node, ulong Incarnation, string ClusterName, ImmutableArray<string> Seeds, ClusterMembership? Membership, RosterState? Roster = null, string? Need = null)
{
    public void Write(WireWriter writer)
    {
        writer.String(Node);
        writer.UInt64(Incarnation);
        writer.String(ClusterName);
        writer.Byte((byte)Seeds.Length);
        foreach (string seed in Seeds)
        {
            writer.String(seed);
        }

        writer.Bool(Membership is not null);
        Membership?.Write(writer);
        writer.Bool(Membership is not null && Roster is not null);
        if (Membership is not null)
        {
            Roster?.Write(writer);
        }

        writer.Bool(Need is not null);
        if (Need is not null)
        {
            writer.String(Need);
        }
    }

    /// <exception cref="InvalidFrameException">The body is not such an answer.</exception>
    public static FoundingAnswer Read(ReadOnlySpan<byte> body)
    {
        var reader = new WireReader(body);
        string node = reader.String(FrameLimits.MaxNameBytes);
        ulong incarnation = reader.UInt64();
        string clusterName = reader.String(FrameLimits.MaxNameBytes);
        int count = reader.Byte();
        if (count > ClusterLayout.MaxNodes)
        {
            throw new InvalidFrameException($"a founding answer lists {count} seeds, at most {ClusterLayout.MaxNodes} are possible");
        }

        ImmutableArray<string>.Builder seeds = ImmutableArray.CreateBuilder<string>(count);
        for (int index = 0; index < count; index++)
        {
            seeds.Add(reader.String(FrameLimits.MaxAddressBytes));
        }

        ClusterMembership? membership = reader.Bool() ? ClusterMembership.Read(ref reader) : null;
        bool hasRoster = reader.Bool();
        if (hasRoster && membership is null)
        {
            throw new InvalidFrameException($"the founding answer of '{node}' has a roster without a membership");
        }

        RosterState? roster = hasRoster ? RosterState.Read(ref reader, membership!) : null;
        string? need = reader.Bool() ? reader.String(FrameLimits.MaxMessageBytes) : null;
        reader.End();
        return new FoundingAnswer(node, incarnation, clusterName, seeds.MoveToImmutable(), membership, roster, need);
    }
}
