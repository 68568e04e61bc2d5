using Dike.Node.Groups;
using Dike.Node.Identity;
using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Tests.Shards;

/// <summary>What the shard of a test is made of, where the test says nothing else: its first start, ledgers as the only machine, and neither marks nor snapshots.</summary>
internal static class PlainSetup
{
    /// <summary>A cluster of "node-0" and so on, whose incarnations and replicas count from 1.</summary>
    public static ClusterMembership Cluster(int members) => new(
        new Guid("01020304-0506-4708-890a-0b0c0d0e0f10"), "c", [.. Enumerable.Range(0, members).Select(index => new FoundingMember($"node-{index}", (ulong)index + 1, new ReplicaId((uint)index + 1)))]);

    /// <param name="store">The node's journal.</param>
    /// <param name="members">How many nodes its <see cref="Cluster"/> has.</param>
    /// <param name="self">Which of them this one is.</param>
    public static ShardSetup Of(ILogStore store, int members = 1, int self = 0)
    {
        ClusterMembership cluster = Cluster(members);
        return new ShardSetup
        {
            Identity = new NodeIdentity(cluster.Members[self].Node, cluster.Members[self].Incarnation, 1),
            Membership = cluster,
            Scaling = null,
            RestoreGate = new(waits: false),
            Features = new(),
            Store = store,
            Recovered = new Dictionary<GroupId, RecoveredState>(),
            Machines = new StateMachineCollection().Add<Ledger>(),
            GroupOptions = new GroupOptions(),
            ElectionTimeout = TimeSpan.FromMilliseconds(500),
            TargetFrameBytes = 1 << 20,
            Marks = new NoMarks(),
            Snapshots = new NoSnapshots(),
            Replies = new NoReplies(),
            Effects = null!,
            MaxInFlightBytes = 128 << 20,
            MaxLogBytes = 128 << 20,
            RecentLogBytes = long.MaxValue,
            RunAside = static _ => { },
            BufferedInterval = TimeSpan.FromMilliseconds(100),
            DiskProbeInterval = TimeSpan.Zero,
            ProbeDisk = static () => { },
            Running = new RunningHandler(),
            WriteLog = (_, _) => { },
            Shards = [],
            RunShard = static _ => { },
            CallGroup = static (_, _) => { },
            OnMembersDecided = static (_, _) => { },
            OnStalled = static _ => { },
            Superseded = static () => [],
            WriteLate = static () => { },
            AddressOf = _ => "",
            Logger = NullLogger.Instance,
        };
    }
}
