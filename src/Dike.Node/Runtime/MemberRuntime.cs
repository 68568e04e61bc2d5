using Dike.Node.Diagnostics;
using Dike.Node.Identity;
using Dike.Node.Legacy;
using Dike.Node.Network;
using Dike.Node.Persistence;
using Dike.Node.Recovery;
using Dike.Node.Replies;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Runtime;

/// <summary>
/// What a node has once it belongs to a cluster: the journal, the shard with all groups, the links to the other members. Made after the membership is
/// durable, so nothing of it exists for a node that was refused.
/// </summary>
internal sealed class MemberRuntime : IAsyncDisposable
{
    private static readonly TimeSpan ProbePatience = TimeSpan.FromSeconds(1);

    private readonly NodeStore _store;
    private readonly NodeLoop _loop;
    private readonly PeerDialers _dialers;
    private readonly CancellationTokenSource _replies;
    private readonly ApplyMarks _marks;
    private readonly BuildAdmission _checks;
    private readonly SnapshotRunner _snapshots;
    private readonly EntryReads _reads;
    private readonly DiskProbe _probe;
    private readonly ShardQueue _queue;
    private readonly HandlerPatrol _patrol;
    private readonly GroupClient _caller;

    private MemberRuntime(
        NodeStore store, ApplyMarks marks, BuildAdmission checks, SnapshotRunner snapshots, EntryReads reads, DiskProbe probe, ShardQueue queue,
        Shard shard, NodeLoop loop, HandlerPatrol patrol, GroupClient caller, PeerDialers dialers, CancellationTokenSource replies)
    {
        _patrol = patrol;
        _caller = caller;
        _store = store;
        _marks = marks;
        _checks = checks;
        _snapshots = snapshots;
        _reads = reads;
        _probe = probe;
        _queue = queue;
        Shard = shard;
        _loop = loop;
        _dialers = dialers;
        _replies = replies;
    }

    public Shard Shard { get; }

    public required ReplyRunner Replies { get; init; }

    public required ShardThreads Threads { get; init; }

    public required NodeRecords Records { get; init; }

    public required ICrashMemory? CrashMemory { get; init; }

    /// <summary>Opens the journal, recovers every group's state from it, and makes the shard; nothing runs yet.</summary>
    /// <exception cref="DikeStorageException">The journal is damaged, belongs to another node, or cannot be read.</exception>
    /// <exception cref="DikeConfigurationException">This build would misread the data, or change what its commands came to.</exception>
    /// <exception cref="OperationCanceledException">The start was given up while a new build was checked.</exception>
    public static MemberRuntime Open(NodeParts parts, ClusterMembership membership, Action<Exception, bool> onFailed, CancellationToken cancellationToken)
    {
        var identity = new StoreIdentity(membership.FoundedAs, parts.Files.Identity.Name, parts.Files.Identity.Incarnation);
        NodeStore? store = null;
        NodeRecords? disk = null;
        try
        {
            store = parts.Options.OpenStore(parts.Files.Directory, identity, parts.Logger);
            (Dictionary<GroupId, RecoveredState> recovered, long records) = JournalReplay.Run(store.Log, (group, damage) =>
            {
                if (parts.IsAlone)
                {
                    throw damage;
                }

                NodeLog.EntriesLost(parts.Logger, identity.NodeName, group.Value, damage.Affected[0].First.Value, damage.Offset, damage.Path);
            });
            LogLevel level = records > 0 ? LogLevel.Information : LogLevel.Debug;
            NodeLog.Recovered(parts.Logger, level, identity.NodeName, records, recovered.Count);
            new SubclassHistory(parts.Files.Directory, parts.Local, parts.Options.StateMachines).Admit(recovered.Keys);
            var snapshots = SnapshotFiles.Open(parts.Files.Directory);
            if (!parts.IsAlone)
            {
                // Alone, a node had nobody to bring a group back, and its other groups can go on.
                SnapshotCheck.Run(snapshots, recovered);
            }

            disk = new NodeRecords(parts, snapshots);
            disk.Open(recovered);
            var checks = new BuildAdmission(parts);
            checks.Admit(recovered, snapshots, cancellationToken);
            disk.Start(recovered, onFailed);
            store.Start(records, OnSynced(parts, store), error => onFailed(error, true));
            (MemberRuntime member, disk) = (Make(parts, membership, store, snapshots, disk, checks, recovered, onFailed), null);
            return member;
        }
        catch (Exception error) when (error is IOException or LogReplayException or InvalidFrameException)
        {
            store?.Abandon();
            throw Refusal.Storage($"The data in '{parts.Files.Directory.Location}' cannot be used: {error.Message}", error);
        }
        catch (Exception error) when (error is DikeConfigurationException or OperationCanceledException)
        {
            store?.Abandon();
            throw;
        }
        finally
        {
            disk?.Dispose();
        }
    }

    /// <summary>Starts the shard and the links.</summary>
    public void Start(NodeParts parts)
    {
        if (_loop.Platform.HasThreads)
        {
            Threads.Start(Shard.ApplyShards);
            _patrol.Start();
        }

        _loop.Start();
        parts.Addresses.OnAnnounced = _dialers.Refresh;
        parts.Maps.Watch(_ => _dialers.Refresh());
        _dialers.Refresh();
    }

    /// <summary>Hands over what this node leads; gives up after <paramref name="patience"/>: then the others elect.</summary>
    /// <remarks>Each group first waits for its running effects and consumers, for at most <paramref name="workPatience"/>.</remarks>
    public async Task HandOverAsync(TimeSpan workPatience, TimeSpan patience)
    {
        var done = new TaskCompletionSource();
        _queue.Post(new HandOverAsked(() => Complete(done), (long)workPatience.TotalMilliseconds));
        for (TimeSpan left = patience; left > TimeSpan.Zero && !done.Task.IsCompleted;)
        {
            await Task.WhenAny(done.Task, Task.Delay(left, _loop.Platform.Time)).ConfigureAwait(false);
            left = patience - TimeSpan.FromMilliseconds(Math.Min(int.MaxValue, (double)_loop.Platform.MonotonicMs - Shard.LastDrainingMs));
        }
    }

    /// <summary>Has every group save its state for the next build. It never ends if the node fails meanwhile.</summary>
    public Task SaveAsync()
    {
        var done = new TaskCompletionSource();
        _snapshots.Hurry();
        _queue.Post(new SaveAsked(() => Complete(done)));
        return done.Task;
    }

    /// <summary>Ends as planned: the turn that runs is finished, what was appended is synced.</summary>
    public async ValueTask DisposeAsync()
    {
        await _replies.CancelAsync().ConfigureAwait(false);
        await _loop.EndAsync().ConfigureAwait(false);
        await Threads.EndAsync().ConfigureAwait(false);
        try
        {
            await (Threads.IsAbandoned ? AbandonDataAsync() : EndDataAsync()).ConfigureAwait(false);
        }
        finally
        {
            await EndLinksAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Ends as a crash would: links are cut first, what is not synced is dropped.</summary>
    public async Task AbortAsync(string reason)
    {
        _dialers.Abort(reason);
        await _replies.CancelAsync().ConfigureAwait(false);
        // The turn that runs may still append, but nothing of it leaves: the sockets are cut. What the journal has not begun to write is dropped.
        await _loop.EndAsync().ConfigureAwait(false);
        await Threads.EndAsync().ConfigureAwait(false);
        await AbandonDataAsync().ConfigureAwait(false);
        await EndLinksAsync().ConfigureAwait(false);
    }

    /// <inheritdoc cref="BuildAdmission.Stopped"/>
    public void NoteStopped() => _checks.Stopped(Shard);

    /// <summary>A virtual process was killed and none of its code runs again: releases what it holds in the real one.</summary>
    public void Abandon()
    {
        _queue.End();
        _replies.Cancel();
        Shard.Close();
    }

    /// <summary>The stop must not continue within the shard's turn.</summary>
    private void Complete(TaskCompletionSource done) => _ = _loop.Platform.RunAsync(() => Task.FromResult(done.TrySetResult()));

    private async Task AbandonDataAsync()
    {
        await _snapshots.EndAsync().ConfigureAwait(false);

        // A disk that hangs may be the reason for the end.
        await Task.WhenAny(Task.WhenAll(_probe.EndAsync(), _reads.EndAsync()), Task.Delay(ProbePatience, _loop.Platform.Time)).ConfigureAwait(false);
        _store.Abandon();
    }

    private async Task EndDataAsync()
    {
        try
        {
            // Throws if the journal has failed since the last turn.
            Shard.End();
        }
        finally
        {
            await _reads.EndAsync().ConfigureAwait(false);

            // The journal first: a supervisor that kills a node which takes too long to end must not cost what was only in memory until now.
            await Task.WhenAll(_store.Log.DisposeAsync().AsTask(), _snapshots.EndAsync(), _probe.EndAsync()).ConfigureAwait(false);
        }

        if (!Shard.Groups.All.Any(host => host.IsHalted))
        {
            // A group that a command has halted is searched for that command at the next start, as if the process had died of it.
            _marks.Stopped();
        }

        NoteStopped();
    }

    private async Task EndLinksAsync()
    {
        Shard.Close();
        CrashMemory?.Dispose();
        if (!Threads.IsAbandoned)
        {
            Records.Dispose();
        }

        await _patrol.DisposeAsync().ConfigureAwait(false);
        await _caller.DisposeAsync().ConfigureAwait(false);
        await _dialers.DisposeAsync().ConfigureAwait(false);
        _replies.Dispose();
    }

    /// <summary>The journal's thread sends the votes itself, which saves a thread switch. It must not run handlers, or writes would wait.</summary>
    private static Action<LogPosition> OnSynced(NodeParts parts, NodeStore store) =>
        store is { Log: WriteAheadLog, Witness: null } && parts.Options is { ShardCount: > 0, Platform.HasThreads: true }
            ? position => parts.Queue.PostAndWork(new PositionSynced(position))
            : position => parts.Queue.Post(new PositionSynced(position));

    private static PeerDialers MakeDialers(NodeParts parts) =>
        new(parts.Local, parts.Addresses, seed => new PeerDialer(seed, parts.Acceptor, parts.Addresses, parts.Limits, parts.Boots, parts.Logger));

    private static HandlerPatrol MakePatrol(NodeParts parts, Shard shard, RunningHandler onLoop, ShardThreads threads)
    {
        RunningHandler[] handlers = [onLoop, .. shard.ApplyShards.Select(one => one.Running)];
        DikeNodeOptions options = parts.Options;
        return new HandlerPatrol(
            parts.Files.Identity.Name, handlers, options.HeartbeatInterval, options.ElectionTimeout, parts.Logger, options.Grace)
        {
            OnLook = (Action)new RunningReadWatch(handlers, parts.Acceptor.TellClients).Look + threads.LookForEndless,
        };
    }

    private static SnapshotRunner MakeSnapshots(
        NodeParts parts, SnapshotFiles files, NodeRecords disk, IEnumerable<GroupId> recovered, Action<Exception, bool> onFailed) => new(
        parts.Files.Identity.Name, files, parts.Queue, parts.Logger, error => onFailed(error, error is IOException or UnauthorizedAccessException))
        {
            Scheduler = parts.Options.Platform.DiskScheduler,
            LoadThreads = parts.Options.Platform.HasThreads ? Environment.ProcessorCount : 1,
            Records = disk,
            Orphans = [.. files.ListGroups().Except(recovered)],
        };

    private static MemberRuntime Make(
        NodeParts parts, ClusterMembership membership, NodeStore store, SnapshotFiles files, NodeRecords disk, BuildAdmission checks,
        Dictionary<GroupId, RecoveredState> recovered, Action<Exception, bool> onFailed)
    {
        DikeNodeOptions options = parts.Options;
        string name = parts.Files.Identity.Name;
        var replies = new CancellationTokenSource();
        var marks = new ApplyMarks(parts.Files.Directory, parts.Files.Identity, parts.Queue, file => NodeLog.DocumentIgnored(parts.Logger, name, file));
        SnapshotRunner snapshots = MakeSnapshots(parts, files, disk, recovered.Keys, onFailed);
        var probe = new DiskProbe(name, parts.Files.Directory, parts.Queue, error => onFailed(error, error is IOException));
        var reads = new EntryReads(parts.Queue, options.Platform.DiskScheduler, error => onFailed(error, false));
        files.Rest = snapshots.Rest;
        var caller = new GroupClient(options, parts.Addresses.Find(name), membership.ClusterId);
        var threads = new ShardThreads(name, options, parts.Queue);
        ICrashMemory? memory = options.Platform.OpenCrashMemory(parts.Files.Directory.Location);
        (Shard shard, ReplyRunner runner, RunningHandler running) = NodeComposition.MakeMember(options, ShardTuning.Of(options), new MemberEnvironment
        {
            Identity = parts.Files.Identity,
            Membership = membership,
            Roster = parts.Local.Roster!,
            Scaling = parts.MakeScaling() with { BeginPurge = all => new FilePurge(parts.Files.Directory, store.Log, files, disk.Disk, all).Step },
            Queue = parts.Queue,
            Store = store.Log,
            Recovered = recovered,
            Stops = checks.Stops,
            IsRescue = checks.IsRescue,
            Snapshots = snapshots,
            Marks = marks,
            RetryMarks = marks.WriteLate,
            Finished = new FinishedSlots(memory, parts.Files.Identity.Boot),
            EndNode = error => options.Platform.OnBeyondRepair(() => onFailed(error, false)),
            RunAside = reads.Run,
            RunShard = threads.Post,
            ProbeDisk = probe.Write,
            BeginCall = caller.Begin,
            UniqueWorker = new UniqueWorker(caller.Shell, options.Client.Timeout),
            AddressOf = parts.Addresses.Find,
            Features = parts.Local.Features,
            OnStalled = parts.OnStalled,
            Loggers = parts.Loggers,
            Stopping = replies.Token,
        });
        var pacer = new CollectionPacer(options.CollectionPause, new ProcessCollector());
        Func<bool, bool> write = threads.WakeBefore(store.Write);
        var loop = new NodeLoop(name, shard, parts.Queue, options.HeartbeatInterval, pacer, write, error => onFailed(error, error is IOException))
        {
            Platform = options.Platform,
        };
        PeerDialers dialers = MakeDialers(parts);
        HandlerPatrol patrol = MakePatrol(parts, shard, running, threads);
        return new MemberRuntime(store, marks, checks, snapshots, reads, probe, parts.Queue, shard, loop, patrol, caller, dialers, replies)
        {
            Replies = runner,
            Threads = threads,
            CrashMemory = memory,
            Records = disk,
        };
    }
}
