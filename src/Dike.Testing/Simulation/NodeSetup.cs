using Dike.Node.Identity;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Testing.Simulation;

/// <summary>What the shard of a simulated node is made of: everything around it is simulated, nothing in it is.</summary>
internal static class NodeSetup
{
    /// <param name="node">The node.</param>
    /// <param name="world">The world that it lives in.</param>
    /// <param name="probeDisk">Writes the block by which an idle node sees whether its disk works.</param>
    /// <param name="recovered">What its journal gave back.</param>
    public static ShardSetup Of(SimulatedNode node, SimulatedWorld world, Action probeDisk, Dictionary<GroupId, RecoveredState> recovered) => new()
    {
        Identity = new NodeIdentity(node.Name, node.Incarnation, node.Boot) { Starts = node.Peers.Starts },
        Membership = world.Membership,
        Store = new CrashingStore(node.Store, node, world.Trace),
        Recovered = recovered,
        Machines = world.MachinesOf(node),
        GroupOptions = world.GroupOptions,
        MaxLogBytes = 4 * world.GroupOptions.MaxCheckpointLogBytes,

        // As little as a group allows, so that short runs read from their stores.
        RecentLogBytes = 0,
        RunAside = Aside(node, world, node.StartId),
        ElectionTimeout = SimulatedWorld.ElectionTimeout,
        TargetFrameBytes = 256 << 10,
        DiskProbeInterval = SimulatedWorld.ElectionTimeout / 2,
        ProbeDisk = probeDisk,
        Marks = node.Marks,
        Snapshots = new SimulatedSnapshots(world, node, node.Snapshots, node.StartId),
        Replies = new SimulatedReplies(world, node, node.StartId),
        OnMembersDecided = node.Peers.Roster.Decided,
        WriteLate = node.Peers.Roster.WriteLate,
        AddressOf = static name => $"{name}:1",
        Logger = NullLogger.Instance,
    };

    /// <summary>The work takes virtual time, and is not done if the process dies first.</summary>
    private static Action<Func<ShardInput>> Aside(SimulatedNode node, SimulatedWorld world, ulong startId) => work => world.Time.In(300 + world.Random.Next(3_000), () =>
    {
        if (node.IsAlive && node.StartId == startId)
        {
            node.Post(work());
        }
    });
}
