using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Directory;

/// <summary>Where one group is and should be. The group's own log is the truth about its members; its leader reports them here.</summary>
internal sealed record GroupPlacement(int Group)
{
    private const uint RecoveryGap = LogHistory.RecoveryGap;

    /// <summary>The last configuration that a leader has reported; 0 if none has.</summary>
    public uint Configuration { get; init; }

    /// <summary>The members of that configuration.</summary>
    public ImmutableArray<PlacedReplica> Members { get; init; } = [];

    /// <summary>The nodes that the planner wants, the preferred leader first.</summary>
    public ImmutableArray<string> Desired { get; init; } = [];

    /// <summary>The nodes of the next configuration while a move is under way, otherwise empty. A cancelled move names the members.</summary>
    public ImmutableArray<string> Next { get; init; } = [];

    /// <summary>
    /// Every node that a move has named in this configuration. A stop-sign may name it until the configuration ends, even after the move was
    /// cancelled. Until then the node must keep its replica and stay in the cluster.
    /// </summary>
    public ImmutableArray<string> Invited { get; init; } = [];

    /// <summary>Whether an operator has placed it. The planner then balances around it.</summary>
    public bool IsPinned { get; init; }

    public static GroupPlacement Of(DirectoryGroup group, uint configuration) => new(group.Number)
    {
        Configuration = configuration,
        Members = [.. group.Members.Zip(group.Incarnations, (node, incarnation) => new PlacedReplica(node, incarnation))],
        Desired = [.. group.Members],
    };

    /// <summary>The members' nodes, the preferred leader first.</summary>
    public ImmutableArray<string> Nodes() => [.. Members.Select(member => member.Node).OrderBy(node => node != Desired[0])];

    public bool HasMember(string node) => Members.Any(member => member.Node == node);

    public bool Needs(string node) => HasMember(node) || Invited.Contains(node);

    public bool IsOn(ImmutableArray<string> nodes) => nodes.Length == Members.Length && nodes.All(HasMember);

    public GroupPlacement MoveTo(ImmutableArray<string> nodes) =>
        this with { Next = nodes, Invited = [.. Invited.Union(nodes.Where(node => !HasMember(node)))] };

    /// <summary>
    /// Gives the group to one replica. It is a move to that replica, which alone among moves invites a member. The other nodes stay invited, and
    /// so keep their replicas, until the survivor has led and ended this configuration.
    /// </summary>
    public GroupPlacement RecoverFrom(PlacedReplica survivor) => this with
    {
        Configuration = checked(Configuration + RecoveryGap),
        Members = [survivor],
        Next = [survivor.Node],
        Invited = [.. Invited.Union(Nodes())],
    };

    public bool IsRecovering() => Members is [var survivor] && Invited.Contains(survivor.Node);

    /// <summary>Whether a forced recovery came after a configuration, so that a log of that one may contradict the group's.</summary>
    public bool WasRecoveredSince(long configuration) => Configuration - configuration > RecoveryGap / 2;

    /// <summary>Takes a leader's report. A later configuration ends the move, whether it did what was asked or not.</summary>
    public GroupPlacement Observe(uint configuration, ImmutableArray<PlacedReplica> members)
    {
        if (configuration <= Configuration)
        {
            return this;
        }

        GroupPlacement seen = this with { Configuration = configuration, Members = members, Next = [], Invited = [] };

        // Without a layout, a recovered group invites its former nodes by itself. That counts as a cancelled move.
        return Configuration == 0 && !seen.IsOn(Nodes()) ? seen.MoveTo(Nodes()).MoveTo(seen.Nodes()) : seen;
    }
}

internal sealed record PlacedReplica(string Node, ulong Incarnation);
