using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Planning;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards.Scaling;

/// <summary>
/// Runs at the directory's leader, and takes a split from phase to phase. It keeps only the times that it has waited, so the next leader
/// continues the split or cancels it. Owned by the shard.
/// </summary>
internal sealed class SplitController(ShardSetup setup, MapGossip gossip, DirectoryWriter writer)
{
    /// <summary>In election timeouts: how long a phase may make no progress. By default that is half of a caller's timeout.</summary>
    private const int Patience = 5;

    /// <summary>In ticks: the notice with which the parents close, so that all their leaders have the map by then.</summary>
    private const int NoticeTicks = 4;

    private (long Split, DikeSplitPhase Phase) _waitsIn;
    private long _sinceMs;
    private long? _maySwitchSinceMs;
    private (long Split, CopyWait Wait)? _copies;

    private long TimeoutMs => (long)setup.ElectionTimeout.TotalMilliseconds;

    /// <summary>Whether a split that prepares has copied enough for its ring to wind its work down. Every node asks, not only the leader.</summary>
    public bool WindsDown(ClusterMap map, in Moment now)
    {
        if (map.Split is not { Phase: DikeSplitPhase.Preparing } split)
        {
            return false;
        }

        _copies = _copies?.Split == split.Id ? _copies : (split.Id, new CopyWait(now.MonotonicMs, Patience * TimeoutMs));
        CopyWait wait = _copies!.Value.Wait;
        wait.Follow(ProgressOf(split, map), now.MonotonicMs);
        return wait.IsOver;
    }

    /// <summary>This node does not lead the directory, so the time until it does again must not count.</summary>
    public void Rest() => _waitsIn = default;

    public DikeRingSplit? Describe(ClusterMap map)
    {
        if (map.Directory.LastSplit is not { } split)
        {
            return null;
        }

        SplitProgress? progress = split.IsUnderWay() ? ProgressOf(split, map) : null;
        return new DikeRingSplit
        {
            Ring = split.Ring,
            FromPartitions = split.Parents,
            ToPartitions = split.Children,
            Phase = split.Phase,
            Replicas = progress?.Replicas ?? 0,
            CopiedReplicas = (split.Phase == DikeSplitPhase.Copying ? progress?.CopiedReplicas : progress?.CloseReplicas) ?? 0,
            Reason = split.Phase == DikeSplitPhase.Cancelled ? split.Reason : null,
        };
    }

    public void Obey(ClusterOrderReceived order, ClusterMap map, in Moment now)
    {
        SplitRuling ruling = SplitOrders.Judge(order.Order, map, gossip.Facts(map.Layout));
        if (ruling.Step is { Phase: DikeSplitPhase.Preparing } begun
            && setup.Machines.ProcedureRings.RefuseSplit(begun.Ring, map.Layout.FindRing(begun.Ring)!.Machine, begun.Children) is { } limit)
        {
            ruling = new(null, ProcedureRings.Code, limit);
        }

        CallResult answer = ruling.Code.Length > 0 ? order.Refused(ruling.Code, ruling.Reason) : order.Done(map.Version + 1);
        if (ruling.Step is not null)
        {
            writer.Split(map.Version, ruling.Step, result => order.Answer(result, answer), now);
        }
        else if (ruling.Code.Length > 0 && !order.Order.IsRepeat)
        {
            order.Sink.Answer(answer);
        }
        else
        {
            // A commit proves that the map is current, and voids an earlier attempt's proposal.
            writer.Update(map.Version, map.Layout with { Groups = [] }, result => order.Answer(result, answer), now);
        }
    }

    /// <summary>Commits the next phase, if it is due. Call it only while the writer is free.</summary>
    public void Advance(ClusterMap map, in Moment now)
    {
        if (map.Split is not { } split)
        {
            return;
        }

        if (_waitsIn != (split.Id, split.Phase))
        {
            _waitsIn = (split.Id, split.Phase);
            _sinceMs = now.MonotonicMs;
            _maySwitchSinceMs = null;
        }

        SplitProgress progress = ProgressOf(split, map);
        RingSplit? next = progress.Obstacle is { } obstacle ? split.Cancel(obstacle) : split.Phase switch
        {
            DikeSplitPhase.Preparing when !WindsDown(map, now) => WhileCopying(split, progress, now),
            DikeSplitPhase.Preparing => AfterPreparing(split, progress, now),
            DikeSplitPhase.Draining => AfterDraining(split, progress, now),
            _ => AfterCopying(split, progress, now),
        };
        if (next is not null)
        {
            RequireSound(split, next, map);
            writer.Split(map.Version, next, static _ => { }, now);
        }
    }

    private static void RequireSound(RingSplit split, RingSplit next, ClusterMap map)
    {
        bool follows = next.Phase == split.Phase + 1 || next.Phase == DikeSplitPhase.Cancelled;
        Invariant.Require(next.Id == split.Id && split.IsUnderWay() && follows, $"split {split.Id} goes from {split.Phase} to {next.Phase}");
        if (next.Phase == DikeSplitPhase.Done)
        {
            // Progress is judged by the parents in the layout, so one that is missing there would count as copied.
            int parents = SplitSteps.ParentsOf(split, map.Layout, map.LogOf(split.FirstParent)).Length;
            Invariant.Require(parents == split.Parents, $"split {split.Id} switches with {parents} of {split.Parents} parents");
            Invariant.Require(next.Index > 0, $"split {split.Id} switches without an index for its children");
        }
    }

    private static string NoMajority(string parent) => $"No majority of the replicas of {parent} could copy its keys. See 'dike status'.";

    private SplitProgress ProgressOf(RingSplit split, ClusterMap map) =>
        new(split, map.Directory, gossip.Notes.Select(note => (new PlacedReplica(note.Claim.Name, note.Claim.Incarnation), note.Split)));

    /// <summary>A copy may take any time, because calls are served and the operator can cancel it.</summary>
    private RingSplit? WhileCopying(RingSplit split, SplitProgress progress, in Moment now)
    {
        if (progress.Uncopied is not { } parent)
        {
            _sinceMs = now.MonotonicMs;
            return null;
        }

        return now.MonotonicMs - _sinceMs <= Patience * TimeoutMs ? null : split.Cancel(NoMajority(parent));
    }

    private RingSplit? AfterPreparing(RingSplit split, SplitProgress progress, in Moment now)
    {
        string? behind = progress.Behind;
        if (progress is { Unaware: null, Unready: null } && behind is null && gossip.HasAllNotes)
        {
            long noticeTicks = NoticeTicks * setup.ElectionTimeout.Ticks / setup.GroupOptions.Paxos.ElectionTimeoutTicks;
            return split with { Phase = DikeSplitPhase.Draining, ClosesAt = now.UtcTicks + noticeTicks };
        }

        if (now.MonotonicMs - _sinceMs <= (Patience * TimeoutMs) + (setup.GroupOptions.Work?.DrainMs ?? 0))
        {
            return null;
        }

        return split.Cancel(progress.Unready is { } parent
            ? $"The split waited in vain for {parent}. It has no leader, cannot deliver its messages, or runs an effect with MaxAttempts. "
                + "See 'dike status' and 'dike outbox list'."
            : behind is not null ? NoMajority(behind)
            : $"Node '{progress.Unaware ?? "?"}' does not follow the cluster map. See 'dike status'.");
    }

    private RingSplit? AfterDraining(RingSplit split, SplitProgress progress, in Moment now)
    {
        if (progress.Undrained is not { } parent)
        {
            return split with { Phase = DikeSplitPhase.Copying, Index = progress.Index };
        }

        return now.MonotonicMs - _sinceMs <= Patience * TimeoutMs
            ? null
            : split.Cancel($"The transactions or messages of {parent} did not end in time. See 'dike transactions' and 'dike outbox list'.");
    }

    /// <summary>A replica that has restarted, or is below the feature level for sets, copies everything now. That may take any time.</summary>
    private RingSplit? AfterCopying(RingSplit split, SplitProgress progress, in Moment now)
    {
        if (progress.MaySwitch)
        {
            // A founder that is late has to fetch its children from the others.
            _maySwitchSinceMs ??= now.MonotonicMs;
            bool waits = !progress.HaveAllCopied && now.MonotonicMs - _maySwitchSinceMs < TimeoutMs;
            return waits ? null : split with { Phase = DikeSplitPhase.Done };
        }

        if (progress.Unsealed is not { } parent)
        {
            _sinceMs = now.MonotonicMs;
            return null;
        }

        return now.MonotonicMs - _sinceMs <= Patience * TimeoutMs
            ? null
            : split.Cancel(NoMajority(parent));
    }
}
