using System.Collections.Immutable;
using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Replicated;

namespace Dike.Node.Shards;

/// <summary>Opens and closes the groups of the rings that the map gives this node's shared logs. Owned by the shard.</summary>
/// <param name="setup">The node.</param>
/// <param name="groups">Its groups.</param>
/// <param name="opener">Keeps the list of those that cannot be opened.</param>
/// <param name="control">Has the map.</param>
internal sealed class HostedGroups(ShardSetup setup, GroupTable groups, GroupOpener opener, NodeControl control)
{
    // The map that each log has followed.
    private readonly Dictionary<GroupHost, ClusterMap> _followed = [];

    // The rings whose machines this build lacks, with their logs.
    private readonly Dictionary<AssignedRing, GroupHost> _dropped = [];

    /// <summary>A log that is on its apply shard follows in a later turn.</summary>
    public void Follow(in Moment now)
    {
        if (control.Hosting is not { } map)
        {
            return;
        }

        foreach (GroupHost log in groups.SharedLogs)
        {
            if (_followed.GetValueOrDefault(log) != map && !log.IsBusy)
            {
                _followed[log] = map;
                Follow(log, map.RingsOf(log.Description.Group.Value), now);
            }
        }
    }

    /// <summary>Whether a dropped machine has left data shows only when its log has loaded a recent state.</summary>
    public void Tick()
    {
        foreach (GroupHost gone in _followed.Keys.Where(log => groups.Find(log.Description.Group.Value) != log).ToArray())
        {
            _followed.Remove(gone);
        }

        foreach ((AssignedRing ring, GroupHost log) in _dropped.ToArray())
        {
            if (!_followed.TryGetValue(log, out ClusterMap? map) || map.IsDeleted(ring.Group))
            {
                _dropped.Remove(ring);
                opener.Forget(ring.Group);
            }
            else if (log is { IsBusy: false, IsHalted: false })
            {
                opener.NoteDropped(ring.Group, DroppedMachine.Problem(ring.Name, ring.Machine, IsEmpty(ring, log)));
            }
        }
    }

    private static bool IsEmpty(AssignedRing ring, GroupHost log) =>
        log.Summary is { HasCaughtUp: true } or { Deploy.Stage: DeployStage.Standby }
        && log.Core.AppliedRing.Rings.OfGroup(ring.Group)?.Tables is null
            or { States.Count: 0, Timers.Count: 0, Outbox.Count: 0, Events.Retained.Count: 0, Transactions.IsIdle: true };

    private void Follow(GroupHost log, ImmutableArray<AssignedRing> assigned, in Moment now)
    {
        // Its leader may have a ring to take in or to let go.
        log.Touch();
        foreach (GroupHost gone in log.Hosted.Where(host => !assigned.Any(ring => ring.Group == host.Description.Group.Value)).ToArray())
        {
            gone.Step(static (core, _, _, outputs) => core.Dismiss(outputs), 0, now);
            groups.Remove(gone);
            control.MarkChanged();
        }

        AssignedRing[] added = [.. assigned.Where(ring => groups.Find(ring.Group) is null && !_dropped.ContainsKey(ring))];
        Array.ForEach(added, ring => Open(log, ring));
        if (added.Length > 0)
        {
            control.MarkChanged();
            control.Liveness.Brief(log, now);
        }
    }

    private void Open(GroupHost log, AssignedRing ring)
    {
        if (setup.Machines.Find(ring.Machine) is not { } type)
        {
            _dropped.Add(ring, log);
            opener.NoteUnknownMachine(ring.Name, ring.Machine, [new(ring.Group)], isEmpty: false);
            return;
        }

        GroupOptions options = setup.RingLimits?.Apply(setup.GroupOptions, ring.Machine, partitions: 1) ?? setup.GroupOptions;
        groups.Add(new GroupHost(log.Core.Log.Host(new HostedRing(ring.Group, ring.Name, ring.Machine, type.Contract.Scope), options), log));
        NodeLog.GroupsOpened(setup.Logger, setup.Identity.Name, 1, ring.Name, ring.Machine, log.Records.Durability);
    }
}
