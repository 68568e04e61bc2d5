using System.Numerics;
using Dike.Node.Directory;

namespace Dike.Node.Planning;

/// <summary>One group while it is being planned. Sets of nodes are bit masks over the planner's active nodes.</summary>
internal sealed class GroupDraft(GroupPlacement placement, RingDraft ring, uint observed)
{
    public GroupPlacement Placement => placement;

    public RingDraft Ring => ring;

    /// <summary>The nodes that have a replica now.</summary>
    public uint Observed => observed;

    public uint Nodes { get; set; }

    /// <summary>The preferred leader, or -1.</summary>
    public int Leader { get; set; } = -1;

    /// <summary>Whether too few nodes are available, so that the group stays as it is.</summary>
    public bool IsStuck { get; set; }

    /// <summary>Spreading only copies that should be replicated would make each further disk a single point of failure.</summary>
    public bool IsFixed => IsStuck || placement.IsPinned || (Count == 1 && (ring.Replicas > 1 || ring.IsGrowing));

    public int Count => BitOperations.PopCount(Nodes);

    public static IEnumerable<int> Each(uint nodes)
    {
        for (; nodes != 0; nodes &= nodes - 1)
        {
            yield return BitOperations.TrailingZeroCount(nodes);
        }
    }

    public static int Bit(uint nodes, int node) => (int)((nodes >> node) & 1);
}

/// <param name="Replicas">The size of its groups.</param>
/// <param name="Receivers">The nodes that can take a new replica.</param>
/// <param name="Load">Its replicas on each node.</param>
/// <param name="IsGrowing">Whether it is to get more replicas.</param>
internal sealed record RingDraft(int Replicas, uint Receivers, int[] Load, bool IsGrowing = false);
