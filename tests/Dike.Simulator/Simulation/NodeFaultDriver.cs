using Dike.Node.Shards;

namespace Dike.Testing.Simulation;

/// <summary>
/// Carries out what happens to nodes, their disks and clocks. A fault that finds its node down, or that may not take its data just now, waits for a better moment.
/// A cluster never loses synced data of more than a minority of a group: more is what no replication survives.
/// </summary>
internal sealed class NodeFaultDriver(SimulatedWorld world, OpenFaults open, GroupFaultDriver groups)
{
    private const long RetryUs = 250_000;
    private const int MostTries = 60;

    /// <summary>How long a node with damage at rest may run before it is started again and finds it, in microseconds.</summary>
    private const long LongestUndiscoveredUs = 1_500_000;

    private OldCopyDriver OldCopies => field ??= new OldCopyDriver(world, open, this);

    public void Begin(PlannedFault fault)
    {
        foreach (SimulatedNode node in world.Nodes)
        {
            if (fault.Node < 0 || node.Index == fault.Node)
            {
                Begin(fault, node, fault.Kind == FaultKind.CrashAll ? 0 : MostTries);
            }
        }
    }

    /// <summary>The node will end; it is started again <paramref name="lengthMs"/> later, or at once if it took so long to hand over that the faults are over by then.</summary>
    public void WhenDown(SimulatedNode node, long lengthMs, Action then) => world.WhenEnded(node.Index, _ =>
    {
        then();
        world.Time.In(open.AreOver ? 1_000 : Math.Max(1, lengthMs) * 1_000, () => world.Revive(node));
    });

    private void Begin(PlannedFault fault, SimulatedNode node, int left)
    {
        if (!TryBegin(fault, node) && left > 0)
        {
            open.In(RetryUs, () => Begin(fault, node, left - 1));
        }
    }

    /// <summary>Begins a fault on a node.</summary>
    /// <returns>False if it is not possible now.</returns>
    private bool TryBegin(PlannedFault fault, SimulatedNode node)
    {
        switch (fault.Kind)
        {
            case FaultKind.LostWrites or FaultKind.TornWrite:
                node.Store.SpoiledBy = fault.Kind; // The crash that it spoils comes next.
                return true;
            case FaultKind.FullDisk:
                node.Store.Disk.IsFull = true;
                open.EndLater(fault, () => node.Store.Disk.IsFull = false);
                return true;
            case FaultKind.SlowDisk:
                node.Store.Disk.SlownessUs = (long)(fault.Rate * 1_000);
                open.EndLater(fault, () => node.Store.Disk.SlownessUs = 0);
                return true;
            case FaultKind.ClockJump when !node.Clock.IsStanding: // Nobody sets the clock of a machine that is suspended.
                node.Clock.Jump(fault.Rate);
                return true;
            case FaultKind.ClockDrift or FaultKind.ClockDriftBeyondBound:
                node.Clock.Drift(fault.Rate, fault.Kind);
                open.EndLater(fault, () => node.Clock.Rate = 1);
                return true;
            default:
                return node is { IsAlive: true, IsDoomed: false } && TryBeginOnRunning(fault, node);
        }
    }

    private bool TryBeginOnRunning(PlannedFault fault, SimulatedNode node)
    {
        switch (fault.Kind)
        {
            case FaultKind.Crash:
                Down(fault, node);
                node.Crash.At((CrashPoint)(fault.Variant % 4));
                return true;
            case FaultKind.CrashAll:
                Down(fault, node);
                node.Die("all nodes die at once");
                return true;
            case FaultKind.Restart:
                Down(fault, node);
                node.Post(new HandOverAsked(() => world.Time.In(0, node.Stop)));
                return true;
            case FaultKind.Pause when world.Plan.Shards > 0 && fault.AtMs % 2 == 1:
                node.ShardPausedUntil = Math.Max(node.ShardPausedUntil, world.Now + (fault.LengthMs * 1_000));
                return true;
            case FaultKind.Pause:
                node.Pause(world.Now + (fault.LengthMs * 1_000), fault.Kind);
                return true;
            case FaultKind.Suspend:
                node.Pause(world.Now + (fault.LengthMs * 1_000), fault.Kind);
                node.Clock.IsStanding = true;
                return true;
            case FaultKind.DiskError:
                node.Store.Disk.FailsAt = Math.Max(1, fault.Variant);
                return true;
            case FaultKind.WipedDisk when MayLose(node):
                WhenDown(node, fault.LengthMs, () =>
                {
                    world.Probes.Fired(fault.Kind);
                    node.Wipe();
                });
                node.Die("its disk is gone");
                return true;
            case FaultKind.OldCopy:
                return OldCopies.TryBegin(fault, node);
            case FaultKind.MisdirectedWrite or FaultKind.BitRot when MayLose(node) && node.Store.Damage(fault.Kind):
                Discover(node);
                return true;
            default:
                return false;
        }
    }

    private void Down(PlannedFault fault, SimulatedNode node) => WhenDown(node, fault.LengthMs, () => world.Probes.Fired(fault.Kind));

    /// <summary>Damage at rest is found at the next start; if none is planned soon, there is one. A write that is to land in the wrong place may still have to come.</summary>
    private void Discover(SimulatedNode node) => open.In(LongestUndiscoveredUs, () =>
    {
        if (node.Store.DamagedBy is null)
        {
            return;
        }

        if (node is { IsAlive: true, IsDoomed: false })
        {
            WhenDown(node, 500, static () => { });
            node.Die("started again");
        }

        Discover(node);
    });

    /// <summary>Whether a node may lose what is on its disk: everything is on enough others.</summary>
    public bool MayLose(SimulatedNode node) =>
        world.Plan.Replicas >= 3 && world.Nodes.Count(other => other.IsAlive) > world.Plan.Nodes / 2 && HasCopies(node) && groups.AreComplete();

    /// <summary>Whether each group on the node has two more members, so that one of them holds whatever it has decided.</summary>
    private static bool HasCopies(SimulatedNode node) => node.Shard.Groups.All.All(host => host.Core.Log.Members.Current.Length >= 3);
}
