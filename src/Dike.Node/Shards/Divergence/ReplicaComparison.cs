using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>
/// One comparison of a group's replicas, on its leader: all hash their state at the same slot of the log, and each answer is a row.
/// A member that does not answer in time is a row without a hash: not compared, never equal.
/// </summary>
internal sealed class ReplicaComparison
{
    /// <summary>A member that is slow to hash its state counts as down for a while too.</summary>
    private const long PatienceMs = 3_000;

    private readonly IAnswerSink _sink;
    private readonly long _correlation;
    private readonly Dictionary<string, ReplicaCheck> _rows = new(StringComparer.Ordinal);
    private long? _onlyDownSinceMs;

    public ReplicaComparison(ulong checkId, GroupDescription group, IAnswerSink sink, CompareReplicas request, long nowMs)
    {
        CheckId = checkId;
        Group = group;
        // Some of the asker's time is left for the way back: rows that are there must not be lost with those that are not.
        DeadlineMs = nowMs + request.TimeoutMs * 3L / 4;
        _sink = sink;
        _correlation = request.Correlation;
    }

    public ulong CheckId { get; }

    public GroupDescription Group { get; }

    public long DeadlineMs { get; }

    /// <summary>The group whose log has the comparison's entry.</summary>
    public required GroupHost Log { get; init; }

    /// <summary>Whether the leader or the members have changed, which may drop the comparison's entry.</summary>
    public required Func<bool> IsOvertaken { get; init; }

    /// <summary>Whether a member's replica is known to be down or halted.</summary>
    public required Func<string, bool> IsDown { get; init; }

    public bool IsComplete => _rows.Count == Group.Members.Length;

    /// <summary>Whether to wait no longer: its time is up, or for some time only members that are down have been missing.</summary>
    public bool IsOverdue(long nowMs)
    {
        bool lacksOnlyDown = Group.Members.All(member => Has(member.Node) || IsDown(member.Node));
        _onlyDownSinceMs = lacksOnlyDown ? _onlyDownSinceMs ?? nowMs : null;
        return nowMs >= DeadlineMs || nowMs - _onlyDownSinceMs >= PatienceMs;
    }

    public bool IsAskedBy(object owner) => ReferenceEquals(_sink, owner);

    public bool Has(string node) => _rows.ContainsKey(node);

    public void Add(string node, long slot, string stateHash)
    {
        Invariant.Require(Group.Members.Any(member => member.Node == node));
        _rows.TryAdd(node, new ReplicaCheck(node, slot, stateHash));
    }

    /// <summary>Answers with one row per member, in the order of their names.</summary>
    public void Finish()
    {
        if (!IsComplete && IsOvertaken())
        {
            _sink.Answer(new ReplicasCompared(_correlation, CallStatus.NotLeader, "", []));
            return;
        }

        IEnumerable<ReplicaCheck> rows = Group.Members
            .Select(member => member.Node)
            .Order(StringComparer.Ordinal)
            .Select(node => _rows.GetValueOrDefault(node) ?? new ReplicaCheck(node, null, null));
        _sink.Answer(new ReplicasCompared(_correlation, CallStatus.Done, "", [.. rows]));
    }
}
