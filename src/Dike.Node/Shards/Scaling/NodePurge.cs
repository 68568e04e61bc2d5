using System.Text;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Groups.Snapshots;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Shards.Scaling;

/// <summary>A node's part of a purge. Each of the client's polls moves it a step on, so nothing is stored, and a restart begins again.</summary>
internal sealed class NodePurge(ShardSetup setup, GroupTable groups)
{
    private const int SnapshotsAtOnce = 4;
    private const int MaxAttempts = 8;

    private readonly List<Attempt> _attempts = [];

    public CallResult Answer(ClusterOrderReceived input, ClusterMap map, in Moment now)
    {
        string? refusal = setup.Store is IPurgeableLog
            ? null
            : $"Its log store {setup.Store.GetType().Name} cannot purge. Replace the node by one that uses the built-in journal.";
        if (refusal is null && input.Order.Barriers.IsEmpty)
        {
            return input.Done(map.Version, Payloads.Encode(writer => writer.List(map.Layout.Deleted, ring =>
            {
                writer.UInt64(KeyTag.OfRing(ring.Name));
                writer.UInt64(KeyTag.OfDeletion(ring.Name, ring.UtcTicks));
            })).ToArray());
        }

        string? wait = null;
        if (refusal is null)
        {
            Attempt attempt = Find(input.Order);

            // The copies of a split may be from before the erasure. They are deleted after a cancel, and the purge starts again after a switch.
            wait = map.Split is { } split
                ? $"Ring '{split.Ring}' is being split."
                : TakeSnapshots(attempt, input.Order, map, now, out refusal) ?? attempt.Continue(setup.Snapshots);
            refusal ??= attempt.Failure;
        }

        CallResult answer = input.Done(map.Version, Encoding.UTF8.GetBytes(refusal ?? wait ?? ""));
        return refusal is null ? answer : answer with { Code = PurgeOrder.RefusedCode, Message = refusal };
    }

    private static string? DeployOf(in GroupSummary replica) => replica.Deploy is { } deploy
        ? $"{deploy.Text}. Finish the deploy or roll it back; see 'dike status'."
        : null;

    /// <summary>A shared log has the barriers of its rings. A ring that is deleted or split has none, and its records stay until it leaves.</summary>
    private static long BarrierOfLog(GroupHost log, ILookup<int, long> barriers, ClusterMap map)
    {
        GroupSummary replica = log.Summary;
        long ofLeavers = replica.HostedGroups.Any(map.IsDeleted) ? long.MaxValue : Math.Max(replica.LastLeave.Value, 1);
        return map.RingsOf(log.Description.Group.Value).Select(ring => barriers[ring.Group].FirstOrDefault(long.MaxValue)).Append(ofLeavers).Max();
    }

    private Attempt Find(ClusterOrder order)
    {
        Attempt attempt = _attempts.Find(one => one.Id == order.Slot) ?? new(order.Slot, setup.Scaling!.BeginPurge!(order.IsForced));
        _attempts.RemoveAll(one => one.Id == order.Slot);
        _attempts.Add(attempt);
        _attempts.RemoveRange(0, Math.Max(0, _attempts.Count - MaxAttempts));
        return attempt;
    }

    private string? TakeSnapshots(Attempt attempt, ClusterOrder order, ClusterMap map, in Moment now, out string? refusal)
    {
        ILookup<int, long> barriers = order.Barriers.ToLookup(one => one.Group, one => one.Slot);
        string? wait = setup.Recovered.Where(log => !log.Value.IsTombstone && log.Key != GroupId.Directory)
            .Select(log => $"Group {log.Key} has a log here, and is not open; see 'dike status'.").FirstOrDefault();
        Dictionary<GroupId, Slot> saved = [];
        int taking = 0;
        refusal = null;
        foreach (GroupHost host in groups.All.Where(host => host != groups.Directory))
        {
            GroupId group = host.Description.Group;
            GroupSummary replica = host.Summary;
            long barrier = host.IsSharedLog ? BarrierOfLog(host, barriers, map) : barriers[group.Value].FirstOrDefault(long.MaxValue);
            if (host.IsHalted)
            {
                return refusal = $"Its replica of group {group} has halted. Repair it, or run 'dike reseed'.";
            }

            // While a snapshot is under way, the log may not name the latest one yet. A busy node always has some under way.
            if (!replica.IsTakingSnapshot)
            {
                attempt.Named[(group, replica.Id)] = replica.Snapshot;
            }

            saved[group] = attempt.Named.GetValueOrDefault((group, replica.Id));
            if (saved[group].Value >= barrier)
            {
                continue;
            }

            wait ??= barrier == long.MaxValue
                ? $"{(host.IsSharedLog ? "A ring of the shared log" : $"Ring '{host.Description.Ring}'")} has just been created, split or deleted."
                : $"Group {group} has yet to save a snapshot. {host.SnapshotFailure ?? replica.Fault ?? DeployOf(replica)}".TrimEnd();
            if (replica.Applied.Value >= barrier && !host.IsBlocked && taking++ < SnapshotsAtOnce)
            {
                host.Step(static (core, _, moment, outputs) => core.TakeSnapshot(isForced: true, moment, outputs), 0, now);
            }
        }

        attempt.Saved = saved;
        return wait;
    }

    /// <summary>It runs in the snapshot store's queue, which ends before the data directory closes.</summary>
    private sealed record Attempt(long Id, PurgeFiles Step) : SnapshotRequest
    {
        private volatile string? _wait = "Its files are being rewritten.";
        private volatile string? _failure;
        private volatile IReadOnlyDictionary<GroupId, Slot>? _running;

        public override bool IsLong => true;

        /// <summary>For each replica, the last snapshot that its synced log was seen to name.</summary>
        public Dictionary<(GroupId, ReplicaId), Slot> Named { get; } = [];

        public Dictionary<GroupId, Slot> Saved { get; set; } = [];

        public string? Failure => _failure;

        public string? Continue(ISnapshotRunner runner)
        {
            if (_running is null && _wait is not null)
            {
                _running = Saved;
                runner.Run(GroupId.Directory, this);
            }

            return _wait;
        }

        public override SnapshotAnswer? Run(GroupId group, ISnapshotStore store)
        {
            try
            {
                _wait = Step(_running!);
            }
            catch (IOException error) when (DiskFullException.IsCauseOf(error))
            {
                _wait = error.Message;
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                _failure = error.Message;
            }

            _running = null;
            return null;
        }
    }
}
