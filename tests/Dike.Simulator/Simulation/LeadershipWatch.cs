using Dike.Node.Groups;
using Dike.Paxos;
using Dike.Testing.Checkers;

namespace Dike.Testing.Simulation;

/// <summary>
/// Looks at the world itself, between turns, ten times a virtual second, and tells the <see cref="LeadershipChecker"/> what of it is sound, who leads, and who was asked for another
/// leader or for other members. Says of something that it is sound only where it is sure. Owned by the <see cref="RunObserver"/>.
/// </summary>
internal sealed class LeadershipWatch(SimulatedWorld world)
{
    private const long LookEveryUs = 100_000;

    /// <summary>How long a node tries to hand over before it stops, and an order that was given before the faults ended may still be on its way.</summary>
    private const long LongestAttemptUs = 7_000_000;

    private readonly LeadershipChecker _checker = new(world.Plan.Nodes, 4 * (long)SimulatedWorld.ElectionTimeout.TotalMicroseconds);
    private readonly ulong[] _processes = new ulong[world.Plan.Nodes];
    private readonly long[] _inDoubtUntil = new long[world.Plan.Nodes];
    private long _faultsEnd;
    private long _nextLook;

    /// <summary>The faults of the plan begin now.</summary>
    public void FaultsBegin() => _faultsEnd = world.Now + (world.Plan.FaultsUntilMs * 1_000);

    /// <summary>Takes note of what is sound.</summary>
    public void Look()
    {
        long now = world.Now;
        if (now < _nextLook)
        {
            return;
        }

        _nextLook = now + LookEveryUs;
        foreach (SimulatedNode node in world.Nodes)
        {
            _checker.NodeSeen(node.Index, now, IsSound(node) && node.StartId == _processes[node.Index] && now >= _inDoubtUntil[node.Index]);
            _processes[node.Index] = node.StartId;
        }

        for (int from = 0; from < world.Plan.Nodes; from++)
        {
            for (int to = 0; to < world.Plan.Nodes; to++)
            {
                _checker.LinkSeen(from, to, now, IsSound(world.Links[from, to], now));
            }
        }

        foreach ((int group, int node) in _checker.Leaders.ToArray())
        {
            if (CoreOf(group, node) is not { } core || core.Log.Replica.IsTransferring || core.Log.Members.Keeper.IsBusy
                || core.Log.Loop.StalledReason is not null || core.Log.Loop.QuarantineReason is not null)
            {
                _checker.Asked(group, now);
            }
        }
    }

    /// <summary>A replica comes to lead.</summary>
    /// <returns>Whom it should have left alone, or null.</returns>
    public string? Judge(ObservedReplica replica, Epoch epoch)
    {
        long now = world.Now;
        foreach (SimulatedNode node in world.Nodes)
        {
            // What has gone wrong since the last look is an excuse, too.
            if (!IsSound(node) || node.StartId != _processes[node.Index])
            {
                _checker.NodeSeen(node.Index, now, isSound: false);
            }

            _checker.ClockSeen(node.Index, !node.IsAlive || node.Clock.IsRight);
        }

        if (_checker.Leaders.Any(leader => leader.Group == replica.Group && CoreOf(leader.Group, leader.Node) is null))
        {
            _checker.Asked(replica.Group, now);
        }

        return _checker.Led(replica, epoch, now, [.. CoreOf(replica.Group, replica.Node)!.Log.Members.Current.Select(NodeOf)]);
    }

    /// <summary>A fault has begun. What it touches is in doubt from now on, however short it is.</summary>
    public void FaultBegan(PlannedFault fault)
    {
        long now = world.Now;
        switch (fault.Kind)
        {
            case FaultKind.LeadershipTransfer or FaultKind.MembershipChange or FaultKind.AimedReplay or FaultKind.AimedCrash or FaultKind.MixedVersions:
                // An operator goes on trying as long as faults last, at whoever leads then.
                long end = now < _faultsEnd ? _faultsEnd : now + FaultDriver.LastChanceUs;
                foreach (int group in world.Rings.Logs.Prepend(0))
                {
                    _checker.Asked(group, end + LongestAttemptUs);
                }

                break;
            case FaultKind.Loss or FaultKind.Delay or FaultKind.Reorder or FaultKind.Duplicate or FaultKind.LateReplay or FaultKind.SlowLink or FaultKind.CloggedLink
                or FaultKind.OneWayPartition or FaultKind.PartialPartition or FaultKind.FullPartition or FaultKind.MessageLoss:
                DoubtLinks(fault);
                break;
            case FaultKind.DuplicateRequest or FaultKind.SessionExpiry or FaultKind.Snapshot:
                break; // They speak to clients and stores, not to those who vote.
            default:
                foreach (SimulatedNode node in world.Nodes.Where(node => fault.Node < 0 || fault.Node == node.Index))
                {
                    _checker.NodeSeen(node.Index, now, isSound: false);
                    _inDoubtUntil[node.Index] = Math.Max(_inDoubtUntil[node.Index], now + LongestAttemptUs);
                }

                break;
        }
    }

    /// <summary>A leader has taken an order to hand over. That may have been given again for long, and is carried out between two looks.</summary>
    public void TransferBegan(int group) => _checker.Asked(group, world.Now);

    /// <summary>Those that the fault may touch; of a partition, whose shape is drawn only when it begins, all.</summary>
    private void DoubtLinks(PlannedFault fault)
    {
        for (int from = 0; from < world.Plan.Nodes; from++)
        {
            for (int to = 0; to < world.Plan.Nodes; to++)
            {
                bool isTouched = fault.Node < 0 || from == fault.Node || to == fault.Node;
                if (isTouched && !IsSound(world.Links[from, to], world.Now))
                {
                    _checker.LinkSeen(from, to, world.Now, isSound: false);
                }
            }
        }
    }

    private bool IsSound(SimulatedNode node) =>
        node is { IsAlive: true, IsDoomed: false, RunsOldCopy: false } && Math.Max(node.PausedUntil, node.ShardPausedUntil) <= world.Now
        && node.Clock.IsRight
        && node.Store is { Disk: { SlownessUs: 0, IsFull: false, FailsAt: 0 }, Shortage: null, SpoiledBy: null, IsDamaged: false };

    // Doubled and repeated frames are no excuse: nobody may take an old word for a new one.
    private static bool IsSound(LinkConditions line, long now) =>
        line is { Blocks: 0, Loss: 0, DelayMs: 0, Reorder: 0, Bandwidth: 0, Filter.IsEmpty: true } && line.CloggedUntil <= now && line.BusyUntil <= now && line.LastArrival <= now + LookEveryUs;

    private RingCore? CoreOf(int group, int node) => world.Nodes[node] is { IsAlive: true } host ? host.Shard.Groups.Find(group)?.Core : null;

    private int NodeOf(Member member)
    {
        SimulatedNode? node = world.Nodes.FirstOrDefault(candidate => candidate.Name == member.Node);
        return node is not null && node.Incarnation == member.Incarnation ? node.Index : -1;
    }
}
