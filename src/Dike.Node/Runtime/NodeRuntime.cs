using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Founding;
using Dike.Node.Identity;
using Dike.Node.Security;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Runtime;

/// <summary>
/// The life of a node: data directory, listener, membership (from disk or founded), then everything a member has. It ends once, as planned, as a crash
/// would, or because something failed that nobody can repair while it runs. Owned by <see cref="DikeNode"/>.
/// </summary>
internal sealed class NodeRuntime : IAsyncDisposable
{
    /// <summary>How many election timeouts a planned stop waits for the hand-over of what this node leads.</summary>
    private const int HandOverTimeouts = 2;

    /// <summary>How long it then waits for reply delegates: a caller's default deadline.</summary>
    private static readonly TimeSpan ReplyPatience = TimeSpan.FromSeconds(5);

    /// <summary>What reply delegates get when the host has used up the time for the stop.</summary>
    private static readonly TimeSpan LeastReplyPatience = TimeSpan.FromSeconds(1);

    /// <summary>What effects and consumers get then: enough to log those that have ended.</summary>
    private static readonly TimeSpan LeastWorkPatience = TimeSpan.FromMilliseconds(250);

    private readonly DikeNodeOptions _options;
    private readonly NodeFiles _files;
    private readonly IAsyncDisposable _listener;
    private readonly InProcessPort _ownPort;
    private readonly CancellationTokenSource _founding = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private readonly DeclaredRings _rings;
    private NodeParts _parts;
    private Task _creatingRings = Task.CompletedTask;
    private Task _joining = Task.CompletedTask;
    private Task _guarding = Task.CompletedTask;
    private Task? _copyWatch;
    private Task? _ending;
    private MemberRuntime? _member;
    private Exception? _failure;
    private TimeSpan? _stopWithin;

    private NodeRuntime(DikeNodeOptions options, NodeFiles files, IBoundPort listener)
    {
        _options = options;
        _files = files;
        _rings = new DeclaredRings(options.StateMachines, () => Volatile.Read(ref _member)?.Shard.Routes ?? RoutingTable.Empty, AwaitsRestore);
        Address = listener.Address;
        AdvertisedAddress = options.Node.Advertise ?? listener.Address;
        _parts = MakeParts();
        NodeLog.Started(_parts.Logger, files.Identity.Name, files.Identity.Incarnation, files.Identity.Boot, Address, files.Directory.Location);
        SecurityLog.WarnIfExposed(_parts.Logger, options, Address);
        options.InProcessPort = _ownPort = new InProcessPort(
            files.Identity.Name, AdvertisedAddress, _parts.Limits, connection => Volatile.Read(ref _parts).Acceptor.OnAccepted(connection));
        _listener = listener.Accept(
            _parts.Limits,
            connection => Volatile.Read(ref _parts).Acceptor.OnAccepted(connection),
            trouble => NodeLog.AcceptTrouble(_parts.Logger, files.Identity.Name, trouble));
    }

    public string Address { get; }

    public string AdvertisedAddress { get; }

    /// <summary>The cluster this node belongs to, or empty while it belongs to none.</summary>
    public Guid ClusterId => _files.Membership?.ClusterId ?? Guid.Empty;

    /// <summary>What it has as a member of a cluster, or null before that.</summary>
    public MemberRuntime? Member => Volatile.Read(ref _member);

    public ShardQueue Queue => Volatile.Read(ref _parts).Queue;

    public NodeParts Parts => Volatile.Read(ref _parts);

    public Task Ready => _ready.Task;

    public Task Completion => _completion.Task;

    /// <summary>Why one of its replicas applies nothing until another build is started, or null.</summary>
    public string? StalledReason { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <inheritdoc cref="Network.Misfits.Isolation"/>
    public string? Isolation => Volatile.Read(ref _parts).Acceptor.Misfits.Isolation;

    /// <summary>Brings a node up; what was begun is undone if it cannot.</summary>
    public static async Task<NodeRuntime> StartAsync(DikeNodeOptions options, CancellationToken cancellationToken)
    {
        OptionsCheck.Validate(options);
        cancellationToken.ThrowIfCancellationRequested();
        // The port first: a port in use must not have cost the data directory a boot.
        IBoundPort listener = options.Platform.Bind(options.Node.Listen, options.Node.Listener);
        NodeFiles? files = null;
        NodeRuntime? runtime = null;
        try
        {
            files = NodeFiles.Open(options);
            runtime = new NodeRuntime(options, files, listener);
            await runtime.MakeGuard().CheckAsync(cancellationToken).ConfigureAwait(false);
            await runtime.OutliveGrantsAsync(cancellationToken).ConfigureAwait(false);
            runtime.Begin(cancellationToken);
            return runtime;
        }
        catch (Exception error)
        {
            if (runtime is not null)
            {
                string reason = error is OperationCanceledException ? "its start was cancelled" : "it could not start";
                await runtime.EndAsync(reason, isPlanned: true).ConfigureAwait(false);
            }

            files?.Dispose();
            listener.Dispose();
            throw;
        }
    }

    /// <summary>Ends the node, once; every further call waits for the first.</summary>
    public Task EndAsync(string reason, bool isPlanned)
    {
        lock (_gate)
        {
            return _ending ??= _options.Platform.RunAsync(() => EndCoreAsync(reason, isPlanned));
        }
    }

    /// <summary>Ends the node as planned. Running user code gets about <paramref name="left"/>, so that the save comes before a kill.</summary>
    public Task EndWithinAsync(TimeSpan left)
    {
        lock (_gate)
        {
            _stopWithin ??= left;
            return DisposeAsync().AsTask();
        }
    }

    /// <summary>The part of a clean stop in which the node still runs.</summary>
    public async Task RetireAsync()
    {
        if (Volatile.Read(ref _member) is { } leading)
        {
            long start = _options.Platform.Time.GetTimestamp();
            var workPatience = TimeSpan.FromTicks(Math.Max((_stopWithin ?? _options.MaxStopDelay).Ticks, LeastWorkPatience.Ticks));

            // While everything still runs: a follower that is told so leads at once, one that is not waits for the election timeout first.
            await leading.HandOverAsync(workPatience, HandOverTimeouts * _options.ElectionTimeout).ConfigureAwait(false);
            TimeSpan left = (_stopWithin ?? ReplyPatience) - _options.Platform.Time.GetElapsedTime(start);
            var replyPatience = TimeSpan.FromTicks(Math.Clamp(left.Ticks, LeastReplyPatience.Ticks, ReplyPatience.Ticks));
            await leading.Replies.DrainAsync(replyPatience).ConfigureAwait(false);
            if (_options.SavesAtRest)
            {
                await Task.WhenAny(leading.SaveAsync(), _failed.Task).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Ends the node as planned.</summary>
    public async ValueTask DisposeAsync() => await EndAsync("as planned", isPlanned: true).ConfigureAwait(false);

    /// <summary>
    /// Leases that this node granted before it started bind it, though it does not know them any more. Its groups refuse other leaders for as long as their settings say; where an earlier
    /// start allowed more, that has to pass first.
    /// </summary>
    private async Task OutliveGrantsAsync(CancellationToken cancellationToken)
    {
        long granted = _files.Identity.GrantMs;
        long own = _options.Leases.GrantMs;
        if (granted > own)
        {
            NodeLog.OutlivingGrants(_parts.Logger, _files.Identity.Name, granted);
            await Task.Delay(TimeSpan.FromMilliseconds(granted), _options.Platform.Time, cancellationToken).ConfigureAwait(false);
            _files.OutliveGrants(own);
        }
    }

    private void Begin(CancellationToken cancellationToken)
    {
        if (_files.Membership?.IndexOf(_files.Identity.Name) < 0 && _parts.Maps.Current is null)
        {
            _joining = JoinLaterAsync(JoinFoundedAsync);
        }
        else if (_files.Membership is { } known)
        {
            if (TryJoin(known, cancellationToken) is { } damage)
            {
                // A copy of a running node's files is often torn.
                WatchForOriginal();
                _joining = JoinLaterAsync(() => RepairAsync(known, damage));
            }
        }
        else if (_options.Cluster.Seeds.Count == 0 && _parts.Maps.Current is null)
        {
            NodeIdentity self = _files.Identity;
            Guid id = _options.Platform.NewGuid();
            var alone = new ClusterMembership(id, _options.Cluster.Name, [new FoundingMember(self.Name, self.Incarnation, new ReplicaId(1))]);
            _files.Found(alone);
            NodeLog.Founded(_parts.Logger, self.Name, alone.ToString());
            Join(alone, cancellationToken);
        }
        else
        {
            _joining = JoinLaterAsync(JoinFoundedAsync);
        }
    }

    private async Task JoinFoundedAsync()
    {
        var founder = new Founder(_parts.Local, _files, _parts.PollSeeds(), _parts.Logger);
        Join(await founder.RunAsync(_founding.Token).ConfigureAwait(false), _founding.Token);
    }

    /// <returns>The loss that keeps the node from joining, and that the other members can make good; null if it has joined.</returns>
    private LogDamagedException? TryJoin(ClusterMembership known, CancellationToken cancellationToken)
    {
        try
        {
            Join(known, cancellationToken);
            return null;
        }
        catch (DikeStorageException refusal) when (!_parts.IsAlone && refusal.InnerException is LogDamagedException { IsLoss: true } damage)
        {
            NodeLog.JournalDamaged(_parts.Logger, _files.Identity.Name, refusal.Message);
            return damage;
        }
    }

    /// <summary>Unless the damage is that of some groups alone, nothing that the node has voted counts any more: it joins as one that lost its directory, but keeps what was in it for whoever wants to look.</summary>
    private async Task RepairAsync(ClusterMembership known, LogDamagedException damage)
    {
        var repair = new JournalRepair(_parts, known);
        if (await repair.TrySalvageAsync(damage, _founding.Token).ConfigureAwait(false) && TryJoin(known, _founding.Token) is null)
        {
            return;
        }

        await repair.WaitUntilSparedAsync(default, _founding.Token).ConfigureAwait(false);
        string place = _files.BeginAnew(_options.Platform);
        NodeParts before = _parts;
        Volatile.Write(ref _parts, MakeParts());
        await before.Acceptor.CloseAllAsync("the node comes back as another incarnation").ConfigureAwait(false);
        NodeLog.SetAside(_parts.Logger, _files.Identity.Name, place, _files.Identity.Incarnation);
        await JoinFoundedAsync().ConfigureAwait(false);
    }

    private async Task JoinLaterAsync(Func<Task> join)
    {
        try
        {
            await join().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_founding.IsCancellationRequested)
        {
            // The node is stopped before there was a cluster.
        }
#pragma warning disable CA1031 // Whatever it was: nobody awaits the joining before the end, so what is not noted here would leave a node that waits for ever.
        catch (Exception error)
#pragma warning restore CA1031
        {
            NodeLog.NodeRefused(_parts.Logger, _files.Identity.Name, error.Message);
            NoteFailure(error);
            _ = EndAsync("it was refused", isPlanned: true);
        }
    }

    private void Follow(ClusterMap map, int place)
    {
        _parts.Local.Roster!.Follow(map.Nodes);
        if (map.Dismissal(_files.Identity, place) is { } reason && NoteFailure(reason))
        {
            ClusterLog.Dismissed(_parts.Logger, _files.Identity.Name, reason.Message);
            _options.Platform.OnRefused(() => _ = EndAsync("it is no member any more", isPlanned: true));
        }
    }

    private NodeParts MakeParts()
    {
        var parts = new NodeParts(_options, _files, _rings, Fail)
        {
            OnStalled = reason => StalledReason = reason,
            Inherited = _parts?.Addresses.Candidates(_files.Identity.Name) ?? [],
        };
        parts.Local.AwaitsRestore = AwaitsRestore;
        parts.Addresses.Set(_files.Identity.Name, AdvertisedAddress);
        parts.Addresses.Met(_files.Identity.Name, AdvertisedAddress);
        return parts;
    }

    private bool AwaitsRestore() => Volatile.Read(ref _member)?.Shard.RestoreGate.IsShut ?? _options.Cluster.WaitForRestore;

    private CopyGuard MakeGuard() => new(_parts.Local, _files, _parts.Addresses, _parts.Limits, Address);

    private void WatchForOriginal() => _copyWatch ??= JoinLaterAsync(() => CopyGuard.WatchAsync(MakeGuard, _options.Platform.Time, _founding.Token));

    private void Join(ClusterMembership membership, CancellationToken cancellationToken)
    {
        string name = _files.Identity.Name;
        _parts.FirstMap = _parts.Maps.Current;
        int place = _parts.FirstMap?.Nodes.Find(name)?.Place ?? membership.IndexOf(name);
        if (_parts.FirstMap?.Dismissal(_files.Identity, place) is { } dismissal)
        {
            throw dismissal;
        }

        _parts.RequireWhole();
        _parts.Local.Roster ??= new Roster(_files.Directory, membership, _files.Identity);
        MemberRuntime member = MemberRuntime.Open(_parts, membership, Fail, cancellationToken);
        Volatile.Write(ref _member, member);
        _parts.Maps.Watch(map => Follow(map, place));
        // From here on members and clients are let in; what they send waits for the shard. Before the links are dialled, because their greetings name the cluster.
        _parts.Local.Membership = membership;
        _parts.Local.WaitsFor = null;
        _parts.Local.NeedOf = member.Shard.NeedOf;
        member.Start(_parts);
        WatchForOriginal();
        _guarding = JoinLaterAsync(() => _parts.Diagnosis.WatchAsync(_founding.Token));
        _creatingRings = Task.WhenAll(
            JoinLaterAsync(() => _rings.CreateAsync(_parts, membership, _founding.Token)),
            JoinLaterAsync(() => BackupScheduler.RunAsync(member.Shard.RestoreGate, _parts, membership.ClusterId, _founding.Token)),
            JoinLaterAsync(() => RestoreWatch.RunAsync(member.Shard.RestoreGate, _parts, membership.ClusterId, _founding.Token)));
        _parts.Maps.Watch(NoteReady);
        NoteReady(_parts.Maps.Current);
    }

    /// <summary>A new node is ready once the others have reached it.</summary>
    private void NoteReady(ClusterMap? map)
    {
        if (map?.Layout.FindNode(_files.Identity.Name)?.State != NodeState.Joining)
        {
            _ready.TrySetResult();
        }
    }

    /// <summary>Something failed that nobody can repair while the node runs: it says so and ends as a crash would. Called on any thread.</summary>
    private void Fail(Exception error, bool isStorage)
    {
        string name = _files.Identity.Name;
        bool isMemory = error.GetBaseException() is OutOfMemoryException;
        string store = Member?.Records.HasFailed == true ? "RocksDB store" : "journal";
        Exception reason = isStorage && !isMemory
            ? Refusal.Storage(
                $"Node '{name}' has stopped because its {store} in '{_files.Directory.Location}' failed: {error.Message} "
                + "Check the disk, then start it again.",
                error)
            : error;
        bool isFirst = NoteFailure(reason);
        if (isFirst && error is RestartNeededException)
        {
            NodeLog.RestartNeeded(_parts.Logger, name, error.Message);
        }
        else if (isFirst && isMemory)
        {
            MemoryLog.Exhausted(_parts.Logger, name, "stops", error);
        }
        else if (isFirst && isStorage)
        {
            NodeLog.StoreFailed(_parts.Logger, name, store, error);
        }
        else if (isFirst)
        {
            NodeLog.ShardFailed(_parts.Logger, name, error);
        }

        _parts.Queue.End();
        _failed.TrySetResult();
        _ = EndAsync("it failed", isPlanned: false);
    }

    private async Task EndCoreAsync(string reason, bool isPlanned)
    {
        if (isPlanned)
        {
            await RetireAsync().ConfigureAwait(false);
        }

        // The port first: nobody new is let in.
        _ownPort.Close();
        await _listener.DisposeAsync().ConfigureAwait(false);
        await _founding.CancelAsync().ConfigureAwait(false);
        if (!isPlanned)
        {
            _parts.Acceptor.AbortAll(reason);
        }

        try
        {
            await _joining.ConfigureAwait(false);
            await _creatingRings.ConfigureAwait(false);
            await _guarding.ConfigureAwait(false);
            await (_copyWatch ?? Task.CompletedTask).ConfigureAwait(false);
            if (_member is { } member)
            {
                await (isPlanned ? member.DisposeAsync().AsTask() : member.AbortAsync(reason)).ConfigureAwait(false);
            }

            await _parts.Acceptor.CloseAllAsync(reason).ConfigureAwait(false);
        }
        catch (IOException error)
        {
            // The last records could not be written: whoever waits for the end of the node has to know.
            Fail(error, isStorage: true);
        }
        finally
        {
            _options.Breakpoints?.End();
            _files.Dispose();
            _founding.Dispose();
            NodeLog.Stopped(_parts.Logger, _files.Identity.Name, reason);
            Complete();
        }
    }

    private void Complete()
    {
        _ready.TrySetCanceled();
        if (Volatile.Read(ref _failure) is { } failure)
        {
            _completion.TrySetException(failure);
        }
        else
        {
            _completion.TrySetResult();
        }

        // Nobody has to look at them: the failure is in the log.
        _ = (_ready.Task.Exception, _completion.Task.Exception);
    }

    /// <summary>Keeps the first failure: what fails after it is its consequence. True if this is the first.</summary>
    private bool NoteFailure(Exception failure)
    {
        bool isFirst = Interlocked.CompareExchange(ref _failure, failure, null) is null;
        _ready.TrySetException(failure);
        return isFirst;
    }
}
