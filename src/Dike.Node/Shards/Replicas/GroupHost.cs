using System.Runtime.ExceptionServices;
using Dike.Node.Groups;
using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>
/// One group on the shard: its core, what its turn wants done, and what waits for a sync. A group that broke an invariant is halted: it sends who waits
/// elsewhere, then takes and gives nothing more; its log stays as it is, and the other groups go on. Owned by the shard.
/// </summary>
/// <remarks>The group of a hosted ring takes its own inputs. It is touched, lent and halted with its <see cref="Log"/>.</remarks>
internal sealed class GroupHost
{
    /// <summary>Replicas of other configurations whose place is remembered: more than any group meets at once.</summary>
    private const int MaxPlaces = 64;

    private readonly Queue<SendAfterSync> _waitingSends = new();
    private readonly Func<string, int> _placeOf;
    private readonly SortedDictionary<ReplicaId, int> _places = [];
    private readonly Action<GroupHost, Exception> _onHalted;
    private readonly RingCore _core;
    private GroupTable? _table;
    private GroupSummary _lent;

    // Quiet and without timers since its last input. Asking the core at each tick would cost dozens of cache misses per group.
    private bool _isAtRest;

    /// <param name="core">The group.</param>
    /// <param name="records">Its way to the journal.</param>
    /// <param name="placeOf">The place in the membership of a node, or -1.</param>
    /// <param name="onHalted">Told once, with the evidence.</param>
    /// <param name="shard">Runs its user code; null if the loop does.</param>
    public GroupHost(RingCore core, GroupRecords records, Func<string, int> placeOf, Action<GroupHost, Exception> onHalted, ApplyShard? shard = null)
    {
        _core = core;
        Log = this;
        Outputs = new GroupOutputs();
        Loan = shard is null ? null : new GroupLoan(shard, core, Outputs);
        Records = records;
        _placeOf = placeOf;
        _onHalted = onHalted;
    }

    /// <summary>The group of a ring in a shared log.</summary>
    public GroupHost(RingCore core, GroupHost log)
    {
        _core = core;
        Log = log;
        Outputs = core.Of(log.Outputs);
        Loan = log.Loan;
        Records = log.Records;
        _placeOf = log._placeOf;
        _onHalted = log._onHalted;
    }

    /// <summary>The group whose log it has: itself, unless it is hosted.</summary>
    public GroupHost Log { get; }

    public bool IsHosted => Log != this;

    /// <inheritdoc cref="RingCore.IsDismissed"/>
    public bool IsDismissed => _core.IsDismissed;

    public bool IsSharedLog => _core.AppliedRing.Type is SharedLogType;

    /// <summary>The groups of the rings that share its log.</summary>
    public List<GroupHost> Hosted { get; } = [];

    /// <summary>Those that were closed in this turn, and whose last outputs have yet to leave.</summary>
    public List<GroupHost> Leaving { get; } = [];

    /// <summary>Off limits while the group is lent: read <see cref="Summary"/>, or use <see cref="WhenFree"/>.</summary>
    public RingCore Core
    {
        get
        {
            // A simulation has one thread, and may look between turns.
            Invariant.Require(Loan is not { IsOut: true } || !_table!.IsInTurn, "the group is on its shard");
            return _core;
        }
    }

    public GroupLoan? Loan { get; }

    /// <summary>The group's own limits. They may be read while it is lent.</summary>
    public GroupOptions Options => _core.Options;

    public GroupSummary Summary => Loan is { IsOut: true } ? _lent with { Log = Log._lent.Log } : new GroupSummary(_core);

    /// <summary>The last applied slot when it was lent.</summary>
    public Slot AppliedWhenLent => Log._lent.Applied;

    /// <summary>As in <see cref="Summary"/>, which is too dear to make for every group in each tick.</summary>
    public long SessionBytes => Loan is { IsOut: true } ? _lent.SessionBytes : _core.AppliedRing.Sessions.Bytes;

    /// <inheritdoc cref="SessionBytes"/>
    public long ErasedKeyBytes => Loan is { IsOut: true } ? _lent.ErasedKeyBytes : _core.AppliedRing.Tables.ErasedKeys.MemoryBytes;

    /// <summary>Whether its inputs are held, and its outputs stay where they are.</summary>
    public bool IsBusy => Loan is { } loan && (loan.IsOut || loan.Step is not null || loan.Shard.IsBlocked) && !IsHalted;

    /// <inheritdoc cref="ApplyShard.IsBlocked"/>
    public bool IsBlocked => Loan is { Shard.IsBlocked: true };

    public GroupRecords Records { get; }

    public GroupOutputs Outputs { get; }

    /// <summary>Answers of this turn to messages for a replica that is not here.</summary>
    public List<PeerEnvelope> AnswersForOthers { get; } = [];

    public GroupDescription Description => _core.Description;

    public CacheLimits Cache => _core.AppliedRing.Type.Cache;

    public MachineType Type => _core.AppliedRing.Type;

    public bool IsHalted => HaltedBy is not null;

    /// <summary>What halted it, or null.</summary>
    public Exception? HaltedBy { get => IsHosted ? Log.HaltedBy : field; private set; }

    /// <summary>Whether a tick may change anything here. A shard with thousands of groups at rest must not step through them all at every tick.</summary>
    public bool NeedsTick(in Moment now) => !IsHalted && (!Core.Log.IsQuiet || Core.Log.HasDueTimer(now));

    /// <summary>Whether the group got an input in this turn.</summary>
    public bool IsTouched { get; set; }

    /// <summary>Whether <see cref="RecentEntries"/> lists it, which saves a search in each turn.</summary>
    public bool HasLongLog { get; set; }

    /// <summary>The group belongs to a table now, and tells it when it gets an input.</summary>
    public void Join(GroupTable table) => _table = table;

    /// <summary>The group takes part in this turn.</summary>
    public void Touch()
    {
        Log._isAtRest = false;
        if (!Log.IsTouched)
        {
            Log.IsTouched = true;
            _table?.Touched.Add(Log);
        }
    }

    /// <summary>Gives the log to its shard, and keeps what the loop reads of its groups meanwhile.</summary>
    public void Lend(bool runsTimers)
    {
        _lent = new GroupSummary(_core);
        foreach (GroupHost ring in Hosted)
        {
            if (!ring._core.IsUnchanged)
            {
                ring._lent = new GroupSummary(ring._core, _lent.Log);
                ring._core.IsUnchanged = ring._core.IsResting;
            }
        }

        Loan!.Lend(runsTimers);
    }

    /// <summary>The replica is deleted: callers are sent elsewhere, and it takes no more input.</summary>
    public void Close()
    {
        Touch();
        if (!IsHalted)
        {
            HaltedBy = new ObjectDisposedException(nameof(GroupHost));
            Core.Log.Halt(Outputs);
            _waitingSends.Clear();
        }
    }

    /// <summary>Reply delegates that have yet to return their values to this replica.</summary>
    public int RunningReplies { get; set; }

    /// <summary>The <see cref="GroupDeploy.Status"/> at the end of its last turn.</summary>
    public DeployStatus? Deploy { get => IsHosted ? Log.Deploy : field; set; }

    /// <summary>The <see cref="Groups.Snapshots.GroupSnapshots.Failure"/> at the end of its last turn.</summary>
    public string? SnapshotFailure { get => IsHosted ? Log.SnapshotFailure : field; set; }

    /// <summary>The last command of its log that no replica could finish, and the monotonic time of its rejection; or null.</summary>
    public (string Text, long AtMs)? Unfinished { get; set; }

    public string Machine => _core.Machine;

    /// <summary>Whether the journal waits for a checkpoint of this group.</summary>
    public bool OwesCheckpoint { get; set; }

    /// <summary>Up to how many payload bytes the log is in that checkpoint. A longer one stays where it is.</summary>
    public long OwedLogBytes { get; set; }

    /// <summary>
    /// Whether what comes from a place may speak for a replica. A node speaks for its own replicas only. One that this group does not know (of another configuration, or a
    /// newcomer) is taken at its word for where it is, so that it can be answered: what it may do is the core's business.
    /// </summary>
    /// <param name="from">The replica that is spoken for.</param>
    /// <param name="place">Where it comes from.</param>
    /// <param name="isNew">Whether nothing was known of that replica until now.</param>
    public bool Accepts(ReplicaId from, int place, out bool isNew)
    {
        isNew = false;

        // A former leader still knows whom it invited, but must be told that they are up, or it would never ask them for the log.
        if (Core.Log.Members.NodeOf(from) is { } node && (Core.IsLeader || Core.Log.Members.IsMember(from)))
        {
            return _placeOf(node) == place;
        }

        isNew = _places.GetValueOrDefault(from, -1) != place;
        Remember(from, place);
        return from != ReplicaId.None;
    }

    /// <summary>The replicas at a place that are no members (any more, or yet) and that this group may still have to do with.</summary>
    public ReplicaId[] OthersAt(int place) =>
        [.. _places.Where(pair => pair.Value == place && pair.Key != Core.Log.Members.Here.Id && !Core.Log.Members.IsMember(pair.Key))
            .Select(pair => pair.Key)];

    /// <summary>Remembers where the present members are: once they have left they may still have to be told so.</summary>
    public void RememberMembers()
    {
        foreach (Member member in Core.Log.Members.Current)
        {
            Remember(member.Id, _placeOf(member.Node));
        }
    }

    /// <summary>Takes what another replica has sent, also to an id that is not this replica's: an earlier or a later configuration may name one on this node by another.</summary>
    public void Receive(in PeerEnvelope envelope, in Moment now)
    {
        bool isHere = envelope.To == Core.Log.Members.Here.Id;
        if (envelope.Message is not null && isHere)
        {
            Step(static (core, received, moment, outputs) => core.Log.Receive(received.From, received.Message!, moment, outputs), envelope, now);
        }
        else if (envelope.Message is not null)
        {
            Step(static (core, received, moment, outputs) => core.Log.Overhear(received.From, received.Message!, moment, outputs), envelope, now);
        }
        else if (isHere || envelope.Own is Invite)
        {
            Step(static (core, received, moment, outputs) => core.Log.ReceiveGroup(received.From, received.Own!, moment, outputs), envelope, now);
        }
        else if (envelope.Own is SnapshotBlockAsked asked && !IsHalted)
        {
            // The node is up, so the asker would go on waiting for a replica that does not exist.
            AnswersForOthers.Add(new PeerEnvelope(
                envelope.Group, envelope.To, envelope.From, null, new SnapshotBlocks(asked.Slot, asked.ContentHash, asked.First, [])));
            Touch();
        }
    }

    /// <summary>Gives the core one input. What it throws halts this group alone.</summary>
    public void Step<T>(Action<RingCore, T, Moment, GroupOutputs> step, T input, in Moment now)
    {
        if (IsHalted || _core.IsDismissed)
        {
            return;
        }

        if (IsBusy)
        {
            Hold(step, input, now);
            return;
        }

        Touch();
        Outputs.AppliesLater = _table is { AppliesLater: true };
        Outputs.DefersUserCode = Loan is not null;
        try
        {
            _core.Wake();
            step(_core, input, now, Log.Outputs);
            if (Outputs.NeedsShard)
            {
                Log.AwaitShard(Outputs.IsSuspended ? static (core, moment, outputs) => core.Log.Resume(moment, outputs) : null);
            }
        }
#pragma warning disable CA1031 // Whatever a broken group throws (a failed invariant above all), the answer is the same and loud: it stops, the others go on.
        catch (Exception error) when (error is not OutOfMemoryException)
#pragma warning restore CA1031
        {
            Log.Halt(error);
        }
    }

    /// <summary>Gives the core an input that runs user code throughout.</summary>
    public void StepOnShard(Action<RingCore, Moment, GroupOutputs> step, in Moment now)
    {
        if (Loan is null)
        {
            Step(static (core, run, moment, outputs) => run(core, moment, outputs), step, now);
        }
        else
        {
            WhenFree(_ => Log.AwaitShard(Run), now);
        }

        void Run(RingCore own, Moment moment, GroupOutputs outputs)
        {
            _core.Wake();
            step(_core, moment, outputs);
        }
    }

    /// <summary>Runs an action now, or after the inputs that are held, with the clocks of that time.</summary>
    public void WhenFree(Action<Moment> action, in Moment now)
    {
        if (IsBusy)
        {
            Loan!.Held.Add(new HeldInput(null, action, now.MonotonicMs));
        }
        else
        {
            action(now);
        }
    }

    /// <summary>A busy group gets one tick for all that it misses, as after a pause.</summary>
    public void Tick(in Moment now)
    {
        if (_isAtRest)
        {
            return;
        }

        Loan?.OwesTick = IsBusy;
        if (IsBusy || IsHalted)
        {
            return;
        }

        EndWaitForShard();
        if (NeedsTick(now))
        {
            Step(static (core, _, moment, outputs) => core.Log.Tick(moment, outputs), 0, now);
        }
        else
        {
            _isAtRest = !Core.Log.AwaitsTime;
        }
    }

    /// <summary>Work that <see cref="FollowerPace"/> has put off goes into the shard's next round.</summary>
    public void EndWaitForShard()
    {
        if (Loan is { IsOut: false } && Outputs.NeedsShard)
        {
            Loan.EndWait();
            AwaitShard(Loan.Step);
        }
    }

    /// <inheritdoc cref="GroupLoan.CanWait"/>
    public bool CanWaitForShard(long nowMs) => Loan!.CanWait(_waitingSends.TryPeek(out SendAfterSync vote) ? vote.After : null, nowMs);

    /// <summary>Its shard has ended the round.</summary>
    public void TakeBack()
    {
        Exception? error = Loan!.TakeBack();
        Touch();
        if (error is OutOfMemoryException)
        {
            ExceptionDispatchInfo.Throw(error);
        }
        else if (error is not null)
        {
            Halt(error);
        }
    }

    /// <summary>
    /// The barrier of the whole node: a Promise or Accepted leaves here, and only once the write it speaks of is synced. A message that left
    /// earlier would let others count a vote that a crash can take back. Where the group does not wait for its entries, its next start says that it may have forgotten some.
    /// </summary>
    public bool TryReleaseSend(out SendAfterSync send) =>
        _waitingSends.TryPeek(out send) && send.After <= Records.Synced && _waitingSends.TryDequeue(out send);

    /// <summary>Keeps the messages of this turn that depend on a write, for <see cref="TryReleaseSend"/>.</summary>
    public void HoldSends()
    {
        foreach (SendAfterSync send in Outputs.Paxos.SendsAfterSync)
        {
            _waitingSends.Enqueue(send);
        }
    }

    /// <summary>The place of a replica's node in the membership, or -1.</summary>
    public int PlaceOf(ReplicaId replica) =>
        Core.Log.Members.NodeOf(replica) is { } node ? _placeOf(node) : _places.GetValueOrDefault(replica, -1);

    private void Hold<T>(Action<RingCore, T, Moment, GroupOutputs> step, T input, in Moment now) => WhenFree(later => Step(step, input, later), now);

    private void AwaitShard(Action<RingCore, Moment, GroupOutputs>? step)
    {
        Loan!.Step = step;
        if (!Loan.IsWaiting)
        {
            Loan.IsWaiting = true;
            Loan.Shard.Waiting.Add(this);
        }
    }

    private void Halt(Exception error)
    {
        HaltedBy = error;
        // Nothing of the turn that broke may leave: neither records nor messages nor answers, but those that send the callers elsewhere.
        Core.Log.Halt(Outputs);
        _waitingSends.Clear();
        _onHalted(this, error);
    }

    private void Remember(ReplicaId replica, int place)
    {
        if (_places.Count >= MaxPlaces)
        {
            _places.Clear();
        }

        _places[replica] = place;
    }
}
