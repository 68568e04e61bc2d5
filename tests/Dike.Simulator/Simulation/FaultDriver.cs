using Dike.Node;
using Dike.Paxos;
using Dike.Testing.Checkers;

namespace Dike.Testing.Simulation;

/// <summary>
/// Carries out a plan: begins each fault at its time, has those that hit nothing tried again, and heals everything when the faults are over. How a kind is done is known to
/// the driver of links, nodes, groups, sessions, aimed faults or builds.
/// </summary>
internal sealed class FaultDriver
{
    /// <summary>How long kinds that have hit nothing get for themselves when all others are over, in microseconds.</summary>
    public const long LastChanceUs = 15_000_000;

    /// <summary>How long the cluster gets to come to itself before that, and how often what still has hit nothing is begun again.</summary>
    private const long LastChanceStepUs = 2_500_000;

    /// <summary>How long the last faults may last, in microseconds.</summary>
    private const int LongestBlowUs = 3_000_000;

    /// <summary>How often somebody writes meanwhile, so that disks and links have something to do.</summary>
    private const long WriteEveryUs = 200_000;

    /// <summary>A fault that is done again lasts so long at least, if there is so much time, in milliseconds.</summary>
    private const long ShortestChanceMs = 2_000;

    /// <summary>The rate of a fault of links that is done again, at least.</summary>
    private const double ShareThatHits = 0.2;

    /// <summary>The rate of a clock that drifts again: within the bound of leases, and soon to be seen.</summary>
    private const double FastClock = 1.03;

    /// <summary>When a kind that has hit nothing so far gets another chance, as shares of the time of faults. Drawn plans begin nothing new behind the first of the last two.</summary>
    private static readonly double[] OtherChances = [0.6, 0.85, 0.92];

    private readonly SimulatedWorld _world;
    private readonly OpenFaults _open;
    private readonly LinkFaultDriver _links;
    private readonly NodeFaultDriver _nodes;
    private readonly GroupFaultDriver _groups;
    private readonly AimedFaultDriver _aimed;
    private readonly AimedCrashDriver _crashes;
    private readonly RollingBuilds _builds;
    private readonly SessionFaultDriver _sessions;

    public FaultDriver(SimulatedWorld world)
    {
        _world = world;
        _open = new OpenFaults(world);
        _groups = new GroupFaultDriver(world, _open);
        _links = new LinkFaultDriver(world, _open);
        _nodes = new NodeFaultDriver(world, _open, _groups);
        _aimed = new AimedFaultDriver(world, _open, _links, _nodes, _groups);
        _crashes = new AimedCrashDriver(world, _open, _nodes, _groups);
        _builds = new RollingBuilds(world, _open);
        _sessions = new SessionFaultDriver(world, _open);
    }

    public void Schedule(long offsetUs)
    {
        foreach (PlannedFault fault in _world.Plan.Faults)
        {
            _world.Time.At(offsetUs + (fault.AtMs * 1_000), () => Begin(fault));
        }

        foreach (double share in OtherChances)
        {
            long atMs = (long)(_world.Plan.FaultsUntilMs * share);
            _world.Time.At(offsetUs + (atMs * 1_000), () => TryAgain(atMs));
        }
    }

    /// <summary>Whether every kind that was drawn has hit something.</summary>
    public bool HaveAllFired => _world.Plan.Faults.All(fault => _world.Probes.Of(fault.Kind) > 0);

    /// <summary>
    /// The time of faults is over, and some kind has hit nothing: others kept it from happening, or its node had nothing to do. All others end, and it is begun where it must hit, again
    /// and again, in a cluster that has come to itself.
    /// </summary>
    public void BeginLastChance()
    {
        _world.Trace.Say(-1, "what has hit nothing gets a time of its own");
        _open.EndAll();
        Heal();
        foreach (IGrouping<int, string> keys in _world.Keys.GroupBy(_world.GroupOf))
        {
            Write(keys.First());
        }

        _open.In(LastChanceStepUs, LastChance);
    }

    /// <summary>
    /// One fault of each kind begins again, all at once, and soon all end together: how a cluster comes to itself shows only if it was beside itself. Not those that take data away, which others then
    /// have to bring back, nor those that nobody but a client feels.
    /// </summary>
    /// <returns>How long they last, in microseconds.</returns>
    public long BeginLastBlow()
    {
        foreach (IGrouping<FaultKind, PlannedFault> kind in _world.Plan.Faults.Where(fault => !IsLeftOut(fault.Kind)).GroupBy(fault => fault.Kind))
        {
            PlannedFault fault = kind.ElementAt(_world.Random.Next(kind.Count()));
            Begin(fault with { AtMs = _world.Plan.FaultsUntilMs, LengthMs = fault.LengthMs == 0 ? 0 : LongestBlowUs / 1_000 });
        }

        return _world.Random.Next(LongestBlowUs);
    }

    /// <summary>Everything is as if nothing had ever been wrong, but for what the nodes hold.</summary>
    public void HealAll()
    {
        _open.Close();
        Heal();
        _world.Workload.IsInHurry = true;
    }

    private static bool IsLeftOut(FaultKind kind) =>
        kind is FaultKind.WipedDisk or FaultKind.OldCopy or FaultKind.BitRot or FaultKind.MisdirectedWrite or FaultKind.SessionExpiry or FaultKind.DuplicateRequest or FaultKind.MixedVersions;

    private void Heal()
    {
        // A crash that waits for its point strikes now, while writes can still be spoiled: any later it would strike a cluster in which nothing is wrong any more.
        foreach (SimulatedNode node in _world.Nodes.Where(node => node.IsDoomed))
        {
            node.Die("killed when the faults end");
        }

        _builds.Complete();
        for (int from = 0; from < _world.Plan.Nodes; from++)
        {
            for (int to = 0; to < _world.Plan.Nodes; to++)
            {
                _world.Links[from, to].Heal();
            }
        }

        foreach (SimulatedNode node in _world.Nodes)
        {
            if (node.Crash.Recovery is not null)
            {
                node.Crash.Recovery = null;
                _world.ForgetEnd(node.Index);
            }

            node.Resume();
            node.Store.Disk.Heal();
            node.Store.SpoiledBy = null;
            node.Clock.SetRight();
            _world.Revive(node);
        }

        _world.Workload.BreakRate = 0;
        _world.Workload.DuplicateRate = 0;
    }

    private void LastChance()
    {
        BeginSilent(_world.Plan.Faults, fault => fault with { AtMs = _world.Plan.FaultsUntilMs, LengthMs = fault.LengthMs == 0 ? 0 : ShortestChanceMs });
        _open.In(LastChanceStepUs, LastChance);
    }

    /// <summary>Somebody writes to a key, again and again.</summary>
    private void Write(string key) => _world.Workload.Extra(
        _world.Clients[0], key, nameof(SimulatedMachine.Add), OperationKind.Command, _ => _open.In(WriteEveryUs, () => Write(key)));

    /// <summary>A fault that found its target dead, or a line without traffic, has tested nothing: it is done again with what is left of the time.</summary>
    private void TryAgain(long atMs)
    {
        long left = _world.Plan.FaultsUntilMs - atMs;
        BeginSilent(
            _world.Plan.Faults.Where(fault => fault.AtMs < atMs - 500),
            fault => fault with { AtMs = atMs, LengthMs = fault.LengthMs == 0 ? 0 : Math.Min(Math.Max(fault.LengthMs, ShortestChanceMs), left) });
    }

    /// <summary>Begins one fault of each kind that has hit nothing so far.</summary>
    private void BeginSilent(IEnumerable<PlannedFault> faults, Func<PlannedFault, PlannedFault> reschedule)
    {
        foreach (PlannedFault silent in faults.Where(fault => _world.Probes.Of(fault.Kind) == 0).DistinctBy(fault => fault.Kind).ToArray())
        {
            PlannedFault fault = Aim(reschedule(silent));
            Begin(fault);
            if (fault.Kind is FaultKind.LostWrites or FaultKind.TornWrite)
            {
                Begin(new PlannedFault(FaultKind.Crash, fault.AtMs, 1_000, fault.Node, Variant: (long)CrashPoint.AfterAppend));
            }
        }
    }

    /// <summary>
    /// The same kind of fault where it must hit: on the disk of a leader, which writes whatever is decided, and on messages that are sent all the time. Where entries are not synced, only those
    /// nodes may die that the plan names for it.
    /// </summary>
    private PlannedFault Aim(PlannedFault fault)
    {
        bool staysThere = _world.Plan.Durability != Durability.Synced && fault.Kind is FaultKind.LostWrites or FaultKind.TornWrite or FaultKind.DiskError;
        int[] leaders = staysThere ? [] : [.. _world.Rings.Logs.Select(_world.Observer.LeaderOf).Where(node => node >= 0)];
        return fault.Kind switch
        {
            FaultKind.FullDisk or FaultKind.SlowDisk or FaultKind.LostWrites or FaultKind.TornWrite or FaultKind.Snapshot when leaders.Length > 0 =>
                fault with { Node = leaders[0] },
            FaultKind.DiskError => fault with { Node = leaders.FirstOrDefault(fault.Node), Variant = 1 },
            FaultKind.MessageLoss => fault with { Node = -1, Other = -1, Variant = (long)MessageKind.Accept },
            FaultKind.Loss or FaultKind.Reorder or FaultKind.Duplicate or FaultKind.LateReplay or FaultKind.DuplicateRequest => fault with { Rate = Math.Max(fault.Rate, ShareThatHits) },
            FaultKind.AimedCrash => fault with { Variant = 1 },
            FaultKind.OldCopy => fault with { Variant = 0 },
            FaultKind.ClockDrift => fault with { Rate = FastClock },
            FaultKind.SessionExpiry => fault with { Variant = _world.Plan.Clients - 1 }, // The first client writes meanwhile.
            _ => fault,
        };
    }

    private void Begin(PlannedFault fault)
    {
        _world.Trace.Note(fault.Node, TraceEvent.FaultBegins, (long)fault.Kind, fault.Variant, fault);
        CarryOut(fault);
        _world.Observer.FaultBegan(fault);
    }

    private void CarryOut(PlannedFault fault)
    {
        switch (fault.Kind)
        {
            case FaultKind.Loss or FaultKind.Delay or FaultKind.Reorder or FaultKind.Duplicate or FaultKind.LateReplay or FaultKind.SlowLink or FaultKind.CloggedLink
                or FaultKind.OneWayPartition or FaultKind.PartialPartition or FaultKind.FullPartition or FaultKind.MessageLoss:
                _links.Begin(fault);
                break;
            case FaultKind.MembershipChange or FaultKind.LeadershipTransfer or FaultKind.Snapshot:
                _groups.Begin(fault);
                break;
            case FaultKind.LeaderIsolation or FaultKind.CompetingCandidates or FaultKind.AimedReplay:
                _aimed.Begin(fault);
                break;
            case FaultKind.AimedCrash:
                _crashes.Begin(fault);
                break;
            case FaultKind.MixedVersions:
                _builds.Begin(fault);
                break;
            case FaultKind.DuplicateRequest:
                _world.Workload.DuplicateRate = fault.Rate;
                _open.EndLater(fault, () => _world.Workload.DuplicateRate = 0);
                break;
            case FaultKind.SessionExpiry:
                _sessions.Begin(fault);
                break;
            default:
                _nodes.Begin(fault);
                break;
        }
    }
}
