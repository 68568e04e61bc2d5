using Dike.Paxos;

namespace Dike.Testing.Simulation;

/// <summary>
/// Lets a node die at moments that a random crash rarely meets: while it installs a snapshot, while it recovers, right behind an append that holds a promise or a stop-sign,
/// just after it became leader. It brings the moment about as far as an operator could, and only a death at that very point counts as a hit.
/// </summary>
internal sealed class AimedCrashDriver
{
    private const long RetryUs = 250_000;
    private const int MostTries = 40;

    /// <summary>How long a leader that shall die young may live, in microseconds.</summary>
    private const int YoungUs = 20_000;

    private readonly SimulatedWorld _world;
    private readonly OpenFaults _open;
    private readonly NodeFaultDriver _nodes;
    private readonly GroupFaultDriver _groups;
    private readonly DeterministicRandom _random;

    public AimedCrashDriver(SimulatedWorld world, OpenFaults open, NodeFaultDriver nodes, GroupFaultDriver groups)
    {
        _world = world;
        _open = open;
        _nodes = nodes;
        _groups = groups;
        _random = new DeterministicRandom((ulong)world.Plan.Seed, 8);
        world.EpochBegan += static node => node.Crash.ReachSoon(CrashPoint.AfterLed, YoungUs);
    }

    public void Begin(PlannedFault fault) => Begin(fault, MostTries);

    private void Begin(PlannedFault fault, int left)
    {
        SimulatedNode node = _world.Nodes[fault.Node];
        if (node is not { IsAlive: true, IsDoomed: false })
        {
            if (left > 0)
            {
                _open.In(RetryUs, () => Begin(fault, left - 1));
            }

            return;
        }

        switch (fault.Variant)
        {
            case 0:
                InInstall(fault, node);
                break;
            case 1:
                InRecovery(fault, node);
                break;
            case 2:
                At(fault, node, CrashPoint.AfterPromise, group => _groups.Transfer(group, -1, static () => { }));
                break;
            case 4:
                At(fault, node, CrashPoint.AfterLed, group => _groups.Transfer(group, node.Index, static () => { }));
                break;
            default:
                At(fault, node, CrashPoint.AfterStopSign, group => _groups.Change(group, -1, static () => { }));
                break;
        }
    }

    /// <summary>Waits for the point, and brings it about in the groups of the node.</summary>
    private void At(PlannedFault fault, SimulatedNode node, CrashPoint point, Action<int> bringAbout)
    {
        Arm(fault, node, point);
        foreach (int group in GroupsOf(node))
        {
            bringAbout(group);
        }
    }

    private void Arm(PlannedFault fault, SimulatedNode node, CrashPoint point)
    {
        _nodes.WhenDown(node, Math.Min(fault.LengthMs, 2_000), () => CountIf(fault, node.Crash.DiedAt == point));
        node.Crash.Await(point);
    }

    /// <summary>While the node is away, the others cut their logs behind what it has; it must fetch a snapshot, and dies over it.</summary>
    private void InInstall(PlannedFault fault, SimulatedNode node)
    {
        int[] held = GroupsOf(node);
        _world.WhenEnded(node.Index, _ => _world.Time.In(fault.LengthMs * 1_000, () =>
        {
            foreach (int group in held)
            {
                foreach (SimulatedNode holder in _groups.HoldersOf(group).Where(holder => holder != node).ToArray())
                {
                    _groups.TakeSnapshot(group, holder, static _ => { });
                }
            }

            _open.In(50_000, () =>
            {
                _world.Revive(node);
                if (node is { IsAlive: true, IsDoomed: false })
                {
                    Arm(fault, node, CrashPoint.WithinInstall);
                }
            });
            _world.Time.In(100_000, () => _world.Revive(node));
        }));
        node.Die("taken away until it needs a snapshot");
    }

    /// <summary>The process that reads the journal dies over it, or over the first thing that it does; the disk may then lose more of what was never synced.</summary>
    private void InRecovery(PlannedFault fault, SimulatedNode node)
    {
        _nodes.WhenDown(node, fault.LengthMs, () =>
        {
            node.Crash.Recovery = (CrashPoint?)_random.Next(4) switch
            {
                CrashPoint.BeforeAppend => CrashPoint.DuringRecovery,
                CrashPoint.AfterAppend => CrashPoint.AfterAppend,
                CrashPoint.AfterSync => CrashPoint.AfterSync,
                _ => CrashPoint.BeforeAppend,
            };
            _nodes.WhenDown(node, 100, () => CountIf(fault, node.Crash.DiedAt is not null));
        });
        node.Die("killed, and again when it starts");
    }

    private void CountIf(PlannedFault fault, bool isHit)
    {
        if (isHit)
        {
            _world.Probes.Fired(fault.Kind);
        }
    }

    private static int[] GroupsOf(SimulatedNode node) =>
        [.. node.Shard.Groups.All.Where(host => host.Description.Group.Value > 0 && host.Core.Log.Members.Role == ReplicaRole.Voter)
            .Select(host => host.Description.Group.Value)];
}
