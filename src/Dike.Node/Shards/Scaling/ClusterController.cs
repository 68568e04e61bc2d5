using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Planning;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Shards.Scaling;

/// <summary>
/// Runs at the directory's leader. Each round folds notes, claims and one order into the layout, plans, and commits the difference. All that
/// must outlive this leader is in the layout. Owned by the shard.
/// </summary>
internal sealed class ClusterController(ShardSetup setup, ScalingSetup scaling, NodeControl control, MapGossip gossip, DirectoryWriter writer)
{
    /// <summary>A generous size of one placement, which keeps an update within a batch.</summary>
    private const int PlacementBytes = 1024;

    private const int IdleTicks = 10;

    private readonly SortedDictionary<string, NodeClaim> _claims = new(StringComparer.Ordinal);
    private readonly Queue<(ClusterOrderReceived Input, long DeadlineMs)> _orders = new();
    private readonly HashSet<(int Node, string Result)> _reported = [];
    private (long Version, long Notes) _seen;
    private (long Version, string Nodes) _planned = (0, "");
    private long _ticks;

    public SplitController Splits { get; } = new(setup, gossip, writer);

    public void Add(NodeClaim claim) => _claims[claim.Name] = claim;

    public void Add(ClusterOrderReceived order, long nowMs) => _orders.Enqueue((order, nowMs + order.Order.TimeoutMs));

    public void Tick(GroupHost? directory, in Moment now)
    {
        if (directory is not
            { IsHalted: false, Core: { IsLeader: true, HasCaughtUp: true, AppliedRing.Version.Number: >= FeatureLevels.Layout } core })
        {
            (_ticks, _planned) = (0, (0, ""));
            _claims.Clear();
            Splits.Rest();
            while (NextOrder(now.MonotonicMs) is { } order)
            {
                order.Sink.Answer(Answer.NotLeader(order.Ticket, control.LeaderOf(0)));
            }

            return;
        }

        _ticks++;
        if (writer.IsBusy)
        {
            return;
        }

        if (control.Map is not { } map)
        {
            DirectoryMachine machine = core.AppliedRing.States.Find("") as DirectoryMachine ?? new();
            ClusterLayout first = NodeRules.Begin(machine, setup.Membership, MoveDriver.MembersOf(core.Log.Members.Current), setup.Superseded());
            writer.Update(machine.Version, first, _ => { }, now);
        }
        else if (FirstOrder(now.MonotonicMs) is { Order.IsAboutSplit: true })
        {
            Splits.Obey(_orders.Dequeue().Input, map, now);
        }
        else if (_orders.Count + _claims.Count > 0 || _seen != (map.Version, gossip.Changes) || _ticks % IdleTicks == 0)
        {
            _seen = (map.Version, gossip.Changes);
            Round(map, now);
        }
    }

    /// <summary>Called in every turn of a split, because its ring's callers wait for each phase.</summary>
    public void AdvanceSplit(GroupHost? directory, ClusterMap map, in Moment now)
    {
        // An operator's order to cancel comes first.
        if (directory is { IsHalted: false, Core: { IsLeader: true, HasCaughtUp: true } } && !writer.IsBusy && _orders.Count == 0)
        {
            Splits.Advance(map, now);
        }
    }

    private void Round(ClusterMap map, in Moment now)
    {
        ClusterFacts facts = gossip.Facts(map.Layout) with
        {
            Growing = [.. Undersized(map.Layout).Select(ring => ring.Name)],
            Gathered = [.. scaling.DeclaredReplicas.Keys.Where(setup.Machines.IsAddedRing)],
        };
        ClusterLayout layout = GrowDeclared(ReplaceOverdue(AdmitClaims(NodeRules.Advance(TakeNotes(map, now.UtcTicks), facts), facts), facts));
        ClusterOrderReceived? order = NextOrder(now.MonotonicMs);
        CallResult? refusal = null;
        if (order is not null)
        {
            Ruling ruling = RefuseForProcedures(order.Order, layout) ?? Judge(order.Order, layout, facts, now.UtcTicks);
            layout = ruling.Layout ?? layout;
            refusal = ruling.Layout is null ? order.Refused(ruling.Code, ruling.Reason) : null;

            // A repeat is refused only after a commit, which proves that the map is current and voids an earlier attempt's proposal.
            if (refusal is not null && !order.Order.IsRepeat)
            {
                order.Sink.Answer(refusal);
                order = null;
            }
        }

        string nodes = string.Join(',', layout.Nodes.Select(node => Signature(node, facts[node.Name])));
        if (!ReferenceEquals(layout, map.Layout) || _planned != (map.Version, nodes))
        {
            layout = Planner.Plan(layout, facts, startsOver: nodes != _planned.Nodes);
            _planned = (map.Version, nodes);
        }

        // A move of one of its parents would cancel a split.
        layout = MoveScheduler.Schedule(layout, facts, map.Split is null ? scaling.MaxMoves : 0);
        if (order is not null || !ReferenceEquals(layout, map.Layout))
        {
            LayoutInvariants.Require(map, layout);

            // What does not fit is planned or reported again. An order's placement is pinned, so it is never left out.
            IEnumerable<GroupPlacement> changed = layout.Groups.Where(group => group != map.Find(group.Group))
                .OrderByDescending(group => (group.IsPinned, !group.Next.IsEmpty))
                .Take(setup.TargetFrameBytes / PlacementBytes);
            writer.Update(map.Version, layout with { Groups = [.. changed] }, result => Committed(result, order, refusal, map.Version + 1), now);
        }
    }

    private static string Signature(LayoutNode node, NodeFacts facts) =>
        $"{node.Name} {node.State} {node.Zone} {facts.CanReceive} {facts.Build?.Machines.Sum(machine => (long)machine.Version)}";

    private void Committed(CallResult result, ClusterOrderReceived? order, CallResult? refusal, long version)
    {
        _planned = result.Status == CallStatus.Done ? _planned : (0, "");
        order?.Answer(result, refusal ?? order.Done(version));
    }

    private ClusterOrderReceived? NextOrder(long nowMs) => FirstOrder(nowMs) is null ? null : _orders.Dequeue().Input;

    /// <summary>The oldest order whose caller still waits. It stays in the queue.</summary>
    private ClusterOrderReceived? FirstOrder(long nowMs)
    {
        while (_orders.TryPeek(out (ClusterOrderReceived Input, long DeadlineMs) next))
        {
            if (nowMs < next.DeadlineMs)
            {
                return next.Input;
            }

            _orders.Dequeue();
            next.Input.Sink.Answer(Answer.Expired(next.Input.Ticket));
        }

        return null;
    }

    private Ruling? RefuseForProcedures(ClusterOrder order, ClusterLayout layout) =>
        order is { Action: ClusterAction.DeleteRing, IsForced: false } && layout.FindRing(order.Ring) is { } ring
        && setup.Machines.ProcedureRings.RefuseDeletion(ring.Name, ring.Machine) is { } reason
            ? new Ruling(null, ProcedureRings.Code, reason)
            : null;

    private Ruling Judge(ClusterOrder order, ClusterLayout layout, ClusterFacts facts, long utcTicks) =>
        order.Action == ClusterAction.DeleteRing && scaling.DeclaredReplicas.ContainsKey(order.Ring) && !order.IsForced
        && scaling.Builds.Lacking(order.Ring).Length == 0
            ? new Ruling(
                null,
                "ring-declared",
                $"Node '{setup.Identity.Name}' declares this ring, and would create it again at its next start. "
                + (setup.Machines.IsAddedRing(order.Ring)
                    ? "First deploy a build that registers its machine with AddStateMachine in place of AddRing, and sets no Partitions or Replicas."
                    : $"Remove Partitions and Replicas from Dike:StateMachines:{order.Ring} on all nodes first."))
            : new OrderRules(layout, facts, utcTicks).Judge(order);

    private ClusterLayout TakeNotes(ClusterMap map, long utcTicks)
    {
        NodeNote[] notes = [.. gossip.Notes];

        // In the same update as the first new address, because nodes trust a map that has one.
        ClusterLayout layout = scaling.TrustsAddresses() ? map.Layout : NodeRules.ForgetAddresses(map.Layout);
        layout = notes.Aggregate(layout, (now, note) => NodeRules.Admit(now, note.Claim, isNameUp: true));
        ILookup<int, Observation> observed = notes.SelectMany(note => note.Groups.Observed).ToLookup(seen => seen.Group);
        if (observed.Count > 0)
        {
            layout = layout.WithGroups(group => observed[group.Group].Aggregate(group, (now, seen) => now.Observe(seen.Configuration, seen.Members)));
        }

        // Only a node that has the map refuses new transactions, should it become a leader.
        foreach (LayoutRing ring in layout.Rings.Where(ring => ring.IsDeleting && notes.All(note => note.MapVersion == map.Version)))
        {
            bool isQuiet = notes.SelectMany(note => note.Groups.Quiesced).Distinct().Count(ring.Contains) == ring.Partitions;
            layout = isQuiet ? OrderRules.Delete(layout, ring, utcTicks) : layout;
        }

        // A log without rings has nothing to lose, but would keep its nodes from leaving and from replacing a lost disk.
        return layout.Rings
            .Where(ring => ring.Machine == SharedLogType.WireName && map.Directory.Hosted.All(hosted => hosted.Log != ring.FirstGroup))
            .Aggregate(layout, OrderRules.Drop);
    }

    private ClusterLayout AdmitClaims(ClusterLayout layout, ClusterFacts facts)
    {
        foreach (NodeClaim claim in _claims.Values)
        {
            bool isUp = facts[claim.Name].IsUp || (layout.FindNode(claim.Name) is { } known && gossip.DownTicks(known) == 0);
            layout = NodeRules.Admit(layout, claim, isUp);
        }

        _claims.Clear();
        return layout;
    }

    private ClusterLayout ReplaceOverdue(ClusterLayout layout, ClusterFacts facts)
    {
        // Time before this node led does not count: it may have been the one that was cut off.
        foreach (LayoutNode node in layout.ActiveNodes().Where(node => Math.Min(_ticks, gossip.DownTicks(node)) > scaling.ReplaceAfterTicks))
        {
            Ruling ruling = layout.IsPaused
                ? new(null, "", "Rebalancing is paused.")
                : new OrderRules(layout, facts, 0).Empty(node, NodeState.Removing);
            layout = ruling.Layout ?? layout;
            string result = ruling.Layout is null ? $"It stays: {ruling.Reason}" : "It is being removed.";
            if (_reported.Add((node.Id, result)))
            {
                ClusterLog.Overdue(setup.Logger, setup.Identity.Name, node.Name, result);
            }
        }

        return layout;
    }

    /// <summary>A cluster that began as one node gave its declared rings one replica. They get the declared count as nodes join.</summary>
    private ClusterLayout GrowDeclared(ClusterLayout layout)
    {
        foreach (LayoutRing ring in Undersized(layout))
        {
            int replicas = Math.Min(DeclaredReplicasOf(ring), layout.ReplicasOf(0));
            layout = replicas > ring.Replicas ? layout with { Rings = layout.Rings.Replace(ring, ring with { Replicas = replicas }) } : layout;
        }

        return layout;
    }

    private IEnumerable<LayoutRing> Undersized(ClusterLayout layout) => layout.Rings.Where(ring =>
        setup.Membership.Members.Length == 1 && !ring.IsResized && DeclaredReplicasOf(ring) > ring.Replicas);

    private int DeclaredReplicasOf(LayoutRing ring) => control.Map!.RingsOf(ring.FirstGroup).Select(hosted => hosted.Name).Append(ring.Name)
        .Max(scaling.DeclaredReplicas.GetValueOrDefault);
}
