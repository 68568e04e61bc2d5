using System.Globalization;

namespace Dike.Cli.Status;

/// <summary>How a cluster is, for people and as JSON.</summary>
/// <param name="Findings">What is not well, a sentence each.</param>
/// <param name="Nodes">What each node has said; none if no node has answered.</param>
internal sealed record StatusDocument(IReadOnlyList<string> Findings, IReadOnlyList<NodeStatus> Nodes)
{
    public bool IsHealthy => Findings.Count == 0;

    public static StatusDocument Of(IReadOnlyList<NodeStatus> nodes)
    {
        IEnumerable<string> ofNodes = nodes.Where(node => (node.Error ?? node.Shortage) is not null)
            .Select(node => node.Error is null ? $"Node '{node.Name}' takes no commands: {node.Shortage}" : $"Node '{node.Name}' did not answer: {node.Error}");
        IEnumerable<string> ofReplicas =
            from node in nodes
            from replica in node.Groups
            where replica.Problem is not null
            select $"{Name(replica)} on node '{node.Name}': {replica.Problem}";
        IEnumerable<string> ofGroups = nodes.SelectMany(node => node.Groups).GroupBy(replica => replica.Group).OrderBy(group => group.Key)
            .Where(group => group.All(replica => replica.Role != GroupRole.Leader))
            .Select(group => $"{Name(group.First())} has no leader among the nodes that answered.");
        return new StatusDocument([.. ofNodes, .. ofReplicas, .. ofGroups], nodes);
    }

    private static string Name(GroupStatus replica) => string.Create(CultureInfo.InvariantCulture, $"Group {replica.Group} (ring '{replica.Ring}', partition {replica.Partition})");
}
