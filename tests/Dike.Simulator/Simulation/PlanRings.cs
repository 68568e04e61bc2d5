using System.Collections.Immutable;

namespace Dike.Testing.Simulation;

/// <summary>
/// Where the keys of a plan live. Its groups are the partitions of one ring, each with its own log, or rings of one partition in a shared log.
/// Calls name a group. Leaders, members and snapshots belong to its log.
/// </summary>
internal sealed class PlanRings
{
    /// <summary>The ring of a plan that shares no log.</summary>
    public const string Partitioned = "simulated";

    /// <summary>The directory numbers a shared log right after its first ring.</summary>
    private const int SharedLog = 2;

    private readonly bool _sharesLog;

    public PlanRings(FaultPlan plan)
    {
        _sharesLog = plan.SharesLog;
        Groups = _sharesLog ? [.. Enumerable.Range(1, plan.Groups + 1).Except([SharedLog])] : [.. Enumerable.Range(1, plan.Groups)];
        Logs = _sharesLog ? [SharedLog] : Groups;
    }

    /// <summary>The groups that have keys, in ascending order.</summary>
    public ImmutableArray<int> Groups { get; }

    /// <summary>The groups that have a log, without the directory.</summary>
    public ImmutableArray<int> Logs { get; }

    public int GroupOf(string key) => Groups[KeyRing.PartitionOf(key, Groups.Length)];

    public int LogOf(int group) => _sharesLog && group != 0 ? SharedLog : group;

    public int LogOf(string key) => LogOf(GroupOf(key));

    public string RingOf(string key) => RingOf(GroupOf(key));

    public string RingOf(int group) => _sharesLog ? FormattableString.Invariant($"ring-{group}") : Partitioned;

    public int PartitionOf(int group) => _sharesLog ? 0 : group - 1;
}
