using Dike.Node.Groups.Messages;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>Exchanges <see cref="DeployReport"/>s. A group whose replicas all apply its log sends none.</summary>
internal sealed class DeployPeers(Replica replica, Leadership leadership)
{
    /// <summary>A report is lost if its receiver has not opened the group yet.</summary>
    private const int AskTicks = 4;

    private const int RefreshTicks = 100;

    private readonly SortedDictionary<ReplicaId, (DeployReport Report, long At)> _reports = [];
    private readonly SortedSet<ReplicaId> _owed = [];
    private long _ticks;
    private long _askedAt;

    /// <summary>What this replica last said; null outside a deploy.</summary>
    public DeployReport? Own { get; private set; }

    public bool IsIdle => Own is null && _reports.Count == 0;

    /// <summary>Of the other replicas that can be reached, learners included.</summary>
    public IEnumerable<(ReplicaId From, DeployReport Report)> Others => _reports.Select(pair => (pair.Key, pair.Value.Report));

    /// <summary>Of the members that can be reached, this one included.</summary>
    public IEnumerable<DeployReport> Members => replica.Members.Select(member => Of(member.Id)).OfType<DeployReport>();

    /// <summary>Whether every member that can be reached has reported.</summary>
    public bool HasHeardAll => replica.Members.All(member => !leadership.IsUp(member.Id) || Of(member.Id) is not null);

    public bool HasApplier => Members.Any(report => report.Role == DeployRole.Applies);

    public DeployReport? Of(ReplicaId peer) => peer == replica.Self.Id ? Own : _reports.GetValueOrDefault(peer).Report;

    public bool IsMajority(int members) => members >= Quorum.Of(replica.Members.Length);

    /// <summary>The waiting members of one build, if they are a majority. Otherwise none.</summary>
    public DeployReport[] Successors() =>
        [.. Members.Where(report => report.Role == DeployRole.Waits).GroupBy(report => report.Build).Where(build => IsMajority(build.Count()))
            .SelectMany(build => build)];

    public void Receive(ReplicaId from, DeployReport report)
    {
        _reports[from] = (report, _ticks);
        if (report.IsQuestion)
        {
            _owed.Add(from);
        }
    }

    /// <summary>A node that has gone may come back with another build.</summary>
    public void Forget(ReplicaId peer) => _reports.Remove(peer);

    /// <summary>Drops the reports of replicas that have fallen silent, as a deleted one does.</summary>
    public void Tick()
    {
        _ticks++;
        Array.ForEach([.. _reports.Where(pair => _ticks - pair.Value.At > 3 * RefreshTicks).Select(pair => pair.Key)], Forget);
    }

    /// <summary>Sends this replica's report where it is new or due.</summary>
    public void Publish(DeployReport own, GroupOutputs outputs)
    {
        bool asks = own.Role != DeployRole.Applies && (Own is null || _ticks - _askedAt >= (HasHeardAll ? RefreshTicks : AskTicks));
        if (asks || own != Own)
        {
            // Members that apply need not hear from one that has always done so.
            bool isForAll = own.Role != DeployRole.Applies || Own is { Role: not DeployRole.Applies };
            _owed.UnionWith(Others.Where(other => other.Report.Role != DeployRole.Applies).Select(other => other.From));
            _owed.UnionWith(replica.Members.Select(member => member.Id).Where(id => isForAll && leadership.IsUp(id)));
            _askedAt = asks ? _ticks : _askedAt;
        }

        _owed.Remove(replica.Self.Id);
        outputs.GroupSends.AddRange(_owed.Select(peer => (peer, (GroupMessage)(own with { IsQuestion = asks }))));
        _owed.Clear();
        Own = own;
        foreach (Member member in replica.Members)
        {
            replica.PeerDeclines(member.Id, Of(member.Id) is { Role: not DeployRole.Applies });
        }

        if (own.Role == DeployRole.Applies && Others.All(other => other.Report.Role == DeployRole.Applies))
        {
            _reports.Clear();
            Own = null;
        }
    }
}
