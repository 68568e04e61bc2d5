using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Snapshots;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards.Scaling;

/// <summary>
/// Deletes the replicas that the map no longer needs here, and says when a group may get a new one. A deletion writes a tombstone, waits
/// for its sync, and then drops the snapshots. Owned by the shard.
/// </summary>
internal sealed class ReplicaReaper(ShardSetup setup, GroupTable groups, GroupOpener opener, TurnJournal journal)
{
    private readonly SortedDictionary<int, ConfigurationId> _doomed = [];

    // A crash may have come between a tombstone and its purge, so every start purges again.
    private readonly SortedDictionary<int, LogPosition?> _unsynced =
        new(setup.Recovered.Where(pair => pair.Value.IsTombstone).ToDictionary(pair => pair.Key.Value, _ => (LogPosition?)null));

    private readonly HashSet<int> _purging = [];
    private ClusterMap? _map;

    public void Follow(ClusterMap map)
    {
        Invariant.Require(map.Version >= (_map?.Version ?? 0), $"map {map.Version} follows map {_map?.Version}");
        _map = map;
        IEnumerable<int> here = groups.All.Select(host => host.Description.Group.Value)
            .Concat(setup.Recovered.Where(pair => !pair.Value.IsTombstone).Select(pair => pair.Key.Value))
            .Concat(setup.Snapshots.Orphans.Where(group => !setup.Recovered.ContainsKey(group)).Select(group => group.Value))
            .Concat(opener.NotOpened.Where(group => map.LogOf(group) == group));
        foreach (int group in here)
        {
            if (map.IsDeleted(group))
            {
                _doomed[group] = ConfigurationOf(group);
            }
            else if (map.Find(group) is { Configuration: > 0 } placement && !IsNeeded(map, placement))
            {
                // A replica that is ahead of the map waits for a newer one.
                Doom(group, new ConfigurationId(placement.Configuration));
            }
        }
    }

    /// <summary>
    /// Whether a learner may follow this invitation now. The map must name this node in the invitation's configuration: no later map lets it
    /// delete the replica before that configuration has ended.
    /// </summary>
    public bool Admits(ClusterMap map, int group, Invite invite)
    {
        if (map.Find(group) is not { } placement || placement.Configuration != invite.Configuration.Value || !placement.Needs(setup.Identity.Name)
            || _doomed.ContainsKey(group) || _unsynced.ContainsKey(group) || _purging.Contains(group))
        {
            return false;
        }

        RecoveredState state = StateOf(group);
        GroupHost? host = groups.Find(group);
        bool exists = host is not null || (setup.Recovered.ContainsKey(new GroupId(group)) && !state.IsTombstone);
        if (exists && state.Self != invite.Here.Id && (host is not { IsHalted: false } || state.IsVoter || state.HasLeft))
        {
            // It has left the group and is wanted back before it was deleted. A reseed must not keep its state.
            Doom(group, invite.Configuration);
            return false;
        }

        return state.Configuration.CompareTo(invite.Configuration) <= 0;
    }

    /// <summary>Call before any group has an input in this turn.</summary>
    /// <returns>Whether a replica was deleted.</returns>
    public bool Sweep()
    {
        if (_doomed.Count + _unsynced.Count == 0)
        {
            return false;
        }

        foreach ((int group, LogPosition? known) in _unsynced.ToArray())
        {
            LogPosition position = known ?? journal.Appended;
            _unsynced[group] = position;
            if (journal.IsSynced(position))
            {
                Invariant.Require(StateOf(group).IsTombstone, $"group {group} is here again before its snapshots are purged");
                _unsynced.Remove(group);
                _purging.Add(group);
                setup.Marks.Clear(new GroupId(group));
                setup.Finished.Forget(new GroupId(group));
                setup.Snapshots.Run(new GroupId(group), new PurgeSnapshots(IsLast: false));
            }
        }

        // Callers still wait for the values of running reply delegates.
        int[] ready = [.. _doomed.Keys.Where(group => groups.Find(group) is not { } host || !IsInUse(host))];
        Array.ForEach(ready, Delete);
        return ready.Length > 0;
    }

    public void Purged(GroupId group, SnapshotsPurged answer)
    {
        Invariant.Require(_purging.Contains(group.Value) && groups.Find(group.Value) is null, $"group {group} is purged while it is in use");
        if (answer.IsLast)
        {
            _purging.Remove(group.Value);
        }
        else
        {
            setup.Snapshots.Run(group, new PurgeSnapshots(IsLast: true));
        }
    }

    /// <summary>A node that is invited again after a forced recovery must not bring its former log.</summary>
    private bool IsNeeded(ClusterMap map, GroupPlacement placement) => placement.Needs(setup.Identity.Name)
        && (placement.IsRecovering() || !map.HasGivenUp(placement.Group, setup.Identity.Name, ConfigurationOf(placement.Group).Value));

    private static bool IsInUse(GroupHost host) => host.IsBusy || host.RunningReplies > 0 || host.Hosted.Exists(ring => ring.RunningReplies > 0);

    private RecoveredState StateOf(int group) =>
        groups.Find(group)?.Core.Log.Replica.Checkpoint(0).State ?? setup.Recovered.GetValueOrDefault(new GroupId(group), RecoveredState.Empty);

    private ConfigurationId ConfigurationOf(int group) => groups.Find(group)?.Summary.Configuration ?? StateOf(group).Configuration;

    private void Doom(int group, ConfigurationId without)
    {
        if (ConfigurationOf(group).CompareTo(without) <= 0)
        {
            _doomed[group] = without;
        }
    }

    private void Delete(int group)
    {
        _doomed.Remove(group, out ConfigurationId configuration);
        RecoveredState state = StateOf(group);
        Invariant.Require(
            groups.Find(group) is null || !state.IsVoter || state.Configuration.CompareTo(configuration) < 0 || _map?.IsDeleted(group) == true,
            $"group {group} votes in configuration {state.Configuration}, which is not known to have ended");
        RecoveredState tombstone = RecoveredState.Tombstone(new ConfigurationId(Math.Max(configuration.Value, state.Configuration.Value)));
        if (groups.Find(group) is { } host)
        {
            host.Close();
            host.Core.AppliedRing.Tables.Release();
            groups.Remove(host);
            NodeMetrics.Groups.Add(-1, NodeMetrics.Of(host.Records.Durability), NodeMetrics.Node(setup.Identity.Name));
        }

        opener.Forget(group);
        setup.Recovered[new GroupId(group)] = tombstone;
        journal.Records.Add(new LogRecord(new GroupId(group), new CheckpointWrite(0, tombstone, Slot.None)));
        _unsynced[group] = null;
        ClusterLog.ReplicaDeleted(setup.Logger, setup.Identity.Name, group);
    }
}

/// <summary>Drops all snapshots of a deleted replica. It passes both of the runner's queues, so no request of that replica is left.</summary>
internal sealed record PurgeSnapshots(bool IsLast) : SnapshotRequest
{
    public override bool IsLong => IsLast;

    public override SnapshotAnswer? Run(GroupId group, ISnapshotStore store)
    {
        if (IsLast)
        {
            store.DropBehind(group, Slot.None);
        }

        return new SnapshotsPurged(IsLast);
    }
}

internal sealed record SnapshotsPurged(bool IsLast) : SnapshotAnswer;
