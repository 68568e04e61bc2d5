using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Testing.Simulation;

namespace Dike.Testing.Swarm;

/// <summary>
/// The figures of many runs. Everything but processor time follows from the seeds alone, in whatever order and on however many threads they ran. Filled by one
/// thread, the reader of outcomes.
/// </summary>
internal sealed class SwarmStatistics
{
    private const double MsPerHour = 3_600_000;

    private readonly Durations _recovery = new();
    private readonly Durations _healing = new();
    private readonly SortedDictionary<string, InvalidReason> _invalid = new(StringComparer.Ordinal);
    private readonly SortedDictionary<FaultKind, FaultCount> _faults = [];
    private readonly SortedDictionary<RareBranch, int> _passed = [];
    private long _simulatedMs;

    /// <summary>Seeds that ran.</summary>
    public int Seeds { get; private set; }

    /// <summary>Seeds that did not fail but do not count either.</summary>
    public int Invalid { get; private set; }

    /// <summary>Seeds that were run twice.</summary>
    public int RanTwice { get; private set; }

    /// <summary>Commands that were acknowledged.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>Transactions across groups that were acknowledged.</summary>
    public long Transactions { get; private set; }

    /// <summary>Events that were handled.</summary>
    public long Events { get; private set; }

    /// <summary>How often a group changed its leader.</summary>
    public long LeaderChanges { get; private set; }

    /// <summary>Crashes and partial partitions that were the only fault of their plan: what several faults do together says nothing about any of them.</summary>
    public long Recoveries => _recovery.Count;

    /// <summary>The time that the clusters of the seeds lived through, each seed once.</summary>
    public double ClusterHours { get; private set; }

    /// <summary>The same with seeds that ran twice counted twice: what the processor time was spent on.</summary>
    public double SimulatedHours => _simulatedMs / MsPerHour;

    public IEnumerable<InvalidReason> InvalidReasons => _invalid.Values.OrderByDescending(reason => reason.Seeds);

    /// <summary>Every kind that was planned or fired.</summary>
    public IEnumerable<FaultCount> Faults => _faults.Values;

    /// <summary>Every rare branch of the consensus core, passed or not.</summary>
    public IEnumerable<BranchCount> RareBranches => Enum.GetValues<RareBranch>().Select(branch => new BranchCount(branch.ToString(), _passed.GetValueOrDefault(branch)));

    /// <summary>The names of those that no seed passed.</summary>
    public ImmutableArray<string> UnpassedBranches => [.. RareBranches.Where(count => count.Seeds == 0).Select(count => count.Branch)];

    /// <summary>How long until a command was acknowledged that was called after such a fault, or null if there was none.</summary>
    public long? RecoveryMsAt(double percentile) => _recovery.MsAt(percentile);

    /// <summary>How long after the end of all faults until a group acknowledged a command, or null if no seed came so far.</summary>
    public long? HealingMsAt(double percentile) => _healing.MsAt(percentile);

    /// <summary>Takes in a seed.</summary>
    public void Add(SeedOutcome outcome)
    {
        RunResult result = outcome.Result;
        Invariant.Require(result.VirtualMs >= 0, $"seed {outcome.Seed} took {result.VirtualMs} ms");
        Seeds++;
        RanTwice += outcome.RanTwice ? 1 : 0;
        Acknowledged += result.Acknowledged;
        Transactions += result.Transactions;
        Events += result.Events;
        LeaderChanges += result.LeaderChanges;
        ClusterHours += result.VirtualMs / MsPerHour;
        _simulatedMs += result.VirtualMs * (outcome.RanTwice ? 2 : 1);
        _recovery.Add(result.RecoveryMs);
        _healing.Add(result.HealingMs);
        CountFaults(result);
        foreach (RareBranch branch in Enum.GetValues<RareBranch>().Where(result.RareBranches.Contains))
        {
            _passed[branch] = _passed.GetValueOrDefault(branch) + 1;
        }

        if (result is { Failure: null, Invalid: { } reason })
        {
            Invalid++;
            string kind = FailureKind.Of(reason);
            _invalid[kind] = _invalid.TryGetValue(kind, out InvalidReason? known) ? known with { Seeds = known.Seeds + 1 } : new InvalidReason(kind, 1, outcome.Seed);
        }
    }

    private void CountFaults(RunResult result)
    {
        ImmutableSortedSet<FaultKind> planned = [.. result.Plan.Faults.Select(fault => fault.Kind)];
        foreach (FaultKind kind in planned.Union(result.Fired.Keys))
        {
            FaultCount count = _faults.GetValueOrDefault(kind, new FaultCount(kind, 0, 0));
            _faults[kind] = new FaultCount(kind, count.Seeds + (planned.Contains(kind) ? 1 : 0), count.Fired + result.Fired.GetValueOrDefault(kind));
        }
    }
}
