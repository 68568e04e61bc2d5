using System.Collections.Concurrent;
using Dike.Storage;

namespace Dike.Node.Stored;

/// <summary>The records of a node on disk: the layers of each group, and the one background task that compacts and scrubs them.</summary>
internal sealed class RecordDisk
{
    /// <summary>The write buffers of all groups together hold about so many full batches.</summary>
    private const int Batches = 32;

    private readonly RecordStoreSetup _setup;
    private readonly TaskScheduler _scheduler;
    private readonly Action<Exception> _onFailed;
    private readonly ConcurrentDictionary<int, GroupLayers> _groups = [];
    private readonly Lock _gate = new();
    private readonly Queue<GroupLayers> _due = new();
    private readonly HashSet<GroupLayers> _queued = [];
    private readonly Scrub _scrub;
    private int _opened;
    private long _marks;
    private long _flushedMark;
    private bool _isRunning;
    private bool _owesScrub;

    /// <param name="store">Its owner disposes it, which ends the background task.</param>
    /// <param name="setup">The settings.</param>
    /// <param name="scheduler">Where that task runs.</param>
    /// <param name="onFailed">Told of each failure but a full disk, on any thread.</param>
    /// <param name="random">Chooses where the scrub starts, so that frequent restarts leave no group out.</param>
    public RecordDisk(IRecordStore store, RecordStoreSetup setup, TaskScheduler scheduler, Action<Exception> onFailed, ulong random)
    {
        (Store, _setup, _scheduler, _onFailed) = (new WatchedStore(store, onFailed), setup, scheduler, onFailed);
        foreach (IGrouping<int, long> ids in GroupKeys.List(Store).GroupBy(one => one.Group, one => one.Id))
        {
            _groups[ids.Key] = Open(ids.Key, ids);
        }

        Served = new ServedRecords(setup.ServedSeconds);
        _scrub = new Scrub(Store, _groups.IsEmpty ? 0 : Groups.ElementAt((int)(random % (ulong)_groups.Count)));
    }

    public static TimeSpan TickInterval => TimeSpan.FromSeconds(1);

    public IRecordStore Store { get; }

    public ServedRecords Served { get; }

    /// <summary>The free space of the disk, or 0 while it is unknown. Safe from any thread.</summary>
    public long FreeBytes { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public bool MovesToMemory => _setup.MovesToMemory;

    public int BatchBytes => _setup.BatchBytes / Math.Clamp(_opened / Batches, 1, Batches);

    /// <summary>About the size of a message with records.</summary>
    public int PageBytes => _setup.BatchBytes;

    public IEnumerable<int> Groups => _groups.Keys.Order();

    public GroupLayers Of(int group) => _groups.GetOrAdd(group, Open, Enumerable.Empty<long>());

    /// <summary>Names all changes so far, for <see cref="Flush"/>.</summary>
    public long Mark() => Interlocked.Increment(ref _marks);

    /// <summary>Snapshots that wait together share one flush, as those of thousands of groups do at a stop.</summary>
    public void Flush(long mark)
    {
        if (Interlocked.Read(ref _flushedMark) < mark)
        {
            long covered = Mark();
            Store.Flush();
            Interlocked.Exchange(ref _flushedMark, covered);
        }
    }

    /// <summary>A bulk copy must leave the reserve alone: without it the store could not even delete that copy.</summary>
    /// <exception cref="DiskFullException">Only the reserve is left.</exception>
    public void RequireSpace()
    {
        if (Store.Shortage is { } shortage)
        {
            throw new DiskFullException(shortage);
        }
    }

    /// <summary>Has a group compacted.</summary>
    public void Wake(GroupLayers group)
    {
        lock (_gate)
        {
            if (_queued.Add(group))
            {
                _due.Enqueue(group);
            }

            Schedule();
        }
    }

    /// <summary>Has a page scrubbed, and resumes what a full disk or heap has stopped.</summary>
    public void Tick()
    {
        Served.Tick();
        lock (_gate)
        {
            _owesScrub = true;
            Schedule();
        }
    }

    private GroupLayers Open(int group, IEnumerable<long> ids)
    {
        Interlocked.Increment(ref _opened);
        return new GroupLayers(new GroupKeys(this, group), ids);
    }

    private void Schedule()
    {
        if (!_isRunning && (_owesScrub || _due.Count > 0))
        {
            _isRunning = true;
            _ = Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _scheduler);
        }
    }

    private void Run()
    {
        try
        {
            Step();
        }
        catch (ObjectDisposedException)
        {
            // The node has ended.
        }
#pragma warning disable CA1031 // Nobody awaits this task, and layers would pile up unnoticed.
        catch (Exception error)
#pragma warning restore CA1031
        {
            _onFailed(error);
        }
    }

    private void Step()
    {
        GroupLayers? group;
        lock (_gate)
        {
            group = _owesScrub ? null : _due.Dequeue();
            _queued.Remove(group!);
            _owesScrub = false;
        }

        bool continues = TryWork(group);
        lock (_gate)
        {
            _isRunning = false;
            if (continues)
            {
                Schedule();
            }
        }
    }

    private bool TryWork(GroupLayers? group)
    {
        try
        {
            if (group is null)
            {
                _scrub.Tick();
            }
            else if (group.Compact())
            {
                Wake(group);
            }
        }
        catch (Exception error) when (error is DiskFullException or OutOfMemoryException)
        {
            if (group is not null)
            {
                Wake(group);
            }

            return false;
        }
        catch (LogDamagedException)
        {
            // It is reported. A node without peers continues with what it can read.
        }

        return true;
    }
}
