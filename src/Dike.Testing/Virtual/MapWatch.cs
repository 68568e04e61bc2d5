using Dike.Node.Directory;
using Dike.Node.Runtime;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Virtual;

/// <summary>Holds the cluster map of one process against the one that a power loss would leave it, without waiting for that loss.</summary>
internal sealed class MapWatch(VirtualNode node, VirtualCluster cluster)
{
    private readonly HashSet<GroupHost> _learners = [];
    private ClusterMap? _saved;
    private TimeSpan _excusedAt;

    public void AfterTurn(NodeParts parts, GroupTable groups)
    {
        if (parts.Maps.Current is not { } map)
        {
            return;
        }

        if (parts.Maps.IsDurable && map != _saved)
        {
            _saved = map;
            Require(IsOnDisk(map, parts.Files.Directory), "takes a map for durable that its disk may not have");
        }

        _excusedAt = parts.Maps.IsDurable || node.Disk.Free == 0 ? cluster.Loop.Elapsed : _excusedAt;
        Require(cluster.Loop.Elapsed - _excusedAt < 10 * cluster.Settings.HeartbeatInterval, "has space again and does not save its map");
        foreach (GroupHost host in groups.All)
        {
            if (!host.IsHalted && host.Core.Log.Members.Role == ReplicaRole.Learner && _learners.Add(host) && map != _saved)
            {
                ClusterMap? left = new MapStore(parts.Files.Directory).Load(cluster.Fail);
                Require(left?.Find(host.Description.Group.Value)?.Needs(node.Name) != false, "opens a replica that its saved map would delete");
            }
        }
    }

    private bool IsOnDisk(ClusterMap map, DataDirectory directory) => node.Disk.IsSynced(directory.DocumentPath(MapStore.DocumentName))
        && directory.ReadDocument(MapStore.DocumentName).AsSpan().EndsWith(map.Bytes);

    private void Require(bool holds, string failure)
    {
        if (!holds)
        {
            cluster.Fail($"{node.Name} {failure}.");
        }
    }
}
