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
/// A node's part of a split: has each sealed replica copied into its children, names those in the journal, and tells how far it is. The
/// children stay closed until the map has them, and the reaper deletes them if it never does. Owned by the shard.
/// </summary>
internal sealed class SplitDriver(ShardSetup setup, GroupTable groups, GroupOpener opener, TurnJournal journal)
{
    private readonly SplitObstacles _obstacles = new(setup, groups);
    private readonly HashSet<int> _copying = [];
    private readonly HashSet<int> _copied = [];

    // The parents whose children's records are not known to be synced, each with the position of those once they are appended.
    private readonly Dictionary<int, LogPosition?> _unsynced = [];

    // Why each parent's last snapshot before its seal has failed. Only a later failure is in the way of the split.
    private readonly Dictionary<GroupId, SnapshotFailure?> _earlierFailures = [];
    private (long Split, DikeSplitPhase Phase) _seen;
    private string? _failure;

    /// <summary>Null unless the map has a split under way.</summary>
    public SplitNews? News { get; private set; }

    /// <returns>Whether the <see cref="News"/> have changed.</returns>
    public bool Look(ClusterMap map, in Moment now)
    {
        SplitNews? before = News;
        Follow(map.Directory.LastSplit, now);
        News = map.Split is { } split ? Look(split, map, now) : null;
        return News is null ? before is not null : !News.IsSameAs(before);
    }

    /// <summary>A copy has ended, perhaps after its split.</summary>
    public void Copied(GroupId parent, PartitionCopied answer)
    {
        bool wasCopying = _copying.Remove(parent.Value);
        Invariant.Require(wasCopying, $"a copy of group {parent} has ended that had not begun");
        Invariant.Require(answer.Failure is null || answer.Children.IsEmpty, $"a failed copy of group {parent} has left children");
        if (_copying.Count == 0)
        {
            opener.HeldGroups = default;
        }

        foreach ((GroupId child, SavedSnapshot saved) in answer.Children)
        {
            Found(child, saved);
        }

        if (answer.Split == _seen.Split && answer.Failure is { } failure)
        {
            Fail(parent, failure);
        }
        else if (answer.Split == _seen.Split)
        {
            _unsynced[parent.Value] = null;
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
            _earlierFailures.Clear();
            _failure = null;
        }

        // A start must not report a split that has ended long ago.
        if (_seen.Split == split.Id || split.IsUnderWay())
        {
            Log(split);
        }

        _seen = (split.Id, split.Phase);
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

    private SplitNews Look(RingSplit split, ClusterMap map, in Moment now)
    {
        GroupHost[] parents = [.. ParentsOf(split)];
        string? obstacle = _failure ?? _obstacles.Find(split, parents);
        List<(int, SplitStep)> steps = [];
        long index = 0;
        foreach (GroupHost host in parents.Where(host => obstacle is null && !host.IsBlocked))
        {
            GroupSummary parent = host.Summary;
            SplitStep step = parent.Split == split.Id ? parent.SplitStep : SplitStep.None;
            if (split.Phase == DikeSplitPhase.Copying)
            {
                step = Copy(host, step, split, map, now);
            }
            else if (step >= SplitStep.Drained)
            {
                index = Math.Max(index, parent.Index);
            }

            if (step != SplitStep.None)
            {
                steps.Add((host.Description.Group.Value, step));
            }
        }

        return new SplitNews(split.Id, obstacle ?? "", index, [.. steps]);
    }

    /// <summary>Takes a replica's next step towards its children.</summary>
    /// <returns>How far it is.</returns>
    private SplitStep Copy(GroupHost host, SplitStep step, RingSplit split, ClusterMap map, in Moment now)
    {
        int parent = host.Description.Group.Value;
        if (_copying.Contains(parent) || AwaitsSync(parent))
        {
            return SplitStep.Sealed;
        }

        if (_copied.Contains(parent))
        {
            return SplitStep.Copied;
        }

        // What a start has read from the journal is durable.
        int[] kept = [.. Enumerable.Range(split.FirstChildOf(parent), split.Factor()).Where(IsInJournal)];
        if (kept.Length == split.Factor())
        {
            _copied.Add(parent);
            return SplitStep.Copied;
        }

        GroupPlacement placement = map.Find(parent)!;
        if (step != SplitStep.Sealed || !placement.Members.Contains(new PlacedReplica(setup.Identity.Name, setup.Identity.Incarnation)))
        {
            return SplitStep.None;
        }

        // The copies of a cancelled split must end first, because they hold its children closed.
        if (host.IsBusy || (_copying.Count > 0 && opener.HeldGroups.FirstGroup != split.FirstChild))
        {
            return SplitStep.Sealed;
        }

        if (host.Core.Snapshot is not { } snapshot || snapshot.Slot.Value < host.Core.Applier.Tables.Seal!.Slot)
        {
            TakeSnapshot(host, now);
            return SplitStep.Sealed;
        }

        if (host.Core.SnapshotFormat == SnapshotHead.FormatWithRecords)
        {
            // It has fetched this snapshot from a replica on disk. It will fetch its children too.
            return SplitStep.None;
        }

        Begin(host, snapshot, split, placement, kept);
        return SplitStep.Sealed;
    }

    private void TakeSnapshot(GroupHost host, in Moment now)
    {
        SnapshotFailure? failure = host.Core.SnapshotFailure;
        _earlierFailures.TryAdd(host.Description.Group, failure);
        if (failure is not null && !ReferenceEquals(failure, _earlierFailures[host.Description.Group]))
        {
            Fail(host.Description.Group, failure.Text);
            return;
        }

        host.Step(static (core, _, moment, outputs) => core.TakeSnapshot(isForced: true, moment, outputs), 0, now);
    }

    private void Fail(GroupId parent, string reason) =>
        _failure = $"Node '{setup.Identity.Name}' could not copy its replica of group {parent}: {OutboxTable.Shorten(reason).TrimEnd('.')}.";

    private void Begin(GroupHost host, SnapshotInfo snapshot, RingSplit split, GroupPlacement parent, int[] kept)
    {
        Seal? seal = host.Core.Applier.Tables.Seal;
        Invariant.Require(
            seal is { IsSpoiled: false } && seal.Split == split.Id && snapshot.Slot.Value >= seal.Slot,
            $"split {split.Id} copies slot {snapshot.Slot} of group {parent.Group} under {seal}");
        Invariant.Require(
            _copying.Count == 0 || opener.HeldGroups.FirstGroup == split.FirstChild, $"split {split.Id} copies beside an earlier split");
        int first = split.FirstChildOf(parent.Group);
        var place = new SplitPlace(first - split.FirstChild, split.Factor(), split.Children);
        var founding = new LogConfiguration(new(RingSplit.ChildConfiguration), DirectoryAgent.FoundersOf(SplitSteps.FoundersOf(parent, first)));
        _copying.Add(parent.Group);
        opener.HeldGroups = new RingLayout(split.FirstChild, split.Children);
        var request = new CopyPartition(split.Id, snapshot, host.Core.Applier.Type, place, first, founding)
        {
            BlockBytes = setup.GroupOptions.SnapshotBlockBytes,
            Kept = [.. kept],
            HasRoom = bytes => setup.Heap?.HasRoom(bytes) != false,
            IsUrgent = true,
        };
        setup.Snapshots.Run(host.Description.Group, request);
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
}
