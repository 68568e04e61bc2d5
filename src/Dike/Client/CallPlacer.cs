using Dike.Wire;

namespace Dike.Client;

/// <summary>What to do with a waiting call.</summary>
internal enum PlacementKind
{
    /// <summary>Send it on <see cref="Placement.Link"/>.</summary>
    Send,

    /// <summary>A connection is on its way; its end wakes the call.</summary>
    Wait,

    /// <summary>Every candidate was asked in this round: pause, then ask all again.</summary>
    EndRound,

    /// <summary>The table that is needed for it has not come yet.</summary>
    WantRoutes,

    /// <summary>It can never succeed: <see cref="Placement.Error"/>.</summary>
    Fail,
}

/// <summary>Where a call goes.</summary>
internal readonly record struct Placement(PlacementKind Kind, NodeLink? Link = null, int Group = -1, Exception? Error = null);

/// <summary>
/// Chooses the node for a call: key → partition → group → leader or member, or any node for what any node answers. Brings links up as needed;
/// sends nothing. Called by <see cref="ClientCore"/> for one waiting call at a time.
/// </summary>
internal sealed class CallPlacer(ClientSettings settings, RouteCache routes, LinkTable links)
{
    // A ring created a moment ago may be missing in the tables of nodes that lag: only so many tables without it prove that it does not exist.
    private const int TablesToProveMissing = 3;

    public Placement Place(PendingCall call, TimeSpan now)
    {
        if (!BringUpAny(now))
        {
            return links.AreAllUnauthenticated
                ? new Placement(PlacementKind.Fail, Error: Fail.Unauthenticated(call, links))
                : new Placement(PlacementKind.Wait);
        }

        return call.Request switch
        {
            KeyedRequest keyed => PlaceKeyed(call, keyed, now),
            CompareRequest compare => PlaceAtPartition(call, compare.Ring, compare.Partition, now),
            ToolRequest { Ring: { } name } tool => PlaceAtPartition(call, name, tool.Partition, now),
            ToolRequest { Node: { } node } => PlaceAtMember(call, -1, [node], now),
            StatusRequest status => PlaceAtMember(call, -1, [status.Node], now),
            ClusterRequest { Order: { IsForReplica: true } order } => PlaceAtMember(call, -1, [order.Node], now),
            RingRequest ring when routes.Ring(ring.Ring) is null => MissingForHost(call, ring.Ring, ring.Machine, now),
            _ => PlaceAnywhere(call, now),
        };
    }

    /// <summary>The members a call depends on, as far as known; empty if any node will do or nothing is known.</summary>
    public IReadOnlyList<string> MembersFor(CallRequest request)
    {
        (string? ring, string? key, int partition) = request switch
        {
            KeyedRequest { Aim.Partition: int aimed } keyed => (keyed.Ring, null, aimed),
            KeyedRequest keyed => (keyed.Ring, keyed.Key, -1),
            CompareRequest compare => (compare.Ring, null, compare.Partition),
            ToolRequest tool => (tool.Ring, null, tool.Partition),
            _ => ((string?)null, (string?)null, -1),
        };
        if (ring is null || routes.Ring(ring) is not RingRoute route)
        {
            return [];
        }

        partition = key is null ? partition : KeyRing.PartitionOf(key, route.Partitions.Length);
        return partition < route.Partitions.Length ? route.Partitions[partition].Members : [];
    }

    /// <summary>A ring of the request whose route the link has not confirmed, or null.</summary>
    public RingRoute? Unconfirmed(CallRequest request, NodeLink link)
    {
        if (request is KeyedRequest { Layout: { } layout })
        {
            return layout.SkipWhile(link.Routes.Confirms).FirstOrDefault();
        }

        string? name = (request as KeyedRequest)?.Ring ?? (request as CompareRequest)?.Ring ?? (request as ToolRequest)?.Ring;
        return name is not null && routes.Ring(name) is { } ring && !link.Routes.Confirms(ring) ? ring : null;
    }

    /// <summary>The error of a call for a remembered ring that none of its members knows any more, or null.</summary>
    public DikeException? IfRingIsGone(PendingCall call, IReadOnlyList<string> members)
    {
        RingRoute? gone = null;
        foreach (string member in members)
        {
            NodeLink? link = links.ReadyTo(member);
            gone = link is { Routes.IsComplete: true } && call.Notes.ContainsKey(member) ? Unconfirmed(call.Request, link) : null;
            if (gone is null || link!.Routes.LagsBehindSplit(gone))
            {
                return null;
            }
        }

        return gone is null ? null : Fail.NoRing(gone.Name, gone.Machine, settings.ClusterName, call.RetryId, call.OutcomeIfNotNow);
    }

    /// <summary>Makes sure that some node is connected; false until one is.</summary>
    public bool BringUpAny(TimeSpan now)
    {
        if (links.HasReady)
        {
            return true;
        }

        foreach (string address in links.Endpoints.Concat(routes.Addresses))
        {
            links.TryBringUp(links.At(address), now);
        }

        return false;
    }

    private Placement PlaceKeyed(PendingCall call, KeyedRequest request, TimeSpan now)
    {
        if (routes.Ring(request.Ring) is not RingRoute ring)
        {
            return MissingForHost(call, request.Ring, request.Machine, now);
        }

        if (ring.Machine != request.Machine)
        {
            return new Placement(PlacementKind.Fail, Error: Fail.RingOfOtherMachine(ring, request.Machine, call.RetryId, call.OutcomeIfNotNow));
        }

        if (IfPlanIsOld(call, request, ring) is { } outdated)
        {
            return new Placement(PlacementKind.Fail, Error: outdated);
        }

        PartitionRoute partition = ring.Partitions[request.Aim?.Partition ?? KeyRing.PartitionOf(request.Key, ring.Partitions.Length)];
        if (request.Aim is { Node: string node } aim)
        {
            // What another replica says is no answer of the one that is meant.
            bool isOnly = aim.Scan?.Kind is ScanKind.Replica or ScanKind.CheckIndexes;
            call.Hint = isOnly ? null : call.Hint;
            return PlaceAtMember(call, partition.Group, isOnly ? [node] : partition.Members.Prepend(node), now);
        }

        bool anyMember = request.Method.IsQuery && request.Consistency == Consistency.Stale && call.Hint is null;
        if (!anyMember && call.Hint is null && routes.LeaderOf(partition.Group) is string leader && !call.WasTried(leader) && links.ReadyTo(leader) is NodeLink ready)
        {
            // The first of the candidates, without an enumerator: nearly every call goes there.
            return new Placement(PlacementKind.Send, ready, partition.Group);
        }

        IEnumerable<string> candidates = anyMember ? RouteCache.AnyMember(partition, call.Id) : routes.Candidates(partition);
        return PlaceAtMember(call, partition.Group, candidates, now);
    }

    private DikeUnavailableException? IfPlanIsOld(PendingCall call, KeyedRequest request, RingRoute ring)
    {
        if (request.Aim is { } aim)
        {
            // A key finds its partition in every layout, but a partition's number means other keys after a split.
            bool fits = aim.Ring is null || aim.Ring.HasLayoutOf(ring) || (aim.Partition is null && ring.WasSplitFrom(aim.Ring));
            if (!fits || aim.Partition >= ring.Partitions.Length)
            {
                return Fail.RingReplaced(call, mayPlanAgain: true);
            }
        }

        if (request.Layout is not { } planned || !planned.Any(IsReplaced))
        {
            return null;
        }

        if (!planned.Where(IsReplaced).All(routes.Holds))
        {
            return Fail.RingReplaced(call, mayPlanAgain: false);
        }

        // A transaction that may have run keeps its form. The child of its coordinator has its result, or aborts a form that no longer fits.
        // One with an idempotency key finds that result by the key, and must claim the key in its new home.
        return call.MayBeApplied && request is { Aim: null, HasIdempotencyKey: false } ? null : Fail.RingReplaced(call, mayPlanAgain: true);
    }

    private bool IsReplaced(RingRoute ring) => routes.Ring(ring.Name) is { } current && !ring.HasLayoutOf(current);

    private Placement PlaceAtPartition(PendingCall call, string name, int index, TimeSpan now)
    {
        if (routes.Ring(name) is not RingRoute ring)
        {
            return Missing(call, name, name);
        }

        if (call.Request is ToolRequest { Layout: { } layout } && ring.WasSplitFrom(layout))
        {
            return new Placement(PlacementKind.Fail, Error: Fail.RingReplaced(call, mayPlanAgain: true));
        }

        if (index >= ring.Partitions.Length)
        {
            // A tool may have learned of a split by a call of its own, before this table.
            return call.Request is ToolRequest && !IsProvenMissing(call)
                ? new Placement(PlacementKind.WantRoutes)
                : new Placement(PlacementKind.Fail, Error: Fail.NoPartition(ring, index));
        }

        PartitionRoute partition = ring.Partitions[index];
        return PlaceAtMember(call, partition.Group, routes.Candidates(partition), now);
    }

    private Placement MissingForHost(PendingCall call, string ring, string machine, TimeSpan now)
    {
        // A caller that has shortened its timeout expects to handle it.
        if (call.IsOfStartup && settings.Startup is { } startup && call.Request.Timeout >= settings.Timeout && startup.Hold(ring))
        {
            if (startup.IsHostStopping)
            {
                return new Placement(PlacementKind.Fail, Error: Fail.Canceled(call, CancellationToken.None));
            }

            if (startup.RefuseHeldCall(now - call.Start) is { } reason)
            {
                return new Placement(PlacementKind.Fail, Error: Fail.AtStartup(call, reason));
            }

            call.RestartTimeout(now);
        }

        return Missing(call, ring, machine);
    }

    private bool IsProvenMissing(PendingCall call)
    {
        (long tables, int times) = call.Missing;
        if (routes.Complete > tables)
        {
            // The table that was there before the call proves nothing: the ring may be younger.
            call.Missing = (routes.Complete, tables < 0 ? 0 : times + 1);
        }

        return call.Missing.Times >= TablesToProveMissing;
    }

    private Placement Missing(PendingCall call, string ring, string machine)
    {
        bool isComing = settings.DeclaredRings.Contains(ring) || (call.Request is not ToolRequest && ComesWithRestore(ring));
        return IsProvenMissing(call) && !isComing
            ? new Placement(PlacementKind.Fail, Error: Fail.NoRing(
                ring, machine, settings.ClusterName, call.RetryId, call.OutcomeIfNotNow, LostRing.Find(machine, routes.Table, links)))
            : new Placement(PlacementKind.WantRoutes);
    }

    private bool ComesWithRestore(string ring) => links.Ready.Any(link => link.AwaitsRestore && link.Contracts?.Find(ring) is not null);

    private Placement PlaceAtMember(PendingCall call, int group, IEnumerable<string> candidates, TimeSpan now)
    {
        // A hint is followed even to a node that was asked in this round already: it may have become the leader since. HopsInRound bounds it.
        if (call.Hint is string hint)
        {
            Placement? hinted = TryNode(call, group, hint, now);
            if (hinted is not null)
            {
                return hinted.Value;
            }

            call.Hint = null;
        }

        foreach (string node in candidates)
        {
            if (!call.WasTried(node) && TryNode(call, group, node, now) is Placement placement)
            {
                return placement;
            }
        }

        return new Placement(PlacementKind.EndRound);
    }

    private Placement? TryNode(PendingCall call, int group, string node, TimeSpan now)
    {
        if (links.ReadyTo(node) is NodeLink ready)
        {
            return new Placement(PlacementKind.Send, ready, group);
        }

        if (routes.AddressOf(node) is not string address)
        {
            call.Tried(node, "its address is not known");
            return null;
        }

        NodeLink link = links.At(address);
        if (link.State == LinkState.Ready)
        {
            call.Tried(node, $"{address} is the address of node '{link.NodeName}' now");
            return null;
        }

        if (links.TryBringUp(link, now))
        {
            return new Placement(PlacementKind.Wait);
        }

        call.Tried(node, $"{address}: {link.Describe()}");
        return null;
    }

    private Placement PlaceAnywhere(PendingCall call, TimeSpan now)
    {
        if (call.Hint is string hint)
        {
            Placement? hinted = TryNode(call, -1, hint, now);
            if (hinted is not null)
            {
                return hinted.Value;
            }

            call.Hint = null;
        }

        foreach (NodeLink link in links.Ready)
        {
            if (!call.WasTried(link.NodeName!))
            {
                return new Placement(PlacementKind.Send, link);
            }
        }

        // The ready ones have all refused; those that are down now are part of the next round.
        foreach (string address in links.Endpoints.Concat(routes.Addresses))
        {
            links.TryBringUp(links.At(address), now);
        }

        return new Placement(PlacementKind.EndRound);
    }
}
