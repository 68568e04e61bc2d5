using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Shards.Backup;
using Dike.Node.Shards.Scaling;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>
/// All groups of a node and what one turn does with them: steps every group that got an input, hands all records to the journal at once, sends one frame
/// per member, keeps what depends on a sync until the journal reports it, and lets answers leave. Synchronous; called by <see cref="NodeLoop"/> on
/// one thread, and by tests with a clock of their own. User code runs between the turns, on an <see cref="ApplyShard"/>.
/// </summary>
internal sealed class Shard
{
    private readonly ShardSetup _setup;
    private readonly GroupTable _groups;
    private readonly NodeControl _control;
    private readonly NodeSide _node;
    private readonly TurnJournal _journal;
    private readonly RecentEntries _recent;
    private readonly Comparisons _comparisons;
    private readonly SlotOrders _orders;
    private readonly Restarts _restarts;
    private readonly Regrowth _regrowth;
    private readonly DirectCalls _direct;
    private readonly OutputRunner _runner;
    private readonly Dispatch _dispatch;
    private readonly Checkpoints _checkpoints;
    private readonly RestingSnapshots _resting;
    private readonly SpaceWatch _space;
    private readonly MemoryGuard _memory;
    private readonly BackupServer _backups;
    private readonly GroupOpener _opener;
    private readonly HostedGroups _hosted;
    private readonly ClusterSide? _cluster;
    private readonly ShardScheduler _scheduler;
    private readonly NodeAdmission _rules;
    private Action? _onHandedOver;
    private bool _isWhole;

    public Shard(ShardSetup setup, GroupTable groups, NodeControl control)
    {
        _setup = setup;
        _groups = groups;
        _control = control;
        _node = control.Liveness;
        _journal = new TurnJournal(setup.Store, (long)setup.BufferedInterval.TotalMilliseconds, setup.Identity.Name);
        _recent = new RecentEntries(setup, _groups, _journal);
        _comparisons = new Comparisons(control.Places, _node.Core.Self, control.Outboxes);
        _orders = new SlotOrders(setup.Identity.Name, _groups);
        _restarts = new Restarts(setup, groups);
        _regrowth = new Regrowth(setup.Membership, _node);
        _opener = new GroupOpener(setup, control.Places, OnHalted);
        _hosted = new HostedGroups(setup, groups, _opener, control);
        _direct = new DirectCalls(setup, control);
        _runner = new OutputRunner(setup, _direct);
        _dispatch = new Dispatch(setup.Identity.Name, control.Outboxes, _recent, _runner, _comparisons, setup.MaxResultFrameBytes);
        _checkpoints = new Checkpoints(setup, _groups);
        _resting = new RestingSnapshots(setup, groups);
        _space = new SpaceWatch(setup, control.Places, _node.Core, _groups);
        _memory = new MemoryGuard(setup, groups, control);
        _cluster = setup.Scaling is null ? null : MakeClusterSide();
        _backups = new BackupServer(setup, _groups, _space, _memory, (call, now) => OnCall(call, now));
        _scheduler = new ShardScheduler(setup, groups, control, _space, (input, now) => Handle(input, now, now));
        _rules = new NodeAdmission(setup, groups, _node, _space, _memory, _backups.Fences);
        Health = new ReplicaHealth(setup, groups, _opener, control, _memory);
    }

    public ReplicaHealth Health { get; }

    /// <inheritdoc cref="NodeControl.Routes"/>
    public RoutingTable Routes => _control.Routes;

    /// <summary>A test is about to skip time.</summary>
    public void ExpectPause() => _node.Core.ExpectPause();

    /// <inheritdoc cref="NodeControl.NeedOf"/>
    public string? NeedOf(string node, IReadOnlySet<int>? groups) => _control.NeedOf(node, groups);

    /// <summary>Told within a turn that records and messages are on their way, and how many slots are about to be applied.</summary>
    public Action<long>? BeforeApply { get; set; }

    /// <summary>Whether anybody waits for a sync.</summary>
    public bool AwaitsSync => _journal.OldestMs is not null;

    /// <summary>The groups, for whoever looks on from outside between turns, on the shard's thread.</summary>
    public GroupTable Groups => _groups;

    /// <summary>The monotonic time at which a stop last waited for effects or consumers. Any thread may read it.</summary>
    public long LastDrainingMs { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = long.MinValue;

    public RestoreGate RestoreGate => _setup.RestoreGate;

    public IReadOnlyList<ApplyShard> ApplyShards => _setup.Shards;

    /// <summary>What their commands hold, likewise.</summary>
    public InFlightBudget InFlight => _opener.InFlight;

    private DirectoryMachine? KnownDirectory =>
        _control.Map?.Directory ?? (_groups.Directory is { IsHalted: false } host ? host.Core.AppliedRing.States.Find("") as DirectoryMachine : null);

    /// <summary>Opens the directory, and with it every group that it gave this node before. Call once, first.</summary>
    public void Start(in Moment now)
    {
        Invariant.Require(_groups.All.Count == 0);
        Moment shared = _node.Begin(now);
        _direct.BeginTurn(now, isTick: false);
        if (_opener.OpenDirectory() is { } directory)
        {
            Open(directory, shared);
        }

        EndTurn(shared, isTick: false);
    }

    /// <summary>One turn.</summary>
    /// <param name="inputs">What waited.</param>
    /// <param name="isTick">Whether a heartbeat interval has passed.</param>
    /// <param name="now">The clocks.</param>
    public void Turn(IReadOnlyList<ShardInput> inputs, bool isTick, in Moment now)
    {
        NodeMetrics.Turns.Add(1, NodeMetrics.Node(_setup.Identity.Name));
        _isWhole = false;
        _groups.IsInTurn = true;
        if (isTick && _cluster?.Reaper.Sweep() == true)
        {
            _control.MarkChanged();
        }

        Moment shared = _node.Begin(now);
        _direct.BeginTurn(now, isTick);
        if (_cluster?.Follow(shared) == true)
        {
            // Before the inputs: links and invitations among them may rest on the new map.
            OpenNew(shared);
        }

        foreach (ShardInput input in inputs)
        {
            Handle(input, now, shared);
        }

        if (isTick)
        {
            Tick(now, shared);
        }

        _cluster?.AdvanceSplit(shared);
        if (_resting.IsStopping)
        {
            _resting.Advance(shared);
        }

        EndTurn(shared, isTick);
    }

    /// <summary>The node ends as planned: hands the journal what it has not got yet. Call last. After a turn that broke it does nothing: what that left behind must not be called complete.</summary>
    public void End()
    {
        if (_isWhole)
        {
            _scheduler.End();
            _journal.Append(_groups.Touched, 0);
            _dispatch.Run(_groups.Touched);
            _journal.End(_groups.All, 0);
        }
    }

    /// <summary>The node has ended, however: its groups are not here any more.</summary>
    public void Close()
    {
        foreach (GroupHost host in _groups.All)
        {
            NodeMetrics.Groups.Add(-1, NodeMetrics.Of(host.Records.Durability), NodeMetrics.Node(_setup.Identity.Name));
        }
    }

    private ClusterSide MakeClusterSide() => new(
        _setup,
        _groups,
        _control,
        new ReplicaReaper(_setup, _groups, _opener, _journal),
        new SplitDriver(_setup, _groups, _opener, _journal),
        (call, now) => OnCall(call, now));

    private void Handle(ShardInput input, in Moment now, in Moment shared)
    {
        switch (input)
        {
            case CallReceived call:
                OnCall(call, shared);
                break;
            case PeerMessagesReceived messages when _node.Core.IsCurrent(messages.Member, messages.Link):
                OnPeerMessages(messages, shared);
                break;
            case DirectFrameReceived direct when _node.Core.IsCurrent(direct.Member, direct.Link):
                _direct.Receive(direct);
                break;
            case RoundEnded round:
                _scheduler.RoundEnded(round.Shard, shared);
                break;
            case PositionSynced synced:
                _node.Disk.Synced(now.MonotonicMs);
                _journal.Synced(synced.Position, shared);
                break;
            case EntriesRead read:
                _recent.Receive(read, shared);
                break;
            case ProbeSynced or HeartbeatReceived or LinkOpened or LinkClosed:
                _control.Handle(input, now);
                break;
            case GroupInput about:
                OnGroupInput(about is GroupCallEnded ended ? DeletedRings.Settle(_control.Map, ended) : about, shared);
                break;
            case PollCanceled canceled:
                Cancel(canceled, shared);
                break;
            case CallCanceled canceled:
                Cancel(canceled, shared);
                break;
            case OwnerGone gone:
                Abandon(gone.Owner, shared);
                break;
            case var _ when GroupRequests.GroupOf(input) is { } group && _groups.Find(group) is { IsBusy: true } host:
                _scheduler.Hold(host, input, shared);
                break;
            default:
                OnRequest(input, shared);
                break;
        }
    }

    private void OnRequest(ShardInput input, in Moment shared)
    {
        switch (input)
        {
            case ScalingInput scaling:
                _cluster?.Handle(scaling, shared);
                break;
            case SlotOrderAsked asked:
                _orders.Begin(asked.Sink, asked.Order, shared);
                break;
            case HandlerIsEndless endless:
                _restarts.OnEndless(endless);
                break;
            case StatusAsked asked:
                NodeNotices notices = asked.Notices is { } own ? Health.AddTo(own) : NodeNotices.None;
                StatusPage page = StatusPages.Make(asked.Question, _setup, _groups, _opener, _space.Reason, _control.Map);
                asked.Sink.Answer(page with { Notices = notices });
                break;
            case BackupRequest request:
                _backups.Begin(request, shared);
                break;
            case TransactionsAsked asked:
                asked.Reply(_groups, _setup.TargetFrameBytes);
                break;
            case ActivityAsked asked:
                asked.Reply(_groups, _setup);
                break;
            case OutboxAsked asked:
                asked.Reply(_groups, _setup, shared.UtcTicks);
                break;
            case EvidenceAsked asked:
                asked.Reply(_groups.Find(asked.Question.Group), _setup.TargetFrameBytes, shared);
                break;
            case ComparisonAsked asked:
                _comparisons.Begin(asked.Sink, asked.Request, _groups.Find(asked.Request.Group), shared);
                break;
            case StateCheckAsked asked when _node.Core.IsCurrent(asked.Member, asked.Link):
                _comparisons.Reply(asked.Member, asked.Question, _groups.Find(asked.Question.Group));
                break;
            case StateCheckAnswered answered when _node.Core.IsCurrent(answered.Member, answered.Link):
                _comparisons.Answered(answered.Member, answered.Answer);
                break;
            case SaveAsked asked:
                _resting.Stop(asked.Done);
                break;
            case HandOverAsked asked:
                _onHandedOver = asked.Done;
                _setup.GroupOptions.Work?.StopByMs = shared.MonotonicMs + asked.DrainMs;
                _node.Stop(shared);
                break;
            default:
                break; // A guarded case that did not apply: it came on a link that was replaced, and the groups were told that what was on it is lost.
        }
    }

    private void OnGroupInput(GroupInput input, in Moment now)
    {
        if (input is SnapshotAnswered { Answer: SnapshotsPurged purged })
        {
            _cluster!.Reaper.Purged(input.Group, purged);
        }
        else if (input is SnapshotAnswered { Answer: CopyPassed passed })
        {
            _setup.Snapshots.Run(input.Group, new DropCopy(passed.Copy, Failure: null));
        }
        else if (input is SnapshotAnswered { Answer: PartitionCopied copied })
        {
            _cluster!.Copied(copied, now);
        }
        else if (input is SnapshotAnswered { Answer: LoadedSnapshot or SavedSnapshot } loaded)
        {
            if (_groups.Find(input.Group.Value) is not { IsHalted: false })
            {
                ((loaded.Answer as SavedSnapshot)?.State ?? (loaded.Answer as LoadedSnapshot)?.State)?.Tables.Release();
            }

            _groups.Find(input.Group.Value)?.StepOnShard(input.GiveTo, now);
        }
        else if (_groups.Find(input.Group.Value) is { } host)
        {
            host.RunningReplies -= input is ReplyEnded ? 1 : 0;
            host.Step(static (core, what, moment, outputs) => what.GiveTo(core, moment, outputs), input, now);
        }
    }

    private void Abandon(object owner, in Moment now)
    {
        // A blocked group would keep every closed connection in memory. Its waits end by their deadlines.
        foreach (GroupHost host in _groups.All.Where(host => !host.IsBlocked))
        {
            host.Step(static (core, gone, _, _) => core.Log.Abandon(gone), owner, now);
        }

        _comparisons.Abandon(owner);
        _orders.Abandon(owner);
        foreach (PollCanceled canceled in _setup.Polls?.CancelAll(owner) ?? [])
        {
            Cancel(canceled, now);
        }
    }

    private void Cancel(PollCanceled poll, in Moment now)
    {
        // The polls of a blocked group are answered already.
        if (_groups.Find(poll.Group) is { IsBlocked: false } host)
        {
            host.Step(static (core, ticket, _, outputs) => core.Reader.Watches.Cancel(ticket, outputs), poll.Ticket, now);
        }
    }

    private void Cancel(CallCanceled call, in Moment now)
    {
        // A blocked group would keep every cancellation in memory. Its waits end by their deadlines.
        if (_groups.Find(call.Group) is { IsBlocked: false } host)
        {
            host.Step(static (core, ticket, _, _) => core.Cancel(ticket), call.Ticket, now);
        }
    }

    /// <summary>Routes a call to its replica. Whether that takes it, <see cref="CallAdmission"/> decides.</summary>
    private void OnCall(CallReceived input, in Moment now)
    {
        Call call = input.Call;
        GroupHost? host = _groups.Find(call.Group);
        if (host is { IsBusy: true })
        {
            _scheduler.Hold(host, input, now);
        }
        else if (call.Group == 0 && host is null && _control.LeaderOf(0) is { } leader)
        {
            Answers.Send(input.Ticket, Answer.NotLeader(input.Ticket, leader));
        }
        else if (host is not { IsSharedLog: false, Core.Log.Members.Role: not ReplicaRole.Retired } || IsGivenUp(host)
            || DeletedRings.Refuses(_control.Map, call, host.Core.AppliedRing.Transactions))
        {
            Answers.Send(input.Ticket, new CallResult(call.Correlation, CallStatus.UnknownGroup, Outcome.NotApplied, 0, "",
                $"Node '{_setup.Identity.Name}' runs no replica of group {call.Group}.", default));
        }
        else if (host.IsHalted)
        {
            Answers.Send(input.Ticket, Answer.NotLeader(input.Ticket, null) with { Code = CallResult.HaltedCode });
        }
        else
        {
            host.Step(
                static (core, received, moment, outputs) => core.Submit(received.input.Ticket, received.input.Call, moment, outputs, received._rules),
                (input, _rules),
                now);
        }
    }

    private void OnPeerMessages(PeerMessagesReceived input, in Moment now)
    {
        foreach (PeerEnvelope envelope in input.Envelopes)
        {
            GroupHost? host = _groups.Find(envelope.Group.Value) is { IsHosted: false } log ? log : null;
            if (host is { IsBusy: true })
            {
                _scheduler.Hold(host, input with { Envelopes = [envelope] }, now);
            }
            else if (envelope.Own is Invite invite)
            {
                OnInvited(envelope, invite, input.Member, host, now);
            }
            else if (host is not null && !IsGivenUp(host) && host.Accepts(envelope.From, input.Member, out bool isNew))
            {
                if (isNew)
                {
                    _node.BriefAbout(host, input.Member, now);
                }

                Deliver(host, envelope, now);
            }
        }
    }

    /// <summary>Such a replica must neither serve nor form a quorum with the other former members.</summary>
    private bool IsGivenUp(GroupHost host) =>
        _control.Map?.HasGivenUp(host.Description.Group.Value, _setup.Identity.Name, host.Core.Log.Members.Configuration.Value) == true;

    private void Deliver(GroupHost host, in PeerEnvelope envelope, in Moment now)
    {
        if (!_space.Refuses(host, envelope.Message))
        {
            host.Receive(envelope, now);
        }
    }

    /// <summary>An invitation is for this very incarnation: an old one, meant for a directory that is lost, opens nothing.</summary>
    private void OnInvited(in PeerEnvelope envelope, Invite invite, int place, GroupHost? host, in Moment now)
    {
        if (invite.Here.Node != _setup.Identity.Name || invite.Here.Incarnation != _setup.Identity.Incarnation
            || _cluster?.Admits(envelope.Group.Value, invite) == false)
        {
            return;
        }

        if (host is not null)
        {
            // Who was away for several configurations may know none of the present members: the one that invites is whom it can learn from.
            if (host.Accepts(envelope.From, place, out bool isNew))
            {
                Deliver(host, envelope, now);
            }

            if (isNew)
            {
                _node.BriefAbout(host, place, now);
            }
        }
        else if (_opener.OpenInvited(envelope.Group, invite, KnownDirectory, _control.Map is null ? null : _journal.Records) is { } opened)
        {
            Open(opened, now);
        }
    }

    private void Tick(in Moment now, in Moment shared)
    {
        _node.Tick(now, _journal.OldestMs);
        foreach (GroupHost host in _groups.All)
        {
            host.Tick(shared);
        }

        _hosted.Tick();
        _comparisons.Tick(shared.MonotonicMs);
        _cluster?.Tick(shared);
        if (_setup.Scaling?.Maps.Current is null)
        {
            _regrowth.Tick(_groups, shared);
        }

        _resting.Tick(shared);
        _checkpoints.Tick(_journal.Records, shared);
        _memory.Tick(shared);
        Health.Idempotency.Tick(shared);
        Health.Outboxes.Tick(shared);
        Health.Growth.Tick(shared.MonotonicMs);
        _setup.Finished.Tick(hasSpace: _space.Reason is null);
        if (_space.Tick(shared))
        {
            _control.MarkChanged();
        }
    }

    private void EndTurn(in Moment now, bool isTick)
    {
        TakeDirect(now);
        long waiting = _groups.NoteBacklog();
        if (waiting > 0)
        {
            // Records and messages leave first: neither the disk nor the other members need to wait until handlers have run here.
            Conclude(now);
            BeforeApply?.Invoke(waiting);
        }

        _groups.AppliesLater = false;
        ConcludeAll(now);
        if (_cluster is { IsSplitUrgent: true })
        {
            // A paused ring has few inputs, so the next turn might come only with a tick.
            _cluster.AdvanceSplit(now);
            ConcludeAll(now);
        }

        _groups.AppliesLater = true;
        if (isTick)
        {
            _scheduler.Tick(now.MonotonicMs);
        }

        _orders.EndTurn(now.MonotonicMs);
        _control.Publish(_opener.NotOpened, _space.Reason is not null, _memory.Reported);
        _cluster?.EndTurn();
        Health.EndTurn(isTick, now.MonotonicMs);
        _recent.EndTurn(isTick);
        _backups.EndTurn(Routes, now);
        _groups.Release();
        EndHandOver(now.MonotonicMs);
        _scheduler.EndTurn(now);
        _groups.IsInTurn = false;
        _isWhole = true;
    }

    private void ConcludeAll(in Moment now)
    {
        do
        {
            TakeDirect(now);
            Conclude(now);
        }
        while (_direct.Inputs.Count > 0);
    }

    private void TakeDirect(in Moment now)
    {
        while (_direct.Inputs.TryDequeue(out ShardInput? input))
        {
            Handle(input, now, now);
        }
    }

    /// <summary>Lets the groups do what they have to do, and brings what comes of it on its way.</summary>
    private void Conclude(in Moment now)
    {
        _groups.DropBusy();
        foreach (GroupHost host in _groups.Touched)
        {
            host.Step(
                static (core, hasSpace, moment, outputs) => core.Log.EndTurn(moment, outputs, runsTimers: hasSpace), _space.Of(host) is null, now);
        }

        if (!_groups.AppliesLater)
        {
            _cluster?.Follow(now);
            OpenNew(now);
        }

        TurnJournal.Count(_groups.Touched, now);
        BriefChanged(now);
        _groups.DropBusy();
        _journal.Append(_groups.Touched, now.MonotonicMs);
        _dispatch.Run(_groups.Touched);
    }

    /// <summary>Opens the groups that the directory has given this node since the last turn.</summary>
    private void OpenNew(in Moment now)
    {
        foreach (GroupHost opened in _opener.OpenNew(KnownDirectory, _groups))
        {
            Open(opened, now);
            opened.Step(static (core, _, moment, outputs) => core.Log.EndTurn(moment, outputs, runsTimers: false), 0, now);
        }

        _hosted.Follow(now);
    }

    private void Open(GroupHost host, in Moment now)
    {
        _groups.Add(host);
        NodeMetrics.Groups.Add(1, NodeMetrics.Of(host.Records.Durability), NodeMetrics.Node(_setup.Identity.Name));
        _control.MarkChanged();
        host.RememberMembers();
        host.StepOnShard(static (core, moment, outputs) => core.Log.Start(moment, outputs), now);
        host.WhenFree(later => _node.Brief(host, later), now);
    }

    /// <summary>Groups whose members changed in this turn are told about all nodes: for the new members it is the first time.</summary>
    private void BriefChanged(in Moment now)
    {
        foreach (GroupHost host in _groups.Touched)
        {
            if (host.Outputs.Paxos.ConfigurationChanged && !host.IsBusy)
            {
                host.Outputs.Paxos.ConfigurationChanged = false;
                _control.MarkChanged();
                _runner.NoteMembers(host);
                host.RememberMembers();
                _node.Brief(host, now);
            }
        }
    }

    private void EndHandOver(long nowMs)
    {
        if (_onHandedOver is not null && nowMs < _setup.GroupOptions.Work?.StopByMs && _groups.All.Any(IsDraining))
        {
            LastDrainingMs = nowMs;
        }
        else if (_onHandedOver is { } done && !_groups.All.Any(IsHandingOver))
        {
            _onHandedOver = null;
            done();
        }
    }

    /// <summary>When nodes stop together, a leader still needs its followers to log what has ended.</summary>
    private bool IsDraining(GroupHost host) => host is { IsHalted: false, IsBlocked: false, Summary: { HasWorkAtStop: true } group }
        && (group.IsLeader || (group.LeaderNode is { } leader && _cluster?.HasResigned(leader) == true));

    /// <summary>A leader with held inputs may not have heard of the stop yet.</summary>
    private static bool IsHandingOver(GroupHost host) =>
        !host.IsHalted && !host.IsBlocked
        && (host.Summary.IsTransferring || (host.Summary.IsLeader && (host.Summary.HasWorkAtStop || host.Loan?.Held.Count > 0)));

    private void OnHalted(GroupHost host, Exception error)
    {
        _runner.Halted(host, error);
        _restarts.OnHalted(host, error);
        Health.MarkChanged();
        _control.MarkChanged();
    }
}
