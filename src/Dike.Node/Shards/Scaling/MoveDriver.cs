using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Paxos;

namespace Dike.Node.Shards.Scaling;

/// <summary>
/// Carries out the map for the groups that this node leads: changes members and hands leadership over. It keeps nothing that the next
/// leader would need. Owned by the shard.
/// </summary>
internal sealed class MoveDriver(ShardSetup setup, GroupTable groups, NodeControl control, MapGossip gossip)
{
    private const int MostTransfersInLook = 16;

    /// <summary>Keeps a note within the smallest frame. The rest follows once the map has these.</summary>
    private const int MostObservations = 100;

    private readonly TransferBackoff _backoff = new(pauseMs: 4 * (long)setup.ElectionTimeout.TotalMilliseconds);
    private int _transfersLeft;

    /// <summary>Whether the last look found a move to drive.</summary>
    public bool IsBusy { get; private set; }

    public static ImmutableArray<PlacedReplica> MembersOf(ImmutableArray<Member> members) =>
        [.. members.OrderByDescending(member => member.Priority).Select(member => new PlacedReplica(member.Node, member.Incarnation))];

    public GroupNews Look(ClusterMap map, in Moment now)
    {
        (List<int> unready, List<int> quiesced, List<Observation> observed) = ([], [], []);
        (_transfersLeft, IsBusy) = (MostTransfersInLook, false);
        foreach (GroupHost host in groups.All)
        {
            (GroupSummary core, int group) = (host.Summary, host.Description.Group.Value);
            if (host.IsHalted || host.IsBlocked || !core.HasCaughtUp)
            {
                unready.Add(group);
            }

            if (host.IsHalted || host.IsBlocked || map.Find(group) is not { } placement)
            {
                continue;
            }

            _backoff.Follow(placement);
            if (TryRecover(host, placement, now) || !core.IsLeader)
            {
                continue;
            }

            // A quorum of this configuration has elected it, and that quorum holds the whole earlier log: replicas that left may be deleted.
            if (core.Configuration.Value > placement.Configuration && observed.Count < MostObservations)
            {
                observed.Add(new Observation(group, core.Configuration.Value, MembersOf(core.Members)));
            }
            else if (core.Configuration.Value == placement.Configuration)
            {
                host.WhenFree(later => Drive(host, placement, map, later), now);
            }

            if (map.HasDeletingRings)
            {
                quiesced.AddRange(host.Hosted.Prepend(host).Where(ring => IsQuiesced(ring, map)).Select(ring => ring.Description.Group.Value));
            }
        }

        return new GroupNews([.. unready], [.. quiesced], [.. observed]);
    }

    /// <summary>A busy shared log always holds inputs, so only the calls of this ring count.</summary>
    private static bool IsQuiesced(GroupHost host, ClusterMap map)
    {
        int group = host.Description.Group.Value;
        bool holdsInput = host.Loan?.Held.Exists(held => !host.IsHosted || (held.Request as CallReceived)?.Call.Group == group) == true;
        return map.IsDeleting(group) && host.Summary.IsDrained && !holdsInput && !DeletedRings.OwesWork(host);
    }

    private bool TryRecover(GroupHost host, GroupPlacement placement, in Moment now)
    {
        if (!placement.IsRecovering() || placement.Members[0] != new PlacedReplica(setup.Identity.Name, setup.Identity.Incarnation)
            || !placement.WasRecoveredSince(host.Summary.Configuration.Value))
        {
            return false;
        }

        host.Step(
            static (core, id, moment, outputs) => core.Log.Obey(static (orders, next, does) => orders.ForceAlone(next, does), id, moment, outputs),
            new ConfigurationId(placement.Configuration),
            now);
        return true;
    }

    private void Drive(GroupHost host, GroupPlacement placement, ClusterMap map, in Moment now)
    {
        // The group may have been on its shard since the look.
        if (map != control.Map || host.IsHalted || !host.Core.IsLeader || host.Core.Log.Members.Configuration.Value != placement.Configuration)
        {
            return;
        }

        string self = setup.Identity.Name;
        if (placement.Next.IsEmpty)
        {
            bool isSplitting = map.Split is { } split && (split.HasParent(placement.Group) || map.LogOf(split.FirstParent) == placement.Group);
            if (!isSplitting && placement.Group != 0 && placement.Desired[0] != self && (placement.IsPinned || !map.Layout.IsPaused))
            {
                TryTransfer(host, placement, [placement.Desired[0]], now);
            }

            return;
        }

        // A leader that stays is elected again at once. One that leaves would cost the group an election.
        IsBusy = true;
        if (placement.Next.Contains(self) || !TryTransfer(host, placement, placement.Next, now))
        {
            ImmutableArray<MemberPlace> wanted = [.. placement.Next.Select(node => new MemberPlace(node, IncarnationOf(node, host, map)))];
            host.Step(static (core, places, _, _) => core.Log.Members.Keeper.Want(places, renews: true), wanted, now);
        }
    }

    /// <summary>A member whose node is down stays as it is, even if the node has a new data directory: the move must not wait for it.</summary>
    private ulong IncarnationOf(string node, GroupHost host, ClusterMap map)
    {
        Member member = host.Core.Log.Members.Current.FirstOrDefault(one => one.Node == node);
        bool isUp = control.Liveness.IncarnationOf(control.Places.IndexOf(node)) != 0;
        return member.Id != ReplicaId.None && !isUp ? member.Incarnation : map.Layout.FindNode(node)?.Incarnation ?? 0;
    }

    private bool TryTransfer(GroupHost host, GroupPlacement placement, ImmutableArray<string> candidates, in Moment now)
    {
        if (_transfersLeft == 0 || !_backoff.Allows(placement.Group, now.MonotonicMs) || host.Core.Log.Replica.IsTransferring
            || host.Core.Log.Members.IsChanging)
        {
            return host.Core.Log.Replica.IsTransferring;
        }

        foreach (string node in candidates.Where(node => gossip.CanLead(node, placement)))
        {
            if (!host.Core.Log.TryDrain(now.MonotonicMs))
            {
                IsBusy = true;
                return true;
            }

            host.Step(static (core, to, moment, outputs) => core.Transfer(to, moment, outputs), node, now);
            if (host.Core.Log.Replica.IsTransferring)
            {
                _backoff.NoteAttempt(placement, now.MonotonicMs);
                _transfersLeft--;
                return true;
            }
        }

        return false;
    }
}
