using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Groups.Transactions;
using Dike.Node.Groups.Versions;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// One group on one node: consensus, sessions, apply. Pure and synchronous: time, randomness and bytes are inputs, everything to be done is in <see cref="GroupOutputs"/>.
/// A turn is any number of inputs followed by <see cref="EndTurn"/>. Answers are given only for what is decided and applied here, so they may leave at once.
/// After any exception (<see cref="GroupHaltedException"/>, a broken invariant) the core takes nothing more but <see cref="Halt"/>. Called by the shard that owns the group.
/// </summary>
/// <remarks>The groups of a shared log are one replica: an input to any of them is a step of all, and takes the outputs of the log.</remarks>
internal sealed class GroupCore
{
    private readonly LogCore _log;
    private readonly RingCore _ring;

    /// <param name="description">The group as its members know it.</param>
    /// <param name="machine">Its machine.</param>
    /// <param name="holder">This process.</param>
    /// <param name="recovered">What the journal gave back.</param>
    /// <param name="options">Limits and times.</param>
    /// <param name="start">How the process before this one ended.</param>
    /// <param name="state">What the recovered log starts behind, see <see cref="SnapshotRecovery.Load"/>; null if it starts at slot 1. Belongs to this replica from now on.</param>
    /// <param name="notes">Told of each handler that runs.</param>
    /// <param name="node">What it shares with the other groups of its node.</param>
    /// <param name="read">Reads its entries from the store.</param>
    public GroupCore(
        GroupDescription description,
        MachineType machine,
        Holder holder,
        RecoveredState recovered,
        GroupOptions options,
        GroupStart start = default, RestoredState? state = null, IHandlerNotes? notes = null, InFlightBudget? node = null, ReadEntries? read = null)
    {
        var replica = new Replica(description.Here, description.CoreMembers, recovered, options.Paxos, 1 + (long)holder.Boot);
        var schedule = new SnapshotSchedule(options.SnapshotEverySlots, options.SnapshotEveryBytes);
        var applier = new AppliedRing(description, machine, holder, options.CheckpointEverySlots, schedule, LogConfiguration.Founding(replica), notes);
        Invariant.Require(state?.Slot == recovered.Snapshot?.Slot, $"a state of slot {state?.Slot} for a log behind {recovered.Snapshot}");
        SnapshotRecovery.Restore(applier, state);
        applier.InheritedThrough = long.MaxValue;
        _log = new LogCore(replica, applier, holder, recovered, options, start, node ?? InFlightBudget.Unlimited, read);
        _log.Snapshots.Format = state?.Format ?? default;
        _ring = _log.Own;
    }

    private GroupCore(LogCore log, RingCore ring)
    {
        _log = log;
        _ring = ring;
    }

    public GroupDescription Description => AppliedRing.Description;

    /// <summary>Who belongs to the group.</summary>
    public GroupMembers Members => _log.Members;

    /// <summary>What of its log is in the store alone.</summary>
    public StoredLog Log => _log.Stored;

    public GroupDeploy Deploy => _log.Deploy;

    public WorkListing Listing => _ring.Listing;

    public RestingSnapshot Resting => _log.Resting;

    /// <summary>Null unless outputs wait for a snapshot.</summary>
    public OutputGate? OutputGate => _log.OutputGate;

    public OutboxJob Outbox => _ring.Outbox;

    public FeedJob Feed => _ring.Feed;

    public SplitJob Split => _ring.Split;

    public SessionExpiryJob SessionExpiry => _ring.SessionExpiry;

    public IndexBuild Indexes => _ring.Indexes;

    public WorkDrain Drain => _ring.Drain;

    /// <summary>Whether the node stops, and this leader waits for attempts, or another leader may have some that need this replica's vote.</summary>
    public bool HasWorkAtStop => _log.HasWorkAtStop;

    public TransactionJob Transactions => _ring.Transactions;

    public Watches Watches => _ring.Reader.Watches;

    /// <summary>Whether this leader needs a turn to log the group's first revision, or a version that has had to wait.</summary>
    public bool OwesRevision => IsLeader && _log.Rings.Exists(static ring => ring.Proposer.Revisions.IsOverdue || ring.Proposer.Versions.IsHeld);

    public bool IsLeader => _log.Leadership.IsLeader;

    /// <summary>The wire name of its machine.</summary>
    public string Machine => AppliedRing.Contract.Name;

    /// <summary>Whether a tick would change nothing: a node with thousands of groups at rest steps none of them.</summary>
    public bool IsQuiet => _log.IsQuiet;

    /// <summary>Whether it only keeps up with a leader: no caller and no snapshot waits for it to apply.</summary>
    public bool IsPassiveFollower => _log.IsPassiveFollower;

    /// <summary>Whether a transaction is prepared here, or a command waits for a lock.</summary>
    public bool HasOpenTransactions => !AppliedRing.Transactions.IsIdle;

    /// <inheritdoc cref="LeaderJob.IsDue"/>
    public bool HasDueTimer(Moment now)
    {
        foreach (RingCore ring in _log.Rings)
        {
            if (!ring.AppliedRing.IsAway && (ring.Proposer.HasDueWork(now) || ring.Reader.Watches.DueMs <= now.MonotonicMs))
            {
                return true;
            }
        }

        return false;
    }

    /// <inheritdoc cref="LeaderJob.IsWaiting"/>
    public bool HasWaitingJob => _log.Rings.Exists(static ring => Array.Exists(ring.Proposer.Jobs, static job => job.IsWaiting));

    /// <summary>Whether time alone can give some ring of its log work to do.</summary>
    public bool AwaitsTime =>
        HasWaitingJob || _log.Rings.Exists(static ring => ring.NextTimerDue is not null || ring.Reader.Watches.DueMs < long.MaxValue);

    /// <summary>Whether no command and no transaction of this ring is under way.</summary>
    public bool IsDrained => _ring.Proposer.HasAllApplied && !HasOpenTransactions && _ring.Commands.Count == 0;

    /// <inheritdoc cref="RingCore.IsDismissed"/>
    public bool IsDismissed => _ring.IsDismissed;

    /// <summary>Its part of the log's outputs.</summary>
    public GroupOutputs Of(GroupOutputs outputs) => _ring.Of(outputs);

    /// <inheritdoc cref="LogCore.TryDrain"/>
    public bool TryDrain(long nowMs) => _log.TryDrain(nowMs);

    /// <inheritdoc cref="LeaderJob.FindWarning"/>
    public string?[] FindWarnings(long utcTicks) => Array.ConvertAll(_ring.Proposer.Jobs, job => job.FindWarning(utcTicks));

    public GroupOptions Options => _ring.Options;

    /// <summary>The log time at which the next timer or timeout of a request is due, or null.</summary>
    public long? NextTimerDue => _ring.NextTimerDue;

    /// <summary>Whether this leader has nothing left to do: its members are those that are wanted, and everything is decided, applied and known to them.</summary>
    public bool HasSettled => IsLeader && _log.Replica.IsQuiet && !Members.Keeper.IsBusy && _log.Loop.IsCurrent;

    /// <summary>Whether the applied state holds all that was decided before this process started: whoever finds something missing in it may say so.</summary>
    public bool HasCaughtUp => _log.Leadership.HasCaughtUp(AppliedRing.Applied);

    /// <inheritdoc cref="Leadership.HasQuorum"/>
    public bool HasQuorum => _log.Leadership.HasQuorum;

    /// <summary>Whether this replica is handing leadership over.</summary>
    public bool IsTransferring => _log.Replica.IsTransferring;

    /// <summary>The node believed to lead, or null.</summary>
    public string? LeaderNode => _log.Leadership.LeaderNode;

    /// <summary>The ballot in which this replica leads, or null.</summary>
    public Ballot? LeadsIn => _log.Replica.IsLeader ? _log.Replica.Promised : null;

    /// <summary>The last slot known to be decided.</summary>
    public Slot Decided => _log.Replica.Decided;

    /// <summary>The snapshot that the log starts behind, or null if it starts at slot 1.</summary>
    public SnapshotInfo? Snapshot => _log.Replica.Snapshot;

    /// <inheritdoc cref="GroupSnapshots.Format"/>
    public byte SnapshotFormat => _log.Snapshots.Format;

    /// <inheritdoc cref="GroupSnapshots.IsUnderWay"/>
    public bool IsTakingSnapshot => _log.Snapshots.IsUnderWay;

    /// <inheritdoc cref="GroupSnapshots.Failure"/>
    public SnapshotFailure? SnapshotFailure => _log.Snapshots.Failure;

    /// <summary>How far the journal should grow before it asks for this group's snapshot. 0 while a checkpoint can copy its log.</summary>
    public long SnapshotSpacingBytes => _log.Replica.LogBytes > _ring.Options.MaxCheckpointLogBytes ? _log.Snapshots.Spacing.Bytes : 0;

    /// <inheritdoc cref="GroupSnapshots.SpareLogBytes"/>
    public long SpareLogBytes => _log.Snapshots.SpareLogBytes;

    /// <summary>The decided batch that starts at a slot, or null if none does or the log does not reach back so far; it may be released. For whoever looks on from outside.</summary>
    public EntryBatch? BatchAt(Slot first) => _log.Replica.BatchAt(first);

    /// <inheritdoc cref="Replica.Checkpoint"/>
    public CheckpointWrite Checkpoint(long logBytes) => _log.Replica.Checkpoint(logBytes);

    /// <summary>The last slot of the log, decided or not.</summary>
    public Slot Last => _log.Replica.Last;

    /// <summary>The applied state, for backups and listings on the shard's thread. They change nothing that is replicated.</summary>
    public AppliedRing AppliedRing => _ring.AppliedRing;

    /// <summary>The last applied slot.</summary>
    public Slot Applied => AppliedRing.Applied;

    /// <summary>The greatest log time that was applied, in ticks of UTC; 0 if there is none yet.</summary>
    public long LogTime => AppliedRing.LogTime;

    /// <summary>The time of the last commands that the log had at the start, when they were not applied yet; 0 if it had none.</summary>
    public long RecoveredLogTime => _log.RecoveredLogTime;

    /// <summary>What whoever looks on from outside sees besides, between turns.</summary>
    public GroupView View => new(
        AppliedRing.Chain.Value, _log.SteppedAtMs, _log.Replica.HoldsLease, _ring.Commands.Count, _ring.Reader.Waiting, _ring.Responder.Waiting,
        AppliedRing.Sessions.Count, Decided.Value - (Snapshot?.Slot.Value ?? 0), _ring.Commands.Bytes, _log.Snapshots.BlocksInMemory,
        _log.Snapshots.BytesAside, _log.Replica.RareBranches);

    /// <summary>The machine version under which the group's next slot is applied; only to be read.</summary>
    public ActiveVersion Version => AppliedRing.Version;

    /// <summary>Why this build applies nothing any more, until another one is started, or null. The replica votes, but neither leads nor serves.</summary>
    public string? StalledReason => _log.Loop.StalledReason;

    /// <summary>Why this replica does not apply a slot that kills its process, or null. It votes, but does not serve, and leads only to have the slot skipped.</summary>
    public string? QuarantineReason => _log.Loop.QuarantineReason;

    /// <summary>The live machine of a key (of any key for partition-scoped machines), or null. For the node's own use on the shard's thread: the directory is read so.</summary>
    public object? Peek(string key) => AppliedRing.States.Find(key);

    /// <summary>Applies what recovery decided. Call once, first.</summary>
    /// <exception cref="GroupHaltedException">This replica was found to differ from the others before.</exception>
    public void Start(Moment now, GroupOutputs outputs)
    {
        Enter(now);
        _log.Loop.Start();
        _log.Replica.Start(outputs.Paxos);
        _log.Leave(now, outputs);
    }

    public void Receive(ReplicaId from, PeerMessage message, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        _log.Replica.Receive(from, message, outputs.Paxos);
        _log.Leadership.OnReceived(outputs.Paxos);
        _log.Snapshots.Answered(from, message, outputs);
        _log.Leave(now, outputs);
    }

    /// <summary>A message of consensus for another id than this replica's, see <see cref="Replica.Overhear"/>.</summary>
    public void Overhear(ReplicaId from, PeerMessage message, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        _log.Replica.Overhear(from, message, outputs.Paxos);
        _log.Leave(now, outputs);
    }

    /// <summary>A message of another replica's surroundings.</summary>
    /// <exception cref="GroupHaltedException">It shows that this replica differs from the others.</exception>
    public void ReceiveGroup(ReplicaId from, GroupMessage message, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        _log.Progress.Receive(from, message, outputs);
        _log.Leave(now, outputs);
    }

    /// <summary>One of <see cref="GroupOutputs.SnapshotRequests"/> is done.</summary>
    /// <exception cref="GroupHaltedException">The state was to be replaced, and cannot be.</exception>
    public void SnapshotAnswered(SnapshotAnswer answer, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        if (answer is CopyContinues continues)
        {
            _log.Rings.ForEach(ring => ring.Split.Copy.Receive(continues));
        }

        bool isTaken = answer is CopyContinues;
        _log.Leave(now, outputs, wasReplaced: !isTaken && !Deploy.Takeover.Trial.Receive(answer) && _log.Snapshots.Receive(answer, outputs));
    }

    /// <summary>A command or query from a client. Commands are gathered and proposed as one batch by <see cref="EndTurn"/>.</summary>
    public void Submit(CallTicket ticket, Call call, Moment now, GroupOutputs outputs, INodeAdmission? node = null)
    {
        Enter(now);
        _log.Submitting = ticket;
        _ring.Submit(ticket, call, now, outputs, node);
        if (call.IsQuery)
        {
            _log.Progress.Absorb(now, outputs);
        }

        _log.Submitting = null;
        _log.Leave();
    }

    /// <summary>Forgets who waits behind <paramref name="owner"/>: its connection is gone. Commands with a slot go on.</summary>
    public void Abandon(object owner)
    {
        Enter();
        _log.Rings.ForEach(ring => ring.Abandoned.Abandon(owner));
        _log.Leave();
    }

    /// <summary>Forgets one caller, by the next tick at the latest. A command with a slot goes on.</summary>
    public void Cancel(CallTicket ticket)
    {
        Enter();
        _ring.Abandoned.Cancel(ticket);
        _log.Leave();
    }

    /// <summary>The delegate of a <c>From</c> has ended: <paramref name="value"/>, or the reason it failed.</summary>
    public void ReplyComputed(CommandId commandId, ReadOnlyMemory<byte>? value, string? failure, GroupOutputs outputs)
    {
        Enter();
        _ring.Responder.End(commandId, value, failure, outputs);
        _log.Leave();
    }

    /// <inheritdoc cref="LeaderJob.Answered"/>
    public void CallEnded(GroupCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        Enter();
        foreach (LeaderJob job in _ring.Proposer.Jobs)
        {
            job.Answered(call, result, nowMs, Of(outputs));
        }

        _log.Leave();
    }

    /// <summary>One of <see cref="GroupOutputs.Attempts"/> has ended.</summary>
    public void EffectEnded(WorkAttempt attempt, AttemptOutcome outcome, Moment now, GroupOutputs outputs)
    {
        Enter();
        foreach (LeaderJob job in _ring.Proposer.Jobs)
        {
            job.Ended(attempt, outcome, now, Of(outputs));
        }

        _log.Leave();
    }

    /// <summary>One of <see cref="GroupOutputs.Attempts"/> has a place, and waits until the log has counted it.</summary>
    public void AttemptIsReady(EffectAttempt attempt, Moment now)
    {
        Enter();
        Outbox.Count(attempt, now);
        _log.Leave();
    }

    /// <summary>Proposes an entry at whose slot every replica hashes its state. False if this replica does not lead.</summary>
    public bool RequestStateCheck(ulong checkId)
    {
        Enter();
        if (IsLeader)
        {
            _log.Own.Proposer.AddStateCheck(checkId);
        }

        _log.Leave();
        return IsLeader;
    }

    /// <inheritdoc cref="Proposer.ProposeRestore"/>
    public void ProposeRestore(RestoreStep step, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        if (_log.Leadership.CanServe && !_log.IsHeld)
        {
            _ring.Proposer.ProposeRestore(step, now, outputs);
        }

        _log.Leave(now, outputs);
    }

    /// <summary>Which versions the builds of the members can apply; and the contracts of those that have others than this one.</summary>
    public void MembersSupport(MemberVersions support, params BuildContracts[] others)
    {
        Enter();
        _ring.Proposer.Versions.Support = support;
        _log.Own.Proposer.Revisions.OtherBuilds = others;
        _log.Leave();
    }

    /// <summary>One of <see cref="GroupOutputs.Marks"/> is durable.</summary>
    public void MarkDurable(ApplyMark mark, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        _log.Loop.MarkDurable(mark);
        _log.Leave(now, outputs);
    }

    /// <inheritdoc cref="GroupOrders.See"/>
    public SlotView See(Slot slot) => _log.Orders.See(slot);

    /// <inheritdoc cref="GroupOrders.SeeStandstill"/>
    public Standstill SeeStandstill() => _log.Orders.SeeStandstill();

    public ReplicaPosition SeePosition() => _log.Orders.SeePosition(AppliedRing);

    /// <summary>Carries out an order.</summary>
    /// <returns>Why that is not possible, or null: it has begun.</returns>
    public string? Obey<T>(Func<GroupOrders, T, GroupOutputs, string?> order, T what, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        string? refusal = order(_log.Orders, what, outputs);
        _log.Leave(now, outputs);
        return refusal;
    }

    /// <summary>The result of a check that this replica has applied, or null. The last 64 are kept.</summary>
    public StateCheckResult? FindStateCheck(ulong checkId) => AppliedRing.Checks.Find(checkId);

    public void Synced(long writeNumber, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        _log.Replica.Synced(writeNumber, outputs.Paxos);
        _log.Snapshots.Synced(writeNumber);
        _log.Leave(now, outputs);
    }

    /// <summary>A peer's node came or went.</summary>
    public void PeerChanged(ReplicaId peer, bool isUp, bool isQuorumConnected, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        _log.Loop.PeerChanged(peer, isUp, hasCome: _log.Leadership.OnPeerChanged(peer, isUp), outputs);
        _log.Snapshots.PeerChanged(peer, isUp);
        if (!isUp)
        {
            Deploy.Peers.Forget(peer);
        }

        _log.Replica.PeerChanged(peer, isUp, isQuorumConnected, outputs.Paxos);
        _log.Leave(now, outputs);
    }

    /// <summary>Whether this replica may lead as far as its node is concerned: not while the node stops or its clock is off.</summary>
    public void SetMayLead(bool mayLead, Moment now, GroupOutputs outputs)
    {
        Enter(now);
        _log.FollowMayLead(mayLead, now, outputs);
        _log.Leave(now, outputs);
    }

    /// <summary>The clock cannot be trusted since the last turn.</summary>
    public void DropLeases()
    {
        Enter();
        _log.Replica.DropLeases();
        _log.Leave();
    }

    public void Tick(Moment now, GroupOutputs outputs)
    {
        Enter(now);
        _log.Tick(now, outputs);
        _log.Leave();
    }

    /// <summary>Ends a step that was left <see cref="GroupOutputs.IsSuspended"/>.</summary>
    public void Resume(Moment now, GroupOutputs outputs)
    {
        Enter(now);
        _log.Leave(now, outputs);
    }

    /// <summary>Proposes what was gathered and applies what was decided. Timers that are due run and transactions go on, or both wait for a later turn.</summary>
    public void EndTurn(Moment now, GroupOutputs outputs, bool runsTimers)
    {
        Enter(now);
        _log.EndTurn(now, outputs, runsTimers);
        _log.Leave();
    }

    /// <summary>
    /// Gives up, after an exception went through another member: what the broken turn wanted done is dropped, and everybody who waits is sent elsewhere
    /// instead of waiting for the whole of its deadline here. The outputs of that turn hold the last answers afterwards and nothing else.
    /// </summary>
    public void Halt(GroupOutputs outputs) => _log.Halt(outputs);

    /// <summary>Opens the group of a ring that this log hosts, or is to host.</summary>
    public GroupCore Host(HostedRing ring, GroupOptions options) => new(_log, _log.Host(ring, options));

    /// <summary>The directory no longer has this ring in its shared log. Its callers are sent elsewhere, and it takes no more input.</summary>
    public void Dismiss(GroupOutputs outputs)
    {
        Enter();
        _log.Dismiss(_ring, outputs);
        _log.Leave();
    }

    private void Enter(in Moment now)
    {
        _log.Enter(now);
        _ring.Wake();
    }

    private void Enter()
    {
        _log.Enter();
        _ring.Wake();
    }
}
