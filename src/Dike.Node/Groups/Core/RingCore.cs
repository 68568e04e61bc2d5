using Dike.Node.Groups.Snapshots;
using Dike.Node.Groups.Timers;
using Dike.Node.Groups.Transactions;
using Dike.Node.Groups.Versions;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>What one group has for itself in its <see cref="LogCore"/>: the calls that wait, their admission, and its leader's jobs.</summary>
/// <remarks>An input to a ring is a step of its log, and takes the outputs of the log.</remarks>
internal sealed class RingCore
{
    private readonly CallAdmission _admission;
    private readonly HostHold _hold;
    private readonly TicketLapseJob _tickets;

    /// <param name="log">Its log, which may still be under construction.</param>
    /// <param name="proposer">Proposes for its applier.</param>
    /// <param name="options">The ring's limits.</param>
    /// <param name="lane">Tells its reads from those of the log's other rings.</param>
    public RingCore(LogCore log, Proposer proposer, GroupOptions options, int lane)
    {
        (Replica replica, Leadership leadership, AppliedRing applier) = (log.Replica, log.Leadership, proposer.AppliedRing);
        Log = log;
        Lane = lane;
        AppliedRing = applier;
        Proposer = proposer;
        Options = options;
        Responder = new Responder(Commands, applier, leadership);
        Reader = MakeReader(lane);
        Redirects = new Redirects(Commands, Responder, Reader, leadership);
        Abandoned = new AbandonedCalls(Commands, Reader, Responder);
        _hold = new HostHold(applier, Responder, options.Work);
        Drain = new WorkDrain(replica, leadership, proposer, _hold, options.Work);
        Transactions = new TransactionJob(replica, applier, proposer, Commands, options);
        Outbox = new OutboxJob(replica, applier, proposer, leadership, _hold, options);
        Split = MakeSplit();
        Feed = new FeedJob(replica, applier, proposer, options.FeedOf(applier.Contract.Name), options.ClusterLevel);
        SessionExpiry = new SessionExpiryJob(replica, applier, proposer, options);
        _tickets = new TicketLapseJob(replica, applier, proposer, Responder, leadership);
        Responder.Awaited = _tickets.Renew;
        Indexes = new IndexBuild(applier, leadership, log.Deploy, log.Snapshots);
        OutboxLimit = new OutboxLimit(applier, options);
        _admission = MakeAdmission();
        proposer.FindPace = () => log.Deploy.Pace ?? Split.Pace;
        proposer.Jobs = applier.Type is SharedLogType ? [new HostingJob(replica, applier, proposer, options)] : ListJobs();
        log.Awake.Add(this);
        applier.Reached = Wake;
        applier.OwnSettings = () => options.SettingsOf(applier.Contract.Name);
        if (applier.Type is not SharedLogType)
        {
            GroupDescription group = applier.Description;
            applier.Telemetry = Commands.Telemetry = options.Telemetry?.Open(group.Group.Value, group.Ring, group.Partition);
            applier.Activity = applier.Telemetry?.Activity;
            applier.TraceOf = command => applier.Telemetry?.TraceOf(command);
        }
    }

    public LogCore Log { get; }

    public int Lane { get; }

    public AppliedRing AppliedRing { get; }

    public GroupDescription Description => AppliedRing.Description;

    /// <summary>The wire name of its machine.</summary>
    public string Machine => AppliedRing.Contract.Name;

    public bool IsLeader => Log.Leadership.IsLeader;

    public GroupOptions Options { get; }

    public Proposer Proposer { get; }

    public PendingCommands Commands => Proposer.Commands;

    public Responder Responder { get; }

    public Reader Reader { get; }

    public Redirects Redirects { get; }

    public AbandonedCalls Abandoned { get; }

    public WorkDrain Drain { get; }

    public TransactionJob Transactions { get; }

    public OutboxJob Outbox { get; }

    public OutboxLimit OutboxLimit { get; }

    public FeedJob Feed { get; }

    public SplitJob Split { get; }

    public SessionExpiryJob SessionExpiry { get; }

    public IndexBuild Indexes { get; }

    public WorkListing Listing => new(AppliedRing, Outbox);

    /// <summary>Whether the directory no longer has it in this log, so that it takes no input.</summary>
    public bool IsDismissed { get; private set; }

    /// <summary>How many attempts its outputs had when the turn's end began.</summary>
    public int AttemptsBefore { get; set; }

    public int WaitingCalls => Commands.Count + Reader.Waiting + Responder.Waiting;

    /// <summary>Whether a tick would change nothing of it.</summary>
    public bool IsQuiet => WaitingCalls == 0 && !Array.Exists(Proposer.Jobs, static job => job.IsBusy) && !Indexes.IsBusy && !Abandoned.IsBusy;

    /// <summary>Whether it has rested ever since the shard set this, so that nothing of its own has changed.</summary>
    public bool IsUnchanged { get; set; }

    /// <summary>Whether the turns of its log pass it by; see <see cref="AwakeRings"/>.</summary>
    public bool IsResting { get; private set; }

    public bool HasPendingWork => (AppliedRing.Outbox.Effects.Count > 0 && !AppliedRing.Outbox.Head.IsPaused)
        || Feed.Policy.Consumers.Any(consumer => ConsumerRun.HasWork(consumer, AppliedRing));

    /// <summary>The log time at which the next timer or timeout of a request is due, or null.</summary>
    public long? NextTimerDue =>
        AppliedRing.Outbox.Waits.Index?.Next is { } wait
            ? Math.Min(wait.Due, AppliedRing.Timers.NextDue ?? long.MaxValue)
            : AppliedRing.Timers.NextDue;

    /// <summary>Whether a transaction is prepared here, or a command waits for a lock.</summary>
    public bool HasOpenTransactions => !AppliedRing.Transactions.IsIdle;

    /// <summary>Whether no command and no transaction of this ring is under way.</summary>
    public bool IsDrained => Proposer.HasAllApplied && !HasOpenTransactions && Commands.Count == 0;

    /// <summary>Whether the applied state holds all that was decided before this process started.</summary>
    public bool HasCaughtUp => Log.Leadership.HasCaughtUp(AppliedRing.Applied);

    /// <summary>What checkers read between turns.</summary>
    public GroupView View => new(
        AppliedRing.Chain.Value, Log.SteppedAtMs, Log.Replica.HoldsLease, Commands.Count, Reader.Waiting, Responder.Waiting,
        AppliedRing.Sessions.Count, Log.Replica.Decided.Value - (Log.Replica.Snapshot?.Slot.Value ?? 0), Commands.Bytes,
        Log.Snapshots.BlocksInMemory, Log.Snapshots.BytesAside, Log.Replica.RareBranches);

    /// <inheritdoc cref="LeaderJob.FindWarning"/>
    public string?[] FindWarnings(long utcTicks) => Array.ConvertAll(Proposer.Jobs, job => job.FindWarning(utcTicks));

    /// <summary>Its part of the log's outputs.</summary>
    public GroupOutputs Of(GroupOutputs outputs) => AppliedRing.Ring is { } ring ? outputs.Of(ring.Group) : outputs;

    /// <summary>Lets it take part in the next turn of a shared log. Call it with each input.</summary>
    public void Wake()
    {
        (IsResting, IsUnchanged) = (false, false);
        Log.Awake.Set(this, isAwake: true);
    }

    /// <summary>Ends a turn in which it has taken part.</summary>
    public void RestIfQuiet()
    {
        if (AppliedRing.Ring is not null && Reader.Watches.IsEmpty && IsQuiet)
        {
            (IsResting, AttemptsBefore) = (true, 0);
            Log.Awake.Set(this, isAwake: false);
        }
    }

    /// <summary>Answers a call, lets it wait, or gathers it for the end of the turn.</summary>
    public void Submit(CallTicket ticket, Call call, Moment now, GroupOutputs outputs, INodeAdmission? node = null)
    {
        Log.Enter(now);
        Wake();
        Log.Submitting = ticket;
        var incoming = new IncomingCall
        {
            Ticket = ticket,
            Call = call,
            Stamp = IdempotencyStamp.Of(call, Options.IdempotencyRetention),
            Now = now,
            AppliedRing = AppliedRing,
            Options = Options,
            Outputs = Of(outputs),
            Node = node,
        };
        _admission.Submit(ref incoming);
        if (call.IsQuery)
        {
            Log.Progress.Absorb(now, outputs);
        }
        else
        {
            _hold.NoteCommand(incoming);
        }

        Log.Submitting = null;
        Log.Leave();
    }

    /// <summary>Forgets one caller, by the next tick at the latest. A command with a slot goes on.</summary>
    public void Cancel(CallTicket ticket)
    {
        Log.Enter();
        Abandoned.Cancel(ticket);
        Log.Leave();
    }

    /// <summary>The delegate of a <c>From</c> has ended: <paramref name="value"/>, or the reason it failed.</summary>
    public void ReplyComputed(CommandId commandId, ReadOnlyMemory<byte>? value, string? failure, GroupOutputs outputs)
    {
        Log.Enter();
        Responder.End(commandId, value, failure, outputs);
        Log.Leave();
    }

    /// <inheritdoc cref="LeaderJob.Answered"/>
    public void CallEnded(GroupCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        Log.Enter();
        foreach (LeaderJob job in Proposer.Jobs)
        {
            job.Answered(call, result, nowMs, Of(outputs));
        }

        Log.Leave();
    }

    /// <summary>One of <see cref="GroupOutputs.Attempts"/> has ended.</summary>
    public void EffectEnded(WorkAttempt attempt, AttemptOutcome outcome, Moment now, GroupOutputs outputs)
    {
        Log.Enter();
        foreach (LeaderJob job in Proposer.Jobs)
        {
            job.Ended(attempt, outcome, now, Of(outputs));
        }

        Log.Leave();
    }

    /// <summary>One of <see cref="GroupOutputs.Attempts"/> has a place, and waits until the log has counted it.</summary>
    public void AttemptIsReady(EffectAttempt attempt, Moment now)
    {
        Log.Enter();
        Outbox.Count(attempt, now);
        Log.Leave();
    }

    /// <inheritdoc cref="Proposer.ProposeRestore"/>
    public void ProposeRestore(RestoreStep step, Moment now, GroupOutputs outputs)
    {
        Log.Enter(now);
        if (Log.Leadership.CanServe && !Log.IsHeld)
        {
            Proposer.ProposeRestore(step, now, outputs);
        }

        Log.Leave(now, outputs);
    }

    /// <summary>Which versions the builds of the members can apply; and the contracts of those that have others than this one.</summary>
    public void MembersSupport(MemberVersions support, params BuildContracts[] others)
    {
        Log.Enter();
        Proposer.Versions.Support = support;
        Log.Own.Proposer.Revisions.OtherBuilds = others;
        Log.Leave();
    }

    /// <summary>The replica has halted, or the ring has left its log: its jobs cancel their attempts.</summary>
    public void Stop(GroupOutputs outputs)
    {
        Array.ForEach(Proposer.Jobs, job => job.Stop(Of(outputs)));
        AppliedRing.Telemetry?.Halt();
    }

    /// <summary>The directory no longer has this ring in its shared log. Its callers are sent elsewhere, and it takes no more input.</summary>
    public void Dismiss(GroupOutputs outputs)
    {
        Log.Enter();
        Invariant.Require(this != Log.Own, "a log keeps its own group");
        Log.Rings.Remove(this);
        Log.Awake.Remove(this);
        IsDismissed = true;
        Split.Copy.End();
        Redirects.ReferAll(answered: [], submitting: null, outputs, told: []);
        Stop(outputs);
        Log.Leave();
    }

    private LeaderJob[] ListJobs() =>
    [
        Transactions,
        new RequestTimeoutJob(Log.Replica, AppliedRing, Proposer, Options),
        new InboxJob(Log.Replica, AppliedRing, Proposer),
        new TimerJob(Log.Replica, AppliedRing, Proposer, Options),
        Outbox,
        Feed,
        SessionExpiry,
        _tickets,
        new BackfillJob(Log.Replica, AppliedRing, Proposer, Options),
        new ReleaseJob(Log.Replica, AppliedRing),
        Drain,
        Split,
    ];

    private CallAdmission MakeAdmission() => new(Commands, Responder, Reader, Log.Leadership)
    {
        Clock = Proposer.Clock,
        Deploy = Log.Deploy,
        Revisions = Proposer.Revisions,
        Outbox = OutboxLimit,
        Steps = new StepAdmission(Log.Rings),
        Transactions = Transactions,
        Split = Split,
    };

    private SplitJob MakeSplit() => new(Log.Replica, AppliedRing, Proposer, Commands, Options)
    {
        Drain = Drain,
        Outbox = Outbox,
        Transactions = Transactions,
        Copy = new SplitCopy(Log.Replica, AppliedRing, Log.Snapshots, Log.Move, Options),
    };

    private Reader MakeReader(int lane) => new(Log.Replica, AppliedRing, Log.Leadership, Proposer.Clock)
    {
        Lane = lane,
        Reports = new ReportQueue(Log.Replica, AppliedRing, Log.Leadership, Log.Reports, lane),
        Events = new EventReads(AppliedRing, Options.Cluster, Options.DurabilityOf(AppliedRing.Contract.Name)),
        WorkOf = (key, utcTicks) => Listing.Of(key, utcTicks),
        AttemptsOf = key => Outbox.ReportOn(key),
    };
}
