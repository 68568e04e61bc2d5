using Dike.Node.Groups.Divergence;
using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Groups.Versions;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// One replica of a log: consensus, members, applying, snapshots and deploys. Its own group has a <see cref="RingCore"/>, and so has each ring
/// that it hosts. A <see cref="GroupCore"/> gives it its inputs.
/// </summary>
internal sealed class LogCore
{
    private readonly List<RingCore> _rings = [];
    private readonly GroupOptions _options;
    private readonly InFlightBudget _budget;
    private readonly LeaderTurn _turn;
    private int _lanes;
    private bool _isInside;
    private bool _resignsWhenDrained;

    // Whether a resting ring has missed a turn since the last tick, and who led in the last turn.
    private bool _owesTick;
    private (bool, Ballot) _led;

    /// <param name="replica">Its part in consensus.</param>
    /// <param name="applier">That of its own group, with the state that the recovered log starts behind.</param>
    /// <param name="holder">This process.</param>
    /// <param name="recovered">What the journal gave back.</param>
    /// <param name="options">Limits and times.</param>
    /// <param name="start">How the process before this one ended.</param>
    /// <param name="budget">What it shares with the other groups of its node.</param>
    /// <param name="read">Reads its entries from the store.</param>
    public LogCore(
        Replica replica, AppliedRing applier, Holder holder, RecoveredState recovered, GroupOptions options, GroupStart start, InFlightBudget budget,
        ReadEntries? read)
    {
        _options = options;
        _budget = budget;
        Replica = replica;
        RecoveredLogTime = GroupClock.LastTimeOf(recovered);
        Members = new GroupMembers(replica, applier.Description);
        Stored = new StoredLog(replica, options, read);
        var watch = new DivergenceWatch(Members.Here.Id, [.. Members.Current.Select(member => member.Id)], start.Refutation);
        Loop = new ApplyLoop(replica, Stored, applier, new ApplyGuard(start, recovered.Last), watch);
        Loop.Snapshots = Snapshots = new GroupSnapshots(replica, Loop, recovered.Snapshot, applier.Description.Group, applier.Type, options);
        Leadership = new Leadership(replica, Members);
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
        Progress = new Progress(replica, Loop, Members, Leadership, Snapshots, _rings)
        {
            Deploy = Deploy,
            Move = Move,
            Skips = new SkipPoll(replica, Loop, proposer, options),
        };
        Orders = new GroupOrders(replica, Members, Loop, proposer, Leadership, Progress, Snapshots);
        _turn = new LeaderTurn(_rings, Progress, Leadership, Resting);
    }

    public Replica Replica { get; }

    public GroupMembers Members { get; }

    public StoredLog Stored { get; }

    public ApplyLoop Loop { get; }

    public GroupSnapshots Snapshots { get; }

    public Leadership Leadership { get; }

    public GroupDeploy Deploy { get; }

    public OutputGate? OutputGate { get; }

    public RestingSnapshot Resting { get; }

    public StoreMove Move { get; }

    public Progress Progress { get; }

    public GroupOrders Orders { get; }

    public long RecoveredLogTime { get; }

    /// <summary>That of its own group first.</summary>
    public List<RingCore> Rings => _rings;

    public RingCore Own => _rings[0];

    /// <summary>The monotonic time of the last input that came with one.</summary>
    public long SteppedAtMs { get; private set; }

    /// <summary>Whose call is on its way in, or null.</summary>
    public CallTicket? Submitting { get; set; }

    /// <summary>Whether this leader must neither log commands nor advance its jobs.</summary>
    public bool IsHeld => _turn.IsHeld();

    /// <inheritdoc cref="GroupCore.IsQuiet"/>
    public bool IsQuiet => Replica.IsQuiet && !(Leadership.IsLeader && Members.Keeper.IsBusy) && !Snapshots.IsBusy && !Loop.IsComparing
        && !_owesTick && !Deploy.IsBusy && !Move.IsBusy && !Progress.Skips.IsBusy && OutputGate is not { IsBusy: true }
        && _rings.TrueForAll(static ring => ring.IsQuiet);

    /// <inheritdoc cref="GroupCore.IsPassiveFollower"/>
    public bool IsPassiveFollower => !Leadership.IsLeader && !Snapshots.IsBusy && Leadership.HasCaughtUp(Loop.AppliedRing.Applied) && !Deploy.IsBusy
        && _rings.TrueForAll(static ring => ring.WaitingCalls == 0 && !ring.Indexes.IsBusy && !ring.Split.Copy.IsBusy);

    /// <inheritdoc cref="GroupCore.HasWorkAtStop"/>
    public bool HasWorkAtStop => Own.Drain.IsStopping
        && (Leadership.IsLeader ? _resignsWhenDrained : Leadership.HasQuorum && _rings.Exists(static ring => ring.HasPendingWork));

    /// <summary>Takes calls for one more ring. They wait until the log has let it join.</summary>
    public RingCore Host(HostedRing ring, GroupOptions options)
    {
        AppliedRing applier = Loop.AppliedRing.Rings.Expect(ring);
        Invariant.Require(!_rings.Exists(known => known.AppliedRing == applier), $"{ring} is hosted already");
        _rings.Add(new RingCore(this, MakeProposer(applier, Own.Proposer.Self, options, Own.Proposer), options, ++_lanes));
        return _rings[^1];
    }

    public void Dismiss(RingCore ring, GroupOutputs outputs)
    {
        Invariant.Require(ring != Own, "a log keeps its own group");
        _rings.Remove(ring);
        ring.Dismiss(outputs);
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

    public void FollowMayLead(bool mayLead, in Moment now, GroupOutputs outputs)
    {
        long nowMs = now.MonotonicMs;
        _resignsWhenDrained = !mayLead && _rings.Exists(ring => ring.Drain.DelaysStop(nowMs));
        if (!_resignsWhenDrained)
        {
            Progress.MayLead = mayLead;
            Replica.SetMayLead(mayLead && Progress.IsFit, outputs.Paxos);
        }
    }

    public void Tick(Moment now, GroupOutputs outputs)
    {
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
    }

    /// <inheritdoc cref="GroupCore.EndTurn"/>
    public void EndTurn(Moment now, GroupOutputs outputs, bool runsTimers)
    {
        if (_led != (Replica.IsLeader, Replica.Promised))
        {
            _led = (Replica.IsLeader, Replica.Promised);
            _rings.ForEach(static ring => ring.Wake());
        }

        // A procedure may wait for the commit of a transaction in any ring.
        bool hasProcedures = _rings.Exists(static ring => !ring.IsResting && !ring.AppliedRing.Commands.Waits.IsEmpty);
        foreach (RingCore ring in _rings)
        {
            if (ring.IsResting)
            {
                _owesTick = true;
                ring.AttemptsBefore = 0;
                continue;
            }

            if (hasProcedures || ring.Reader.Waiting + ring.AppliedRing.Transactions.Waiters.Count > 0 || !ring.Reader.Watches.IsEmpty)
            {
                ring.Commands.EndLinger();
            }

            ring.AttemptsBefore = ring.Of(outputs).Attempts.Count;
        }

        _turn.End(now, outputs, runsTimers);
        foreach (RingCore ring in new AwakeRings(_rings))
        {
            ring.Drain.Filter(ring.AttemptsBefore, Deploy, ring.Of(outputs));
        }

        if (_resignsWhenDrained && !outputs.IsSuspended)
        {
            FollowMayLead(mayLead: false, now, outputs);
        }

        OutputGate?.Save(outputs);
        foreach (RingCore ring in new AwakeRings(_rings))
        {
            ring.Split.Copy.EndTurn(ring.Split.IsPauseNear, outputs);
        }

        Progress.EndTurn(outputs);
        ServeRings(now, outputs);
    }

    /// <inheritdoc cref="GroupCore.Halt"/>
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

    private void ServeRings(Moment now, GroupOutputs outputs)
    {
        foreach (RingCore ring in new AwakeRings(_rings))
        {
            ring.Indexes.EndTurn(outputs);
            ring.Reader.ServeWatches(now, ring.Of(outputs));
        }

        if (outputs.Paxos.ReadsReady.Count + outputs.Paxos.ReadsRefused.Count > 0)
        {
            Progress.AbsorbReads(now, outputs);
        }

        if (!outputs.AppliesLater && !outputs.NeedsShard)
        {
            long lag = Math.Max(Replica.FollowerLag, Deploy.IsWaiting ? 0 : Replica.Decided.Value - Loop.AppliedRing.Applied.Value);
            foreach (RingCore ring in new AwakeRings(_rings))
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
