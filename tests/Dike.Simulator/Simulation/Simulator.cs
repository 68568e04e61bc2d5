using System.Collections.Immutable;
using System.Globalization;
using Dike.Client;
using Dike.Node.Groups;
using Dike.Testing.Checkers;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>
/// Runs one plan: a whole cluster with its clients, in one thread, under virtual time. First it lets the cluster come up, then the faults have their time, then everything is
/// healed, and the cluster must make progress, converge and answer everybody. The checkers look on from outside all the time and judge the histories at the end.
/// </summary>
internal sealed class Simulator
{
    private const long LongestSettlingUs = 60_000_000;
    private const int FewestAcknowledged = 100;
    private const int MostComparisons = 2;

    private readonly SimulatedWorld _world;
    private readonly FaultDriver _faults;
    private readonly RecoveryWatch _recovery;
    private readonly HealingWatch _healing;
    private readonly List<HealedGroup> _healed = [];
    private readonly List<FinalReplica> _final = [];

    private Simulator(FaultPlan plan, Action<string>? trace)
    {
        _world = new SimulatedWorld(plan, trace);
        _faults = new FaultDriver(_world);
        _recovery = new RecoveryWatch(_world);
        _healing = new HealingWatch(_world);
    }

    /// <summary>Runs <paramref name="plan"/> to its end.</summary>
    /// <param name="plan">What to run.</param>
    /// <param name="trace">Takes a readable line per event, or null to only hash them.</param>
    public static RunResult Run(FaultPlan plan, Action<string>? trace = null) => new Simulator(plan, trace).Run();

    /// <summary>Runs <paramref name="plan"/> in a world that was made wrong on purpose: a simulation that finds nothing there finds nothing anywhere.</summary>
    /// <param name="plan">What to run.</param>
    /// <param name="spoil">Changes the world before anything happens in it.</param>
    public static RunResult RunSpoiled(FaultPlan plan, Action<SimulatedWorld> spoil)
    {
        var simulator = new Simulator(plan, null);
        spoil(simulator._world);
        return simulator.Run();
    }

    private RunResult Run()
    {
        string? failure = ClusterStart.Run(_world) ?? Suffer() ?? Heal() ?? Judge();
        FaultPlan plan = _world.Plan;
        return new RunResult(
            plan,
            failure,
            failure is null ? WhyInvalid() : null,
            _world.Trace.Hash,
            _world.Now / 1_000,
            _world.Time.Steps,
            _world.Workload.Acknowledged,
            _world.Observer.LeaderChanges,
            _recovery.TimesMs,
            _healing.TimesMs,
            _world.Probes.ToDictionary(),
            _world.Observer.RareBranches,
            _world.Transactions.Committed);
    }

    private string? Suffer()
    {
        long start = _world.Now;
        _faults.Schedule(start);
        _world.Observer.FaultsBegin();
        _recovery.FaultsBegin();
        _world.Transactions.Go();
        foreach (SimulatedClient client in _world.Clients)
        {
            _world.Workload.Go(client);
        }

        _world.Time.Run(start + (_world.Plan.FaultsUntilMs * 1_000), () => _world.Failure is not null);
        if (_world.Failure is null && !_faults.HaveAllFired)
        {
            _faults.BeginLastChance();
            _world.Time.Run(_world.Now + FaultDriver.LastChanceUs, () => _world.Failure is not null || _faults.HaveAllFired);
        }

        if (_world.Failure is null && !_world.Plan.Faults.IsEmpty)
        {
            _world.Trace.Say(-1, "all kinds of faults begin once more");
            _world.Time.Run(_world.Now + _faults.BeginLastBlow(), () => _world.Failure is not null);
        }

        return _world.Failure;
    }

    private string? Heal()
    {
        _world.Trace.Say(-1, "the faults are over");
        _faults.HealAll();
        _healing.Begin();
        bool isOver = _world.Time.Run(
            _world.Now + LongestSettlingUs, () => _world.Failure is not null || (_healing.IsOver && _world.Workload.IsDone && HaveSettled()));
        return isOver ? _world.Failure ?? _world.Transactions.Check() ?? Compare() : Stuck();
    }

    private string? Compare()
    {
        int waiting = _world.Plan.Groups;
        string? difference = null;
        foreach (int group in _world.Rings.Groups)
        {
            Compare(group, MostComparisons, failure =>
            {
                difference ??= failure;
                waiting--;
            });
        }

        bool isOver = _world.Time.Run(_world.Now + 30_000_000, () => _world.Failure is not null || waiting == 0);
        return _world.Failure ?? difference ?? (isOver ? null : "The replicas of a group could not be compared within 30 s.");
    }

    private void Compare(int group, int left, Action<string?> end) => _world.Clients[0].Begin(
        new CompareRequest(_world.Rings.RingOf(group), _world.Rings.PartitionOf(group)) { Timeout = TimeSpan.FromSeconds(5) },
        (reply, error) =>
        {
            if (left > 0 && reply is ReplicasCompared { Status: CallStatus.Done } partial && partial.Checks.Any(check => check.StateHash is null))
            {
                // A snapshot has carried a replica past the slot of the comparison: it has nothing to show there, but it must at the next.
                Compare(group, left - 1, end);
            }
            else if (reply is ReplicasCompared { Status: CallStatus.Done } compared)
            {
                end(TakeIn(group, compared.Checks) is { } missing ? $"{missing} {Describe(group)}" : null);
            }
            else
            {
                end(string.Create(CultureInfo.InvariantCulture, $"The replicas of group {group} could not be compared: {error?.Message}"));
            }
        });

    private string Describe(int group) => string.Join(
        "; ",
        _world.Nodes.Where(node => node.IsAlive).Select(node => node.Shard.Groups.Find(group) is { } host
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{node.Name} decided {host.Core.Log.Replica.Decided} applied {host.Core.AppliedRing.Applied} "
                + $"{host.Core.Log.Loop.QuarantineReason ?? host.Core.Log.Loop.StalledReason}")
            : $"{node.Name} has no replica"));

    /// <summary>The replicas were hashed at one slot: what the checkers compare when the run is over.</summary>
    /// <returns>Who has nothing to show, or null.</returns>
    private string? TakeIn(int group, ImmutableArray<ReplicaCheck> checks)
    {
        if (checks.Any(check => check.StateHash is null))
        {
            return string.Create(CultureInfo.InvariantCulture, $"group {group}: {string.Join(", ", checks.Where(check => check.StateHash is null).Select(check => check.Node))} did not reach the slot of the others.");
        }

        _world.Observer.Compared(group, checks);
        int IndexOf(string name) => _world.Nodes.First(node => node.Name == name).Index;
        _healed.Add(new HealedGroup(group, [.. checks.Select(check => IndexOf(check.Node))], _healing.HealedAt(group)));
        _final.AddRange(checks.Select(check => new FinalReplica(group, IndexOf(check.Node), check.Slot ?? 0, check.StateHash!)));
        return null;
    }

    private string? Judge()
    {
        _world.End();
        var log = new WitnessLog();
        Operation[] operations = [.. _world.Workload.Operations, .. _world.Clients.SelectMany(client => client.Unfinished)];
        return _world.Observer.End()
            ?? ConvergenceChecker.Check(_healed, _final, _world.Workload.Operations, _world.GroupOf, LongestRecoveryMs() * 1_000)
            ?? WitnessChecker.Check(operations, _world.Observer.Log, _world.GroupOf)
            ?? log.Replay(_world.Observer.Log, _world.GroupOf)
            ?? (_world.Plan.Faults.Any(fault => fault.Kind == FaultKind.MixedVersions) ? null : LinearizabilityChecker.Check(operations, log: log));
    }

    /// <summary>Four election timeouts. Some seeds have leases that outlast one: until they end, nobody who granted one may promise anything to another.</summary>
    private long LongestRecoveryMs()
    {
        long timeoutMs = (long)SimulatedWorld.ElectionTimeout.TotalMilliseconds;
        return (ConvergenceChecker.RecoveryTimeouts * timeoutMs) + Math.Max(0, _world.GroupOptions.Paxos.GrantMs - timeoutMs);
    }

    /// <summary>Every node runs and goes on running, every group has a leader, and all its members are voters that hold what it has decided.</summary>
    private bool HaveSettled()
    {
        if (_world.AwaitsEnd || !_world.Transactions.IsDone)
        {
            return false;
        }

        foreach (SimulatedNode node in _world.Nodes)
        {
            if (!node.IsAlive)
            {
                return false;
            }
        }

        foreach (int group in _world.Rings.Groups)
        {
            if (_world.Observer.LeaderOf(group) is not (>= 0 and int leader)
                || _world.Nodes[leader].Shard.Groups.Find(group) is not { Core: { IsLeader: true } core } || !core.Log.HasSettled
                || core.HasOpenTransactions || !AreLevel(core, group))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether every member holds what the leader has decided: the leader waits for no member whose node it does not hear, and one that stood still may only just be back.</summary>
    private bool AreLevel(RingCore leader, int group) => leader.Log.Members.Current.All(member =>
        _world.Nodes.Single(node => node.Name == member.Node).Shard.Groups.Find(group) is { } host
            && host.Core.Log.Replica.Decided >= leader.Log.Replica.Decided);

    private static string Unrest(RingCore core) => core switch
    {
        { IsLeader: true, HasOpenTransactions: true } => " (transactions are open)",
        { IsLeader: false } or { Log.HasSettled: true } => "",
        { Log.Members.Keeper.IsBusy: true } => $" (wants other members than {MembersOf(core.Log)}: {core.Log.Members.Keeper.Obstacle})",
        _ => " (not quiet)",
    };

    private static string MembersOf(LogCore log) =>
        string.Join(",", log.Members.Current.Select(member => $"{member.Id}@{member.Node}/{member.Incarnation}"));

    private static string Describe(RingCore core) =>
        $"group {core.Description.Group.Value} {core.Log.Members.Role}{(core.IsLeader ? " leads" : "")}{(core.Log.IsQuiet ? "" : " busy")} "
        + $"c{core.Log.Members.Configuration} decided {core.Log.Replica.Decided} applied {core.AppliedRing.Applied}{Unrest(core)}";

    private string Stuck()
    {
        string nodes = string.Join("; ", _world.Nodes.Select(node => node.IsAlive
            ? $"{node.Name}: {string.Join(", ", node.Shard.Groups.All.Select(host => Describe(host.Core)))}"
            : $"{node.Name}: down"));
        return $"The cluster did not settle within 60 s after the faults. {nodes}. Open calls: {_world.Clients.Sum(client => client.Open)}.";
    }

    private string? WhyInvalid()
    {
        if (_world.Workload.Acknowledged < Math.Min(FewestAcknowledged, _world.Plan.Commands))
        {
            return string.Create(CultureInfo.InvariantCulture, $"only {_world.Workload.Acknowledged} commands were acknowledged");
        }

        FaultKind? silent = _world.Plan.Faults.Select(fault => fault.Kind).Distinct().Cast<FaultKind?>().FirstOrDefault(kind => _world.Probes.Of(kind!.Value) == 0);
        if (silent is { } never)
        {
            return $"{never} never fired";
        }

        OperationKind[] kinds = Enum.GetValues<OperationKind>();
        return kinds.Any(kind => _world.Workload.CountOf(kind) == 0) ? "a read level was not used" : null;
    }
}
