using System.Collections.Concurrent;
using Dike.Node.Diagnostics;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Node.Shards.Scaling;
using Dike.Paxos;
using Dike.Storage;
using Dike.Transport;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Runtime;

/// <summary>
/// Works for the shard on the snapshot store, off the shard's thread, one request after the other: a disk that is busy with a large snapshot must not hold up commands. What takes long has a
/// row of its own, so that nobody waits for it who wants a few blocks. A snapshot that cannot be written ends the node, as every failed write does; one that cannot be read is not there for who asked.
/// </summary>
internal sealed class SnapshotRunner(string node, ISnapshotStore store, ShardQueue queue, ILogger logger, Action<Exception> onFailed) : ISnapshotRunner
{
    /// <summary>A small snapshot is mostly waiting for syncs, so a stop saves this many at once.</summary>
    private const int RowsAtStop = 8;

    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _isEnding = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<GroupId, Task<RestoredState?>> _loaded = [];
    private Task[] _last = [Task.CompletedTask];
    private Task _lastLong = Task.CompletedTask;
    private int _hurried;

    public TaskScheduler Scheduler { get; init; } = TaskScheduler.Default;

    /// <summary>How many snapshots a start loads at once.</summary>
    public int LoadThreads { get; init; } = 1;

    public NodeRecords? Records { get; init; }

    /// <inheritdoc/>
    public IReadOnlyList<GroupId> Orphans { get; init; } = [];

    /// <inheritdoc/>
    public string? Shortage => Records?.Shortage;

    /// <summary>
    /// Whether nothing waits but blocks of other large snapshots, which are in no hurry either. A read must not wait for a rest, nor a small snapshot, which is saved with one request: thousands of
    /// them would take twice as long.
    /// </summary>
    public bool MayRest => Volatile.Read(ref _hurried) == 0;

    /// <inheritdoc/>
    public RestoredState? Load(GroupId group, SnapshotInfo? snapshot, MachineType machine)
    {
        store.DropBehind(group, snapshot?.Slot ?? Slot.None);
        return _loaded.Remove(group, out Task<RestoredState?>? loaded)
            ? loaded.GetAwaiter().GetResult()
            : SnapshotRecovery.Load(store, group, snapshot, machine);
    }

    /// <inheritdoc/>
    public void LoadAhead(IEnumerable<(GroupId Group, SnapshotInfo? Snapshot)> groups, MachineType machine)
    {
        // Records on disk need no loading. The import of a whole partition takes several times its memory, so those stay one at a time.
        if (LoadThreads == 1 || machine.Disk is not null || machine.Contract.Scope == StateScope.Partition)
        {
            return;
        }

        List<Task> loads = [];
        foreach ((GroupId group, SnapshotInfo? snapshot) in groups.Where(one => one.Snapshot is not null))
        {
            _loaded[group] = new Task<RestoredState?>(() => SnapshotRecovery.Load(store, group, snapshot, machine));
            loads.Add(_loaded[group]);
        }

        // The loop waits for each of its workers to begin, so a starved thread pool would hold up the start. Each task keeps its own error.
        var options = new ParallelOptions { MaxDegreeOfParallelism = LoadThreads, TaskScheduler = OwnThreads.Scheduler };
        Parallel.ForEach(Partitioner.Create(loads, loadBalance: true), options, static load => load.RunSynchronously(TaskScheduler.Default));
    }

    /// <inheritdoc/>
    public bool IsEmpty(GroupId group, SnapshotInfo snapshot) => DroppedMachine.IsEmpty(store, group, snapshot);

    /// <inheritdoc/>
    public void Run(GroupId group, SnapshotRequest request)
    {
        lock (_gate)
        {
            Interlocked.Add(ref _hurried, request.IsUrgent ? 1 : 0);
            if (request.IsLong)
            {
                _lastLong = Behind(_lastLong, () => Do(group, request));
                return;
            }

            int hurried = request is WriteSnapshotBlocks ? 0 : 1;
            Interlocked.Add(ref _hurried, hurried);
            int row = group.Value % _last.Length;
            _last[row] = Behind(_last[row], () =>
            {
                Interlocked.Add(ref _hurried, -hurried);
                Do(group, request);
            });
        }
    }

    /// <summary>The node stops, so no command needs the disk any more. Each group's requests keep their order.</summary>
    public void Hurry()
    {
        Interlocked.Increment(ref _hurried);
        lock (_gate)
        {
            _last = [.. Enumerable.Range(0, RowsAtStop).Select(row => _last[row % _last.Length])];
        }
    }

    /// <summary>Waits for what has begun, and drops the rest: nothing may be written after the data directory is closed.</summary>
    public Task EndAsync()
    {
        _isEnding.TrySetResult();
        lock (_gate)
        {
            return Task.WhenAll([.. _last, _lastLong]);
        }
    }

    /// <summary>Leaves the disk to commands for so long while a snapshot is written, if it <see cref="MayRest"/>.</summary>
    public void Rest(TimeSpan time)
    {
        if (MayRest)
        {
            _isEnding.Task.Wait(time);
        }
    }

    private Task Behind(Task last, Action work) =>
        last.ContinueWith(_ => work(), CancellationToken.None, TaskContinuationOptions.None, Scheduler);

    private void Do(GroupId group, SnapshotRequest request)
    {
        if (_isEnding.Task.IsCompleted)
        {
            // Nobody takes the answer any more, and to load a large state could take longer than the end may.
            return;
        }

        try
        {
            if (RunOrTell(group, request) is { } answer)
            {
                if (answer is SavedSnapshot or SnapshotsPurged { IsLast: true })
                {
                    Records?.Follow(group);
                }

                queue.Post(new SnapshotAnswered(group, answer));
            }
        }
#pragma warning disable CA1031 // A file that may not be opened is no IOException; what escaped here would leave the group waiting for its snapshot for good, and nobody would hear of it.
        catch (Exception error)
#pragma warning restore CA1031
        {
            onFailed(error);
        }

        Interlocked.Add(ref _hurried, request.IsUrgent ? -1 : 0);
    }

    private SnapshotAnswer? RunOrTell(GroupId group, SnapshotRequest request)
    {
        try
        {
            return request.Run(group, store);
        }
        catch (Exception error) when (request.Unreadable is not null && error is IOException or UnauthorizedAccessException)
        {
            // Others have the same snapshot: whoever asked goes to them. The group hears that there is nothing, and takes a new one.
            NodeLog.SnapshotUnreadable(logger, node, group.Value, error.Message);
            return request.Unreadable;
        }
    }
}
