using System.Text.Json;
using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Planning;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards.Scaling;

/// <summary>The part of a turn that follows the cluster map, and passes inputs and ticks to the parts that act on it. Owned by the shard.</summary>
internal sealed class ClusterSide
{
    private const int LookTicks = 5;

    /// <summary>While a split prepares, its ring serves, and a look in every turn would slow the calls.</summary>
    private const int SplitLookMs = 20;

    private readonly ShardSetup _setup;
    private readonly ScalingSetup _scaling;
    private readonly GroupTable _groups;
    private readonly NodeControl _control;
    private readonly MapGossip _gossip;
    private readonly MoveDriver _driver;
    private readonly ClusterController _controller;
    private readonly NodePurge _purge;
    private readonly SplitDriver _splits;
    private readonly ChildElections _elections;
    private long _splitLookMs = long.MinValue;
    private ClusterMap? _seen;
    private ClusterMap? _reaped;
    private int _untilLook;
    private bool _haveNodesChanged;

    public ClusterSide(
        ShardSetup setup, GroupTable groups, NodeControl control, ReplicaReaper reaper, SplitDriver splits,
        Action<CallReceived, Moment> submit)
    {
        _splits = splits;
        (_setup, _scaling, _groups, _control, Reaper) = (setup, setup.Scaling!, groups, control, reaper);
        _gossip = new MapGossip(setup, _scaling, control);
        _elections = new ChildElections(setup, groups, control, _gossip);
        _purge = new NodePurge(setup, groups);
        _driver = new MoveDriver(setup, groups, control, _gossip);
        _controller = new ClusterController(setup, _scaling, control, _gossip, new DirectoryWriter(submit));
    }

    public ReplicaReaper Reaper { get; }

    /// <summary>Whether callers may be waiting for the next step of a split.</summary>
    public bool IsSplitUrgent => _control.Map is { } map
        && (map.Split is { Phase: > DikeSplitPhase.Preparing } || !_splits.HasSeen(map) || _elections.IsBusy);

    /// <summary>Takes the newest map, from this node's replica of the directory or from a peer.</summary>
    /// <returns>Whether it is new.</returns>
    public bool Follow(in Moment now)
    {
        Guid cluster = _setup.Membership.ClusterId;
        if (_groups.Directory is { IsTouched: true, IsHalted: false } host && host.Core.AppliedRing.States.Find("") is DirectoryMachine own
            && own.Layout?.ClusterId == cluster && own.Version > (_scaling.Maps.Of(cluster)?.Version ?? 0))
        {
            _scaling.Maps.Offer(ClusterMap.Of(own), cluster);
        }

        // A node that the map dismisses is about to be stopped, and keeps its data.
        if (_scaling.Maps.Of(cluster) is not { } map || map == _seen || (_seen = map).Dismissal(_setup.Identity, _control.Liveness.Core.Self) != null)
        {
            return false;
        }

        if (_control.Map is { } before)
        {
            NoteNodes(before.Layout, map.Layout);

            // Clients then plan their transactions for the new partitions before a node aborts one.
            _haveNodesChanged |= before.Split is not null && map.Split is null;
            foreach (GroupPlacement group in map.Layout.Groups.Where(one => one.IsRecovering()))
            {
                if (before.Find(group.Group)?.Configuration != group.Configuration)
                {
                    ClusterLog.Recovering(_setup.Logger, _setup.Identity.Name, group.Group, group.Members[0].Node);
                }
            }
        }

        _control.Follow(map, now);
        _untilLook = 0;
        return true;
    }

    public void Handle(ScalingInput input, in Moment now)
    {
        switch (input)
        {
            case NoteReceived note:
                _gossip.Receive(note);
                break;
            case MapReceived map:
                _gossip.Receive(map);
                break;
            case ClaimReceived claim:
                _controller.Add(claim.Claim);
                break;
            case ClusterOrderReceived order when TryAnswer(order, now) is { } answer:
                order.Sink.Answer(answer);
                break;
            case ClusterOrderReceived order:
                _controller.Add(order, now.MonotonicMs);
                break;
        }
    }

    /// <summary>Without a durable map, a restart could bring back an older one, by which the new replica would be deleted.</summary>
    public bool Admits(int group, Invite invite) => _control.Map is not { } map || (_scaling.Maps.IsDurable && Reaper.Admits(map, group, invite));

    /// <summary>Whether a node has said that it must not lead, as one does that stops.</summary>
    public bool HasResigned(string node) => _control.Places.IndexOf(node) is >= 0 and int place && _gossip.NoteOf(place) is { MayLead: false };

    public void Tick(in Moment now)
    {
        if (_control.Map is { } map && (--_untilLook <= 0 || _driver.IsBusy || !_control.IsMapCurrent))
        {
            _untilLook = LookTicks;
            _control.IsMapCurrent = _control.IsMapCurrent || _groups.Directory is { IsHalted: false, Core.HasCaughtUp: true }
                || _gossip.Notes.Any(note => note.IsCurrent && note.MapVersion <= map.Version);

            _gossip.Say(MakeNote(map, now));
            _scaling.Maps.WriteLate();
        }

        UpdateBuilds(isTick: true);
        _gossip.Tick();
        _controller.Tick(_groups.Directory, now);
    }

    /// <summary>Call in every turn after its inputs, and again after the groups' turns if it <see cref="IsSplitUrgent"/>.</summary>
    public void AdvanceSplit(in Moment now)
    {
        if (_control.Map is not { Directory.LastSplit: not null } map || (now.MonotonicMs < _splitLookMs && !IsSplitUrgent))
        {
            return;
        }

        _splitLookMs = now.MonotonicMs + SplitLookMs;
        bool isNewPhase = !_splits.HasSeen(map);
        if (_splits.Look(map, _controller.Splits.WindsDown(map, now), now) || (isNewPhase && map.Split is not null))
        {
            // The note names the new map, which the nodes without a replica of the directory then fetch.
            _gossip.SayAtOnce(MakeNote(map, now));
        }

        _elections.Follow(map, now);
        _controller.AdvanceSplit(_groups.Directory, map, now);
    }

    /// <summary>The copy of a replica has ended. The map may have given its children up meanwhile.</summary>
    public void Copied(PartitionCopied answer, in Moment now)
    {
        _splits.Copied(answer, now);
        _reaped = null;
    }

    /// <summary>Call after the map's new groups are open and the routes are published.</summary>
    public void EndTurn()
    {
        if (_control.Map is { } map && map != _reaped)
        {
            Reaper.Follow(_reaped = map);
        }

        if (!_scaling.Builds.IsSettled)
        {
            UpdateBuilds(isTick: false);
        }

        if (!_control.Liveness.MayLead)
        {
            _gossip.Resign();
        }

        if (_haveNodesChanged)
        {
            _haveNodesChanged = false;
            _scaling.OnNodesChanged();
        }
    }

    private NodeNote MakeNote(ClusterMap map, in Moment now)
    {
        // Leadership does not return to a host that would keep the group's effects waiting.
        bool mayLead = _control.Liveness.MayLead && _setup.GroupOptions.Work?.Phase is null or HostPhase.Running;
        return new NodeNote(_scaling.Claim(), map.Version, _control.IsMapCurrent, mayLead, _driver.Look(map, now)) { Split = _splits.News };
    }

    private void NoteNodes(ClusterLayout before, ClusterLayout after)
    {
        foreach (LayoutNode gone in before.Nodes.ExceptBy(after.Nodes.Select(node => node.Id), node => node.Id))
        {
            _gossip.Forget(gone.Place);
            ClusterLog.NodeChanged(_setup.Logger, _setup.Identity.Name, gone.Name, gone.Id, "Removed");
        }

        foreach (LayoutNode node in after.Nodes)
        {
            LayoutNode? known = before.Nodes.FirstOrDefault(other => other.Id == node.Id);
            _haveNodesChanged |= known?.Address != node.Address && known?.Address != "";
            if (known?.State != node.State)
            {
                string state = node.State.ToString();
                ClusterLog.NodeChanged(_setup.Logger, _setup.Identity.Name, node.Name, node.Id, state);
            }
        }
    }

    /// <summary>Answers what this node can answer or refer by itself; null for an order that the controller takes.</summary>
    private CallResult? TryAnswer(ClusterOrderReceived input, in Moment now)
    {
        string? leader = _control.LeaderOf(0);
        bool isLeader = leader == _setup.Identity.Name;
        return (input.Order, _control.Map) switch
        {
            ({ Action: ClusterAction.Snapshot }, _) => Snapshot(input, now),
            ({ Action: ClusterAction.Inspect }, _) => Inspect(input),
            (_, null) => Answer.NoQuorum(input.Ticket, "This node has no cluster map yet."),
            ({ Action: ClusterAction.Purge }, { } map) => _purge.Answer(input, map, now),
            ({ Action: ClusterAction.Status } order, { } map) when isLeader || leader is null || order.IsRepeat => input.Done(
                map.Version,
                JsonSerializer.SerializeToUtf8Bytes(StatusOf(map), ClusterJson.Default.ClusterStatus)),
            _ when !isLeader => Answer.NotLeader(input.Ticket, leader),
            _ when !_gossip.HasAllNotes => Answer.NoQuorum(input.Ticket, "A node that is connected has not fetched the cluster map yet."),
            _ => null,
        };
    }

    private ClusterStatus StatusOf(ClusterMap map)
    {
        ClusterStatus status = new LayoutStatus(map.Layout, _gossip.Facts(map.Layout)).Make(map.Version);
        return status with
        {
            Split = _controller.Splits.Describe(map),
            WaitsFor = map.Split is { } split ? $"ring '{split.Ring}' is being split" : status.WaitsFor,
        };
    }

    private CallResult Inspect(ClusterOrderReceived input)
    {
        if (_groups.Find(input.Order.Number) is not { } host)
        {
            return input.Done(0);
        }

        ReplicaPosition position = host.Core.Log.Orders.SeePosition(host.Core.AppliedRing);
        position = position with { IsSound = position.IsSound && !host.IsHalted };
        return input.Done(0, JsonSerializer.SerializeToUtf8Bytes(position, ClusterJson.Default.ReplicaPosition));
    }

    private CallResult Snapshot(ClusterOrderReceived input, in Moment now)
    {
        if (_groups.Find(input.Order.Number) is not { IsHalted: false } host)
        {
            // It has moved away or halted since the client listed it.
            return input.Done(input.Order.Slot);
        }

        long saved = (host.Core.Log.Replica.Snapshot?.Slot ?? Slot.None).Value;
        string? damage = _setup.Snapshots.Shortage == NodeStatus.DamagedStore ? NodeStatus.DamagedStore : null;
        if (saved < input.Order.Slot && (_setup.Store.Shortage ?? damage ?? host.Summary.Fault ?? host.Summary.Deploy?.Text) is { } reason)
        {
            return input.Refused("no-snapshot", reason);
        }

        if (saved < input.Order.Slot && host.Core.Log.Snapshots.Failure is { } failure && failure.Unexportable.Value >= input.Order.Slot)
        {
            return input.Refused("no-snapshot", failure.Text);
        }

        if (saved < input.Order.Slot)
        {
            host.Step(static (core, _, moment, outputs) => core.TakeSnapshot(isForced: true, moment, outputs), 0, now);
        }

        return input.Done(saved);
    }

    private void UpdateBuilds(bool isTick)
    {
        IEnumerable<string> nodes = _control.Places.Names.Where(name => _control.Map?.Layout.FindNode(name)?.State != NodeState.Drained);
        _scaling.Builds.Update([.. nodes.Select(name => (name, _control.Liveness.Core.BuildOf(_control.Places.IndexOf(name))))], isTick);
    }
}
