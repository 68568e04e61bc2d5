using Dike.Node.Groups.Divergence;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Groups.Versions;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// One replica of a log: consensus, members, applying, snapshots and deploys. Its own group has a <see cref="RingCore"/>, and so has each ring
/// that it hosts. Pure and synchronous: time, randomness and bytes are inputs, and everything to be done is in <see cref="GroupOutputs"/>.
/// </summary>
/// <remarks>
/// A turn is any number of inputs, to the log or to its rings, followed by <see cref="EndTurn"/>. Each input takes the outputs of the log.
/// Answers are given only for what is decided and applied here, so they may leave at once.
/// After any exception (<see cref="GroupHaltedException"/>, a broken invariant) the log takes nothing more but <see cref="Halt"/>.
/// </remarks>
internal sealed class LogCore
{
    private readonly List<RingCore> _rings = [];
    private readonly GroupOptions _options;
    private readonly InFlightBudget _budget;
    private readonly LeaderTurn _turn;
    private bool _isInside;
    private bool _resignsWhenDrained;

    // Whether a resting ring has missed a turn since the last tick, and who led in the last turn.
    private bool _owesTick;
    private (bool, Ballot) _led;

    /// <param name="description">The group as its members know it.</param>
    /// <param name="machine">Its machine.</param>
    /// <param name="holder">This process.</param>
    /// <param name="recovered">What the journal gave back.</param>
    /// <param name="options">Limits and times.</param>
    /// <param name="start">How the process before this one ended.</param>
    /// <param name="state">The state before the recovered log, or null if that starts at slot 1. This replica owns it from now on.</param>
    /// <param name="notes">Told of each handler that runs.</param>
    /// <param name="node">What it shares with the other groups of its node.</param>
    /// <param name="read">Reads its entries from the store.</param>
    public LogCore(
        GroupDescription description,
        MachineType machine,
        Holder holder,
        RecoveredState recovered,
        GroupOptions options,
        GroupStart start = default,
        RestoredState? state = null,
        IHandlerNotes? notes = null,
        InFlightBudget? node = null,
        ReadEntries? read = null)
    {
        var replica = new Replica(description.Here, description.CoreMembers, recovered, options.Paxos, 1 + (long)holder.Boot);
        var schedule = new SnapshotSchedule(options.SnapshotEverySlots, options.SnapshotEveryBytes);
        var log = new AppliedLog(description, machine, holder, options.CheckpointEverySlots, schedule, LogConfiguration.Founding(replica), notes);
        AppliedRing applier = log.Own;
        Invariant.Require(state?.Slot == recovered.Snapshot?.Slot, $"a state of slot {state?.Slot} for a log behind {recovered.Snapshot}");
        SnapshotRecovery.Restore(log, state);
        log.InheritedThrough = long.MaxValue;
        _options = options;
        _budget = node ?? InFlightBudget.Unlimited;
        Replica = replica;
        RecoveredLogTime = GroupClock.LastTimeOf(recovered);
        Members = new GroupMembers(replica, applier.Description);
        Stored = new StoredLog(replica, options, read);
        var watch = new DivergenceWatch(Members.Here.Id, [.. Members.Current.Select(member => member.Id)], start.Refutation);
        Loop = new ApplyLoop(replica, Stored, log, new ApplyGuard(start, start.LastSuspect(recovered.Last)), watch);
        Loop.Snapshots = Snapshots = new GroupSnapshots(replica, Loop, recovered.Snapshot, applier.Description.Group, applier.Type, options);
        Leadership = new Leadership(replica, Members);
        Loop.HasPassedStart = Leadership.HasPassedStart;
        Reports = new ReportPace(replica, Snapshots.AskForTurn);
        Proposer proposer = MakeProposer(applier, holder, options, host: null);
        Deploy = new GroupDeploy(replica, Loop, Snapshots, Leadership, options, start)
        {
            TryDrain = () => TryDrain(SteppedAtMs),
            IsIndexing = () => _rings.Exists(static ring => ring.Indexes.IsProgressing),
            Proposer = proposer,
        };
        Deploy.Takeover.Expect(recovered);
        bool savesFirst = options.SavesBeforeAnswering && applier.Tables.Revision.Build.Own is not null;
        OutputGate = savesFirst ? new OutputGate(replica, Loop, Snapshots, Leadership) : null;
        Resting = new RestingSnapshot(replica, Loop, Snapshots, Leadership);
        Members.Keeper.Refuse = next => Deploy.Refuse(next) ?? (TryDrain(SteppedAtMs) ? null : "effects or consumers are still running");
        Move = new StoreMove(replica, Loop, Snapshots, proposer);
        _rings.Add(new RingCore(this, proposer, options, lane: 0));
        var skips = new SkipPoll(replica, Loop, proposer, options);
        Progress = new Progress(replica, Loop, Members, Leadership, Snapshots, _rings)
        {
            Awake = Awake,
            Deploy = Deploy,
            Move = Move,
            Skips = skips,
            Unfinished = new UnfinishedVote(replica, Loop, skips, options),
        };
        Orders = new GroupOrders(replica, Members, Loop, Leadership, Progress, Snapshots);
        _turn = new LeaderTurn(_rings, Awake, Progress, Leadership, Resting);
        Snapshots.Format = state?.Format ?? default;
        Snapshots.IsHandingOver = () => Resting.IsStopping || Deploy.IsBusy;
    }

    public Replica Replica { get; }

    public GroupMembers Members { get; }

    public StoredLog Stored { get; }

    public ApplyLoop Loop { get; }

    public GroupSnapshots Snapshots { get; }

    public Leadership Leadership { get; }

    public ReportPace Reports { get; }

    public GroupDeploy Deploy { get; }

    /// <summary>Null unless outputs wait for a snapshot.</summary>
    public OutputGate? OutputGate { get; }

    public RestingSnapshot Resting { get; }

    public StoreMove Move { get; }

    public Progress Progress { get; }

    public GroupOrders Orders { get; }

    /// <summary>The time of the last commands that the log had at the start, when they were not applied yet; 0 if it had none.</summary>
    public long RecoveredLogTime { get; }

    /// <summary>That of its own group first.</summary>
    public List<RingCore> Rings => _rings;

    public AwakeRings Awake { get; } = new();

    public RingCore Own => _rings[0];

    /// <summary>The monotonic time of the last input that came with one.</summary>
    public long SteppedAtMs { get; private set; }

    /// <summary>Whose call is on its way in, or null.</summary>
    public CallTicket? Submitting { get; set; }

    /// <summary>Whether this leader must neither log commands nor advance its jobs.</summary>
    public bool IsHeld => _turn.IsHeld();

    /// <summary>Whether a tick would change nothing: a node with thousands of groups at rest steps none of them.</summary>
    public bool IsQuiet => Replica.IsQuiet && !(Leadership.IsLeader && Members.Keeper.IsBusy) && !Snapshots.IsBusy && !Loop.IsComparing
        && !_owesTick && !Deploy.IsBusy && !Move.IsBusy && !Progress.Skips.IsBusy && OutputGate is not { IsBusy: true }
        && !Progress.Unfinished.IsBusy && _rings.TrueForAll(static ring => ring.IsQuiet);

    /// <summary>Whether it only keeps up with a leader: no caller and no snapshot waits for it to apply.</summary>
    public bool IsPassiveFollower => !Leadership.IsLeader && !Snapshots.IsBusy && Leadership.HasCaughtUp(Loop.AppliedRing.Applied) && !Deploy.IsBusy
        && !Awake.Any(static ring => ring.WaitingCalls > 0 || ring.Indexes.IsBusy || ring.Split.Copy.IsBusy);

    /// <summary>Whether the node stops, and this leader waits for attempts, or another leader may have some that need this replica's vote.</summary>
    public bool HasWorkAtStop => Own.Drain.IsStopping
        && (Leadership.IsLeader ? _resignsWhenDrained : Leadership.HasQuorum && _rings.Exists(static ring => ring.HasPendingWork));

    /// <summary>Whether this leader needs a turn to log the group's first revision, or a version that has had to wait.</summary>
    public bool OwesRevision =>
        Leadership.IsLeader && _rings.Exists(static ring => ring.Proposer.Revisions.IsOverdue || ring.Proposer.Versions.IsHeld);

    /// <inheritdoc cref="LeaderJob.IsWaiting"/>
    public bool HasWaitingJob => _rings.Exists(static ring => Array.Exists(ring.Proposer.Jobs, static job => job.IsWaiting));

    /// <summary>Whether time alone can give one of its rings work to do.</summary>
    public bool AwaitsTime =>
        HasWaitingJob || _rings.Exists(static ring => ring.NextTimerDue is not null || ring.Reader.Watches.DueMs < long.MaxValue);

    /// <summary>Whether this leader has the wanted members, and everything is decided, applied and known to them.</summary>
    public bool HasSettled => Leadership.IsLeader && Replica.IsQuiet && !Members.Keeper.IsBusy && Loop.IsCurrent;

    /// <summary>The ballot in which this replica leads, or null.</summary>
    public Ballot? LeadsIn => Replica.IsLeader ? Replica.Promised : null;

    /// <summary>How far the journal should grow before it asks for this group's snapshot. 0 while a checkpoint can copy its log.</summary>
    public long SnapshotSpacingBytes => Replica.LogBytes > _options.MaxCheckpointLogBytes ? Snapshots.Spacing.Bytes : 0;

    /// <inheritdoc cref="LeaderJob.IsDue"/>
    public bool HasDueTimer(Moment now)
    {
        foreach (RingCore ring in _rings)
        {
            if (!ring.AppliedRing.IsAway && (ring.Proposer.HasDueWork(now) || ring.Reader.Watches.DueMs <= now.MonotonicMs))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Takes calls for one more ring. They wait until the log has let it join.</summary>
    public RingCore Host(HostedRing ring, GroupOptions options)
    {
        AppliedRing applier = Loop.AppliedRing.Rings.Expect(ring);
        Invariant.Require(!_rings.Exists(known => known.AppliedRing == applier), $"{ring} is hosted already");
        _rings.Add(new RingCore(this, MakeProposer(applier, Own.Proposer.Self, options, Own.Proposer), options, Awake.NextLane));
        return _rings[^1];
    }

    /// <inheritdoc cref="WorkDrain.TryDrain"/>
    /// <remarks>A ring that is done keeps holding its attempts back until all are.</remarks>
    public bool TryDrain(long nowMs)
    {
        if (_rings.Exists(ring => !ring.Drain.HasDrained(nowMs)))
        {
            _rings.ForEach(ring => ring.Drain.Continue(nowMs));
            return false;
        }

        return _rings.TrueForAll(ring => ring.Drain.TryDrain(nowMs));
    }

    /// <summary>Applies what recovery decided. Call once, first.</summary>
    /// <exception cref="GroupHaltedException">This replica was found to differ from the others before.</exception>
    public void Start(Moment now, GroupOutputs outputs)
    {
        Enter(now);
        Loop.Start();
        Replica.Start(outputs.Paxos);
        Leave(now, outputs);
    }

    public void Receive(ReplicaId from, PeerMessage message, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        Replica.Receive(from, message, outputs.Paxos);
        Leadership.OnReceived(outputs.Paxos);
        Snapshots.Answered(from, message, outputs);
        Leave(now, outputs);
    }

    /// <summary>A message of consensus for another id than this replica's, see <see cref="Replica.Overhear"/>.</summary>
    public void Overhear(ReplicaId from, PeerMessage message, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        Replica.Overhear(from, message, outputs.Paxos);
        Leave(now, outputs);
    }

    /// <summary>A message of another replica's surroundings.</summary>
    /// <exception cref="GroupHaltedException">It shows that this replica differs from the others.</exception>
    public void ReceiveGroup(ReplicaId from, GroupMessage message, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        Progress.Receive(from, message, outputs);
        Leave(now, outputs);
    }

    /// <summary>One of <see cref="GroupOutputs.SnapshotRequests"/> is done.</summary>
    /// <exception cref="GroupHaltedException">The state was to be replaced, and cannot be.</exception>
    public void SnapshotAnswered(SnapshotAnswer answer, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        if (answer is CopyContinues continues)
        {
            _rings.ForEach(ring => ring.Split.Copy.Receive(continues));
        }

        bool isTaken = answer is CopyContinues;
        Leave(now, outputs, wasReplaced: !isTaken && !Deploy.Takeover.Trial.Receive(answer) && Snapshots.Receive(answer, outputs));
    }

    /// <summary>Forgets who waits behind <paramref name="owner"/>: its connection is gone. Commands with a slot go on.</summary>
    public void Abandon(object owner)
    {
        Enter();
        _rings.ForEach(ring => ring.Abandoned.Abandon(owner));
        Leave();
    }

    /// <summary>Proposes an entry at whose slot every replica hashes its state. False if this replica does not lead.</summary>
    public bool RequestStateCheck(ulong checkId)
    {
        Enter();
        if (Leadership.IsLeader)
        {
            Own.Proposer.AddStateCheck(checkId);
        }

        Leave();
        return Leadership.IsLeader;
    }

    /// <summary>One of <see cref="GroupOutputs.Marks"/> is durable.</summary>
    public void MarkDurable(ApplyMark mark, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        Loop.MarkDurable(mark);
        Leave(now, outputs);
    }

    /// <summary>Carries out an order.</summary>
    /// <returns>Why that is not possible, or null: it has begun.</returns>
    public string? Obey<T>(Func<GroupOrders, T, GroupOutputs, string?> order, T what, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        string? refusal = order(Orders, what, outputs);
        Leave(now, outputs);
        return refusal;
    }

    public void Synced(long writeNumber, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        Replica.Synced(writeNumber, outputs.Paxos);
        Snapshots.Synced(writeNumber);
        Leave(now, outputs);
    }

    /// <summary>A peer's node came or went.</summary>
    public void PeerChanged(ReplicaId peer, bool isUp, bool isQuorumConnected, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        Loop.PeerChanged(peer, isUp, hasCome: Leadership.OnPeerChanged(peer, isUp), outputs);
        Snapshots.PeerChanged(peer, isUp);
        if (!isUp)
        {
            Deploy.Peers.Forget(peer);
        }

        Replica.PeerChanged(peer, isUp, isQuorumConnected, outputs.Paxos);
        Leave(now, outputs);
    }

    /// <summary>Whether this replica may lead as far as its node is concerned: not while the node stops or its clock is off.</summary>
    public void SetMayLead(bool mayLead, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        FollowMayLead(mayLead, now, outputs);
        Leave(now, outputs);
    }

    /// <summary>The clock cannot be trusted since the last turn.</summary>
    public void DropLeases()
    {
        Enter();
        Replica.DropLeases();
        Leave();
    }

    /// <summary>Ends a step that was left <see cref="GroupOutputs.IsSuspended"/>.</summary>
    public void Resume(Moment now, GroupOutputs outputs)
    {
        Enter(now);
        Leave(now, outputs);
    }

    public void Tick(Moment now, GroupOutputs outputs)
    {
        Enter(now);
        _owesTick = false;
        foreach (RingCore ring in _rings)
        {
            ring.Wake();
            ring.Abandoned.ForgetCanceled();
            ring.Commands.EndLinger();
        }

        Replica.Tick(outputs.Paxos);
        Members.Tick(outputs);
        Snapshots.Tick(outputs);
        if (Snapshots.TakeWish())
        {
            Own.Proposer.AddSnapshot();
        }

        Move.Tick(outputs);
        Deploy.Tick();
        Progress.Skips.Tick(outputs);
        Progress.Unfinished.Tick(outputs);
        foreach (RingCore ring in _rings)
        {
            ring.Split.Copy.Tick();
            ring.Drain.Tick();
        }

        OutputGate?.Tick();
        if (Loop.CompareOnTick(Leadership.IsUp, outputs) && Leadership.IsLeader)
        {
            // Nobody asks for its result, so its number is nobody's.
            Own.Proposer.AddStateCheck(checkId: 0);
        }

        Progress.Absorb(now, outputs);
        foreach (RingCore ring in _rings)
        {
            ring.Reader.Expire(now, outputs);
            ring.Responder.Expire(now.MonotonicMs, outputs);
        }

        Leave();
    }

    /// <summary>Proposes what was gathered and applies what was decided. Due timers and transactions run, or wait for a later turn.</summary>
    public void EndTurn(Moment now, GroupOutputs outputs, bool runsTimers)
    {
        Enter(now);
        if (_led != (Replica.IsLeader, Replica.Promised))
        {
            _led = (Replica.IsLeader, Replica.Promised);
            _rings.ForEach(static ring => ring.Wake());
        }

        // A procedure may wait for the commit of a transaction in any ring.
        bool hasProcedures = Awake.Any(static ring => !ring.AppliedRing.Commands.Waits.IsEmpty);
        _owesTick |= Awake.Resting > 0;
        foreach (RingCore ring in Awake)
        {
            if (hasProcedures || ring.Reader.Waiting + ring.AppliedRing.Transactions.Waiters.Count > 0 || !ring.Reader.Watches.IsEmpty)
            {
                ring.Commands.EndLinger();
            }

            ring.AttemptsBefore = ring.Of(outputs).Attempts.Count;
        }

        _turn.End(now, outputs, runsTimers);
        foreach (RingCore ring in Awake)
        {
            ring.Drain.Filter(ring.AttemptsBefore, Deploy, ring.Of(outputs));
        }

        if (_resignsWhenDrained && !outputs.IsSuspended)
        {
            FollowMayLead(mayLead: false, now, outputs);
        }

        OutputGate?.Save(outputs);
        foreach (RingCore ring in Awake)
        {
            ring.Split.Copy.EndTurn(ring.Split.IsPauseNear, outputs);
        }

        Progress.EndTurn(outputs);
        ServeRings(now, outputs);
        Leave();
    }

    /// <summary>
    /// Gives up after an exception. The outputs of the broken turn are dropped, and every waiting caller is sent elsewhere before its deadline.
    /// Afterwards the outputs hold those answers and nothing else.
    /// </summary>
    public void Halt(GroupOutputs outputs)
    {
        _isInside = true;
        OutputGate?.Refer(outputs);
        CallTicket[] answered = [.. outputs.Answers.Select(answer => answer.Ticket)];
        outputs.Clear();
        HashSet<CallTicket> told = [];
        foreach (RingCore ring in _rings)
        {
            // The last ring knows best that no other has told this caller.
            ring.Redirects.ReferAll(answered, ring == _rings[^1] ? Submitting : null, outputs, told);
        }

        Loop.Halted(outputs);
        Snapshots.Drop(outputs);
        Deploy.Halt();
        _rings.ForEach(ring => ring.Stop(outputs));
    }

    public void Enter(in Moment now)
    {
        Enter();
        Replica.TimeIs(now.MonotonicMs);
        SteppedAtMs = now.MonotonicMs;
    }

    public void Enter()
    {
        // Also false after an exception went through a member: what it left half done must not be built on.
        Invariant.Require(!_isInside);
        _isInside = true;
    }

    public void Leave(Moment now, GroupOutputs outputs, bool wasReplaced = false)
    {
        Progress.Absorb(now, outputs, wasReplaced);
        Leave();
    }

    public void Leave() => _isInside = false;

    private void FollowMayLead(bool mayLead, in Moment now, GroupOutputs outputs)
    {
        long nowMs = now.MonotonicMs;
        _resignsWhenDrained = !mayLead && _rings.Exists(ring => ring.Drain.DelaysStop(nowMs));
        if (!_resignsWhenDrained)
        {
            Progress.MayLead = mayLead;
            Replica.SetMayLead(mayLead && Progress.IsFit, outputs.Paxos);
        }
    }

    private void ServeRings(Moment now, GroupOutputs outputs)
    {
        foreach (RingCore ring in Awake)
        {
            ring.Indexes.EndTurn(outputs);
            ring.Reader.ServeWatches(now, ring.Of(outputs));
            ring.Reader.ServeReports(now, ring.Of(outputs));
        }

        if (outputs.Paxos.ReadsReady.Count + outputs.Paxos.ReadsRefused.Count > 0)
        {
            Progress.AbsorbReads(now, outputs);
        }

        if (!outputs.AppliesLater && !outputs.NeedsShard)
        {
            long lag = Math.Max(Replica.FollowerLag, Deploy.IsWaiting ? 0 : Replica.Decided.Value - Loop.AppliedRing.Applied.Value);
            foreach (RingCore ring in Awake)
            {
                ring.AppliedRing.Telemetry?.Publish(Leadership.IsLeader, Leadership.HasQuorum, lag);
                ring.RestIfQuiet();
            }
        }
    }

    private Proposer MakeProposer(AppliedRing applier, Holder holder, GroupOptions options, Proposer? host)
    {
        var versions = new VersionPlan(applier.Contract) { Barrier = _options.Barrier };
        return new Proposer(Replica, new PendingCommands(options, _budget), applier, versions, holder, options, host);
    }
}
