using Dike.Node.Groups;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Checkers;

namespace Dike.Testing.Virtual;

/// <summary>Tells the <see cref="AgreementChecker"/> what one data directory makes durable, and what its replicas do in each turn.</summary>
internal sealed class NodeWatch(int node, VirtualCluster cluster)
{
    private readonly Dictionary<int, DiskView> _disks = [];
    private readonly Dictionary<int, (RingCore Core, ReplicaWatch Watch)> _replicas = [];
    private readonly HashSet<int> _written = [];
    private (LogRecord[] Records, long Position) _writing = ([], 0);
    private long _synced;
    private long _starts;

    private AgreementChecker Agreement => cluster.Agreement;

    public void Writing(LogRecord[] records, long position, VirtualDisk disk)
    {
        _writing = (records, position);
        foreach (LogRecord record in records.Where(one => one.Write is CheckpointWrite { IsReset: true } && DiskOf(one.Group.Value).HasSnapshot))
        {
            using var copy = DataDirectory.Open(cluster.Settings.Node.DataDirectory, disk.Clone());
            if (SnapshotFiles.Open(copy).List(record.Group).Count == 0)
            {
                cluster.Fail($"Node {node} has dropped the snapshots of group {record.Group} before its tombstone is durable.");
            }
        }
    }

    public void Written()
    {
        foreach (LogRecord record in _writing.Records)
        {
            int group = record.Group.Value;
            bool isFirst = _written.Add(group);
            DiskView disk = DiskOf(group);
            if (isFirst && record.Write is CheckpointWrite { State: { Snapshot: { } inherited } child })
            {
                disk.Inherit(child);
                Agreement.Inherited(group, inherited.Slot);
                continue;
            }

            if (record.Write is CheckpointWrite { IsReset: true } reset)
            {
                _disks[group] = disk.Reset(reset.Configuration);
                _replicas.Remove(group);
                continue;
            }

            disk.Apply(record.Write);
            if (disk.VotesTwice)
            {
                cluster.Fail($"Node {node} votes in a configuration of group {group} in which it has deleted its vote: {disk}.");
            }

            if (_replicas.TryGetValue(group, out (RingCore Core, ReplicaWatch Watch) seen))
            {
                Agreement.Synced(seen.Watch.Replica, disk.ToVote());
            }
        }

        (_synced, _writing) = (_writing.Position, ([], _writing.Position));
    }

    /// <summary>A new process has read the journal. The write in which the last one died may have reached the disk.</summary>
    public void Recovered(long position)
    {
        if (position < _synced)
        {
            cluster.Fail($"The journal of node {node} had synced position {_synced}, and ends at {position} after a restart.");
        }
        else if (position >= _writing.Position)
        {
            Written();
        }

        _writing = ([], _synced);
        _replicas.Clear();
    }

    public void AfterTurn(GroupTable groups, long nowMs)
    {
        foreach (GroupHost host in groups.All)
        {
            if (!host.IsHalted)
            {
                Look(host.Description.Group.Value, host.Core, nowMs);
            }
        }
    }

    private void Look(int group, RingCore core, long nowMs)
    {
        ReplicaWatch seen = Meet(group, core);
        if (core.Log.LeadsIn is { } ballot && seen.LeadsIn != ballot)
        {
            Agreement.Configured(group, core.Log.Members.Configuration, [.. core.Log.Members.Current.Select(member => member.Id)]);
            Agreement.Led(seen.Replica, new Epoch(core.Log.Members.Configuration, ballot));
        }

        if (core.Log.Replica.Decided != seen.Decided || core.Log.LeadsIn != seen.LeadsIn)
        {
            seen.FollowLog(core);
        }

        seen.FollowState(core);
        seen.FollowSnapshot(core);
        seen.FollowLease(core, nowMs);
    }

    private ReplicaWatch Meet(int group, RingCore core)
    {
        // A learner has no vote to keep, and may be deleted and invited again under its id. It is followed under a stand-in.
        bool votes = core.Log.Members.Role == ReplicaRole.Voter;
        var replica = new ObservedReplica(group, node, votes ? core.Log.Members.Here.Id : new ReplicaId(uint.MaxValue - (uint)node));
        ReplicaWatch? before = _replicas.GetValueOrDefault(group) is var known && known.Core == core ? known.Watch : null;
        if (before?.Replica == replica)
        {
            return before;
        }

        if (!votes)
        {
            Agreement.LostVote(replica);
        }

        var seen = new ReplicaWatch(Agreement, replica, before, core)
        {
            Fail = cluster.Fail,
            NowUs = () => cluster.Loop.Microseconds,
            OnDecided = (batch, _) => cluster.NoteDecided(core, batch),
        };
        _replicas[group] = (core, seen);
        Agreement.Started(replica, ++_starts, DiskOf(group).ToVote(), seen.Applied);
        return seen;
    }

    private DiskView DiskOf(int group) => _disks.GetValueOrDefault(group) ?? (_disks[group] = new DiskView());
}
