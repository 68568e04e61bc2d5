using System.Collections.Immutable;
using Dike.Benchmarks.Control;

namespace Dike.Benchmarks.Compare;

/// <summary>A set of processes. Scenarios with the same deployment share them.</summary>
internal enum Deployment
{
    Dike,

    /// <summary>A separate cluster, or its idle groups would slow the other scenarios with their checkpoints.</summary>
    LargeDike,

    /// <summary>New processes for each run, which get no warm-up.</summary>
    FreshDike,
    NoShards,
    Skeleton,
    Orleans,
    Etcd,
    DotNext,
    OneShard,
    TwoShards,
}

/// <summary>A row of the comparison.</summary>
/// <param name="Name">Its name for <c>--only</c>.</param>
/// <param name="Label">Its name in the table and the chart.</param>
/// <param name="Deployment">What it calls.</param>
/// <param name="Load">The kind of call. The command line sets the callers and the duration.</param>
/// <param name="IsInside">Whether the callers use a Dike node's own client.</param>
internal sealed record Scenario(string Name, string Label, Deployment Deployment, Load Load, bool IsInside = false)
{
    private static readonly Load Writes = new(Callers: 0, Seconds: 0, IsRead: false) { Groups = 16 };

    public static ImmutableArray<Scenario> All { get; } =
    [
        new("skeleton", "Skeleton, no protocol", Deployment.Skeleton, Writes),
        new("dike-1", "Dike, 1 partition", Deployment.Dike, Writes with { Groups = 1 }),
        new("dike-16", "Dike, 16 partitions", Deployment.Dike, Writes),
        new("dike-fresh", "Dike, 1 partition, first 10 s", Deployment.FreshDike, Writes with { Groups = 1 }),
        new("dike-256", "Dike, 256 partitions", Deployment.LargeDike, Writes with { Groups = 256 }),
        new("dike-inside", "Dike, 16 partitions, callers in a node", Deployment.Dike, Writes, IsInside: true),
        new("dike-inline", "Dike, 16 partitions, Shards = 0", Deployment.NoShards, Writes),
        new("orleans", "Orleans, in memory, unreplicated", Deployment.Orleans, Writes),
        new("dotnext", ".NEXT Raft, callers in the leader", Deployment.DotNext, Writes),
        new("etcd", "etcd", Deployment.Etcd, Writes),
        new("dike-reads", "Dike, linearizable reads", Deployment.Dike, Writes with { Groups = 1, IsRead = true }),
        new("etcd-reads", "etcd, linearizable reads", Deployment.Etcd, Writes with { IsRead = true }),
        new("dike-transactions", "Dike, transactions", Deployment.Dike, Writes with { IsTransaction = true }),
        new("etcd-transactions", "etcd, transactions", Deployment.Etcd, Writes with { IsTransaction = true }),
        new("shards-1", "One node, 50 µs handlers, 1 shard", Deployment.OneShard, Writes),
        new("shards-2", "One node, 50 µs handlers, 2 shards", Deployment.TwoShards, Writes),
    ];

    public bool IsPeer => Deployment is Deployment.Orleans or Deployment.Etcd or Deployment.DotNext;

    public bool IsOneNode => Deployment is Deployment.OneShard or Deployment.TwoShards;
}
