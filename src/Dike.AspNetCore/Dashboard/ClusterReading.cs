using Dike.Client;
using Dike.Wire;

namespace Dike.AspNetCore.Dashboard;

/// <summary>The answers to one poll. None of its requests needs a quorum.</summary>
internal sealed record ClusterReading(IReadOnlyList<NodeStatus> Nodes, PartitionPlacement[] Placements, ClusterStatus? Layout, Exception? Error)
{
    /// <summary>A stopped node delays every poll until the deadline, and the client's own may be long.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    public static async Task<ClusterReading> TakeAsync(IDikeClient client)
    {
        try
        {
            IDikeAdmin admin = (client.Admin as AdminClient)?.WithTimeout(Deadline) ?? client.Admin;
            Task<IReadOnlyList<NodeStatus>> status = admin.GetStatusAsync();
            ClusterStatus? layout = await LayoutAsync(admin).ConfigureAwait(false);
            IReadOnlyList<NodeStatus> nodes = await status.ConfigureAwait(false);
            PartitionPlacement[] placements = layout is null
                ? [.. PlacementsOf(await admin.GetRoutingTableAsync().ConfigureAwait(false), nodes)]
                : [layout.Directory, .. layout.Partitions];
            return new ClusterReading(nodes, placements, layout, null);
        }
        catch (Exception error) when (error is DikeException or DikeCanceledException)
        {
            return new ClusterReading([], [], null, error);
        }
    }

    /// <summary>The reasons for a halt, a refused deploy or a failed snapshot can quote keys and exceptions.</summary>
    public ClusterReading WithoutData()
    {
        const string Elsewhere = "'dike status' shows the reason and the remedy.";
        IEnumerable<NodeStatus> nodes = Nodes.Select(node => node with
        {
            Findings = node.Findings.IsEmpty ? [] : [Elsewhere],
            Warnings = [.. node.Warnings.Select(text => text.Split(NodeNotices.BeforeError)[0])],
            Groups = [.. node.Groups.Select(group => group.Problem is null ? group : group with { Problem = Elsewhere })],
        });
        return this with { Nodes = [.. nodes] };
    }

    private static async Task<ClusterStatus?> LayoutAsync(IDikeAdmin admin)
    {
        try
        {
            return await admin.Cluster.GetStatusAsync().ConfigureAwait(false);
        }
        catch (DikeException)
        {
            // There is none before the node has a cluster map.
            return null;
        }
    }

    /// <summary>The table lacks the directory, and on a node that has not caught up also the rings.</summary>
    private static IEnumerable<PartitionPlacement> PlacementsOf(RoutingTable table, IReadOnlyList<NodeStatus> nodes)
    {
        IEnumerable<PartitionPlacement> routed = table.Rings.SelectMany(
            ring => ring.Partitions.Select((partition, index) => Place(partition.Group, ring.Name, index) with { Members = partition.Members }));
        IEnumerable<PartitionPlacement> reported = nodes.SelectMany(node => node.Groups).Select(one => Place(one.Group, one.Ring, one.Partition));
        return routed.UnionBy(reported, one => one.Group).OrderBy(one => one.Group);

        static PartitionPlacement Place(int group, string ring, int partition) =>
            new() { Group = group, Ring = ring, Partition = partition, Members = [], Desired = [], IsPlaced = true };
    }
}
