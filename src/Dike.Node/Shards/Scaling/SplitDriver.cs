using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Planning;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards.Scaling;

/// <summary>
/// A node's part of a split: has each replica copied into its children, names those in the journal, and tells how far it is. The
/// children stay closed until the map has them, and the reaper deletes them if it never does. Owned by the shard.
/// </summary>
internal sealed class SplitDriver(ShardSetup setup, GroupTable groups, GroupOpener opener, TurnJournal journal)
{
    /// <summary>Each copy keeps its parent's changes in memory until it has divided the snapshot, and those are divided one by one.</summary>
    private const int SnapshotsAtOnce = 4;

    private readonly SplitObstacles _obstacles = new(setup, groups);
    private readonly SortedDictionary<int, Running> _copying = [];
    private readonly HashSet<int> _copied = [];
    private readonly HashSet<GroupHost> _woundDown = [];

    // The parents whose children's records are not known to be synced, each with the position of those once they are appended.
    private readonly Dictionary<int, LogPosition?> _unsynced = [];
    private (long Split, DikeSplitPhase Phase) _seen;
    private string? _failure;
    private bool _hasBegun;

    /// <summary>Null unless the map has a split under way.</summary>
    public SplitNews? News { get; private set; }

    /// <summary>Whether it has looked at the phase that the map has.</summary>
    public bool HasSeen(ClusterMap map) => map.Directory.LastSplit is not { } split || _seen == (split.Id, split.Phase);

    /// <param name="map">The map.</param>
    /// <param name="windsDown">See <see cref="SplitController.WindsDown"/>.</param>
    /// <param name="now">The time.</param>
    /// <returns>Whether the <see cref="News"/> have changed.</returns>
    public bool Look(ClusterMap map, bool windsDown, in Moment now)
    {
        SplitNews? before = News;
        Follow(map.Directory.LastSplit, now);
        DropUnwanted();
        News = map.Split is { } split ? Look(split, map, now) : null;
        foreach (GroupHost host in windsDown ? ParentsOf(map.Split!).Where(_woundDown.Add) : [])
        {
            host.Step(static (core, id, _, _) => core.Split.WindsDownFor = id, _seen.Split, now);
        }

        return News is null ? before is not null : !News.IsSameAs(before);
    }

    /// <summary>A copy has ended, perhaps after its split.</summary>
    public void Copied(PartitionCopied answer, in Moment now)
    {
        int parent = answer.Copy.Parent;
        _copying.Remove(parent, out Running? running);
        Invariant.Require(running?.Copy == answer.Copy, $"a copy of group {parent} has ended that had not begun");
        Invariant.Require(answer.Failure is null || answer.Children.IsEmpty, $"a failed copy of group {parent} has left children");
        running!.Host.Step(static (core, copy, _, _) => core.Split.Copy.End(copy), answer.Copy, now);
        if (_copying.Count == 0)
        {
            opener.HeldGroups = default;
        }

        foreach ((GroupId child, SavedSnapshot saved) in answer.Children)
        {
            Found(child, saved);
        }

        if (answer.Copy.Split == _seen.Split && answer.Failure is { } failure)
        {
            _failure = $"Node '{setup.Identity.Name}' could not copy its replica of group {parent}: {OutboxTable.Shorten(failure).TrimEnd('.')}.";
        }
        else if (answer.Copy.Split == _seen.Split && !answer.Children.IsEmpty)
        {
            _unsynced[parent] = null;
        }
    }

    private void Follow(RingSplit? split, in Moment now)
    {
        if (split is null || _seen == (split.Id, split.Phase))
        {
            return;
        }

        if (_seen.Split != split.Id)
        {
            _copied.Clear();
            _unsynced.Clear();
            (_failure, _hasBegun) = (null, false);
        }

        // A start must not report a split that has ended long ago.
        if (_seen.Split == split.Id || split.IsUnderWay())
        {
            Log(split);
        }

        _seen = (split.Id, split.Phase);
        _woundDown.Clear();
        foreach (GroupHost host in ParentsOf(split))
        {
            // A group at rest gets no ticks, and reads the map only in a turn of its own.
            host.Step(static (_, _, _, _) => { }, 0, now);
        }
    }

    private void Log(RingSplit split)
    {
        if (split.Phase == DikeSplitPhase.Cancelled)
        {
            SplitLog.Cancelled(setup.Logger, setup.Identity.Name, split.Ring, split.Reason);
        }
        else
        {
            SplitLog.Advanced(setup.Logger, setup.Identity.Name, split.Ring, split.Parents, split.Children, split.Phase);
        }
    }

    private IEnumerable<GroupHost> ParentsOf(RingSplit split) =>
        Enumerable.Range(split.FirstParent, split.Parents).Select(groups.Find).OfType<GroupHost>();

    /// <summary>A copy cannot end without its parent, which is deleted after the switch. Only one of a sealed snapshot needs no more of it.</summary>
    private void DropUnwanted()
    {
        foreach (Running running in _copying.Values)
        {
            bool isCancelled = running.Copy.Split != _seen.Split || _seen.Phase == DikeSplitPhase.Cancelled;
            if (running.IsDropped || !(isCancelled || running.Host.IsHalted || running.Host.IsDismissed))
            {
                continue;
            }

            if (isCancelled || !running.BeganSealed)
            {
                running.Copy.Cancel();
            }

            running.IsDropped = true;
            setup.Snapshots.Run(running.Host.Log.Description.Group, new PassCopy(running.Copy));
        }
    }

    private SplitNews Look(RingSplit split, ClusterMap map, in Moment now)
    {
        GroupHost[] parents = [.. ParentsOf(split)];
        string? obstacle = _failure ?? _obstacles.Find(split, parents, _hasBegun);
        List<(int, SplitStep)> steps = [];
        List<(int, bool)> copies = [];
        long index = 0;
        foreach (GroupHost host in parents.Where(host => obstacle is null && !host.IsBlocked))
        {
            GroupSummary parent = host.Summary;
            int group = host.Description.Group.Value;
            SplitStep step = Copy(host, parent.Split == split.Id ? parent.SplitStep : SplitStep.None, split, map, now);
            if (step != SplitStep.None)
            {
                steps.Add((group, step));
            }

            if (split.Phase != DikeSplitPhase.Copying && step >= SplitStep.Drained)
            {
                index = Math.Max(index, parent.Index);
            }

            if (split.Phase != DikeSplitPhase.Copying && parent.CopiesWhileServing)
            {
                copies.Add((group, parent.IsCopyClose && _copying.GetValueOrDefault(group) is { IsDropped: false, Copy.HasSnapshot: true }));
            }
        }

        return new SplitNews(split.Id, obstacle ?? "", index, [.. steps]) { Copies = [.. copies] };
    }

    /// <summary>Begins a replica's copy, if that is due.</summary>
    /// <returns>How far the replica is.</returns>
    private SplitStep Copy(GroupHost host, SplitStep step, RingSplit split, ClusterMap map, in Moment now)
    {
        int parent = host.Description.Group.Value;
        if (_copying.ContainsKey(parent))
        {
            return step;
        }

        if (AwaitsSync(parent))
        {
            return SplitStep.Sealed;
        }

        // What a start has read from the journal is durable.
        int[] kept = _copied.Contains(parent) ? [] : [.. Enumerable.Range(split.FirstChildOf(parent), split.Factor()).Where(IsInJournal)];
        if (kept.Length == split.Factor() || _copied.Contains(parent))
        {
            _copied.Add(parent);
            return SplitStep.Copied;
        }

        GroupPlacement placement = map.Find(parent)!;
        bool isFounder = placement.Members.Contains(new PlacedReplica(setup.Identity.Name, setup.Identity.Incarnation));

        bool mayBegin = step == SplitStep.Sealed
            || (kept.Length == 0 && host.Summary.CopiesWhileServing && _copying.Values.Count(one => !one.Copy.HasSnapshot) < SnapshotsAtOnce);

        // The copies of a cancelled split must end first, because they hold its children closed.
        if (isFounder && mayBegin && (_copying.Count == 0 || opener.HeldGroups.FirstGroup == split.FirstChild))
        {
            var running = new Running(host, MakeCopy(host, split, placement, kept), BeganSealed: step == SplitStep.Sealed);
            _copying.Add(parent, running);
            _hasBegun = true;
            opener.HeldGroups = new RingLayout(split.FirstChild, split.Children);
            host.Step(static (core, copy, _, _) => core.Split.Copy.Begin(copy), running.Copy, now);
        }

        return step;
    }

    private PartitionCopy MakeCopy(GroupHost host, RingSplit split, GroupPlacement parent, int[] kept)
    {
        int group = host.Description.Group.Value;
        int first = split.FirstChildOf(group);
        var place = new SplitPlace(first - split.FirstChild, split.Factor(), split.Children);
        var founding = new LogConfiguration(new(RingSplit.ChildConfiguration), DirectoryAgent.FoundersOf(SplitSteps.FoundersOf(parent, first)));
        var plan = new SplitPlan(split.Id, group, place, first, founding) { SharedLog = host.IsHosted ? parent.Group : null };
        return new PartitionCopy(plan, setup.Machines.Find(host.Machine)!)
        {
            BlockBytes = setup.GroupOptions.SnapshotBlockBytes,
            Kept = kept,
            HasRoom = bytes => setup.Heap?.HasRoom(bytes) != false,
        };
    }

    private bool IsInJournal(int child) => setup.Recovered.GetValueOrDefault(new GroupId(child))?.Snapshot is not null;

    private bool AwaitsSync(int parent)
    {
        if (!_unsynced.TryGetValue(parent, out LogPosition? position))
        {
            return false;
        }

        if (position is null && journal.Records.Count == 0)
        {
            position = journal.Appended;
            _unsynced[parent] = position;
        }

        if (position is not { } appended || !journal.IsSynced(appended))
        {
            return true;
        }

        _unsynced.Remove(parent);
        _copied.Add(parent);
        return false;
    }

    /// <summary>Gives a child the log of a member that has everything through its snapshot.</summary>
    private void Found(GroupId child, SavedSnapshot saved)
    {
        Invariant.Require(groups.Find(child.Value) is null, $"group {child} was opened while its copy was made");
        if (setup.Recovered.GetValueOrDefault(child) is { IsTombstone: true })
        {
            // The reaper has deleted what an earlier attempt had left, and its purge follows this copy.
            saved.State!.Tables.Release();
            return;
        }

        SnapshotInfo snapshot = saved.Snapshot;
        Invariant.Require(
            snapshot.Configuration.Value == RingSplit.ChildConfiguration, $"child {child} starts in configuration {snapshot.Configuration}");
        RecoveredState log = RecoveredState.Empty with
        {
            Configuration = snapshot.Configuration,
            Members = snapshot.Members,
            Self = snapshot.Members.Single(member => member.Node == setup.Identity.Name).Id,
            Snapshot = snapshot,
            Decided = snapshot.Slot,
        };
        setup.Recovered[child] = log;
        journal.Records.Add(new LogRecord(child, new CheckpointWrite(0, log, log.Last)));
        opener.Preload(child, saved.State!);
    }

    private sealed record Running(GroupHost Host, PartitionCopy Copy, bool BeganSealed)
    {
        public bool IsDropped { get; set; }
    }
}
