using System.Buffers;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Dike.Inspection;
using Dike.Node.Diagnostics;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A command whose slot has just been applied: what to answer whoever waits for it on this node.</summary>
/// <param name="CommandId">The command.</param>
/// <param name="Admission">What the session table said: it was executed now, or not.</param>
/// <param name="Result">Its result; null if the session keeps none.</param>
internal readonly record struct AppliedCommand(CommandId CommandId, Admission Admission, StoredResult? Result);

/// <summary>
/// Turns decided batches into state: in slot order, every slot once, without gaps. Owns the replicated state of a group (log time, version, sessions, timers, transactions,
/// machines, result chain), which depends on the decided log and on nothing else: no clock, no option, no randomness of this process. Called by the <c>ApplyLoop</c>.
/// </summary>
internal sealed class Applier
{
    /// <summary>A leader that falls further behind with its releases leaves the rest to the sweep.</summary>
    private const int MostLostValues = 65_536;

    private readonly GroupDescription _description;
    private readonly MachineType _type;
    private readonly Holder _self;
    private readonly int _checkpointEvery;
    private readonly LogConfiguration _founding;
    private readonly IHandlerNotes? _notes;
    private readonly List<HandlerLog> _queryLogs = [];
    private RecordTable _tables;
    private CommandRunner _runner;
    private Evictor _evictor;
    private Slot _batch;
    private Slot _batchEnd;

    /// <param name="description">The group.</param>
    /// <param name="type">Its machine.</param>
    /// <param name="self">This process, whose delegates it starts.</param>
    /// <param name="checkpointEvery">Every how many slots the replicas compare what the log came to.</param>
    /// <param name="schedule">When snapshots are due.</param>
    /// <param name="founding">The first configuration; unknown to a newcomer that was invited into a later one.</param>
    /// <param name="notes">Told of each handler that runs.</param>
    public Applier(
        GroupDescription description,
        MachineType type,
        Holder self,
        int checkpointEvery = 1_024,
        SnapshotSchedule? schedule = null,
        LogConfiguration founding = default,
        IHandlerNotes? notes = null)
    {
        _notes = notes;
        _description = description;
        _type = type;
        _self = self;
        _checkpointEvery = checkpointEvery;
        _founding = founding;
        Schedule = schedule ?? new SnapshotSchedule(int.MaxValue, long.MaxValue);
        Expiry = KeyExpiry.Of(this);
        Reset();
    }

    /// <summary>The last applied slot.</summary>
    public Slot Applied { get; private set; }

    /// <summary>Whether no batch is half applied.</summary>
    public bool IsBetweenBatches => Applied >= _batchEnd;

    /// <summary>The greatest log time of the applied batches, in ticks of UTC. Never goes back, across leaders too.</summary>
    public long LogTime { get; private set; }

    public ActiveVersion Version { get; private set; }

    public ResultChain Chain { get; private set; }

    /// <summary>From which log time a session that is new here may start.</summary>
    public long NextSessionStart => Math.Max(LogTime, Sessions.Horizon) + 1;

    /// <summary>The configuration in which the next slot is decided.</summary>
    public LogConfiguration Configuration { get; private set; }

    public LogBreaks Breaks { get; private set; }

    public SnapshotSchedule Schedule { get; }

    public RecordTable Tables => _tables;

    public SessionTable Sessions => _tables.Sessions;

    public TimerTable Timers => _tables.Timers;

    /// <summary>Null if the machine's keys do not expire.</summary>
    public KeyExpiry? Expiry { get; }

    public OutboxTable Outbox => _tables.Outbox;

    public EventLog Events => _tables.Events;

    public TransactionTable Transactions => _tables.Transactions;

    public TransactionRunner TransactionRunner { get; private set; }

    public StateTable States => _tables.States;

    /// <summary>The group.</summary>
    public GroupDescription Description => _description;

    /// <summary>What its machine can do.</summary>
    public MachineContract Contract => _type.Contract;

    public MachineType Type => _type;

    /// <summary>Whether commands, queries and timers must not run, because of a restore or a split.</summary>
    public bool IsClosed => _tables.Restore.IsClosed || _tables.Seal is not null;

    /// <summary>What callers hear while it <see cref="IsClosed"/>.</summary>
    public string ClosedReason => _tables.Seal is null ? RestoreTable.ClosedReason : Seal.Reason;

    /// <summary>Only the holder counts a command, so neither other replicas nor a restart count it again.</summary>
    public RingActivity? Activity { get; set; }

    /// <summary>Finds the caller's trace of a command, for its log lines. It is not replicated.</summary>
    public Func<CommandId, System.Diagnostics.ActivityContext?> TraceOf { get; set; } = static _ => null;

    /// <summary>This node's settings of the machine. Only queries read them; a command has those of its batch.</summary>
    public Func<string?>? OwnSettings { get; set; }

    public OutboxProducers Producers { get; } = new();

    public KeepingCommands Keepers { get; } = new();

    public StateChecks Checks { get; } = new();

    public StateEvidence Evidence => field ??= new(this);

    /// <summary>Slots whose commands count as rejected. Known before they are applied, or the replica that applied one differs until it is rebuilt.</summary>
    public SkippedSlots Skipped { get; } = new();

    /// <summary>The checkpoints that were passed and not taken yet.</summary>
    public List<Checkpoint> Passed { get; } = [];

    /// <summary>
    /// This replica has proposed no entry up to this slot. An earlier replica of this process may have, before the group moved away and back.
    /// </summary>
    public long InheritedThrough { get; set; }

    /// <summary>Takes the unique values whose claims may no longer be needed, while a leader releases them. Not replicated.</summary>
    public List<UniqueValue>? LostValues { get; set; }

    /// <summary>The last slot whose handler has itself rejected its command. The group can refuse a command after its handler, too.</summary>
    public Slot RejectedByHandler { get; private set; }

    /// <summary>Told the slot of each entry before it is applied.</summary>
    public Action<Slot>? BeforeEntry { get; set; }

    /// <summary>An empty applier of the same group, for a dry run. It is the holder of no request.</summary>
    public Applier CreateScratch() => new(_description, _type, self: default, notes: _notes) { InheritedThrough = long.MaxValue };

    /// <summary>Whether this replica runs the delegates of the entry that is being applied.</summary>
    public bool Holds(Holder holder) => holder == _self && Applied.Value >= InheritedThrough;

    /// <summary>Applies one decided batch. What commands came to is added to <paramref name="applied"/>, in slot order.</summary>
    /// <exception cref="GroupHaltedException">This replica cannot apply the log any further.</exception>
    public void Apply(EntryBatch batch, List<AppliedCommand> applied, ApplyOutputs outputs) => Apply(batch, batch.Last, applied, outputs);

    /// <summary>Applies a batch through a slot of it, at first or further. Ends earlier where this build lacks the active version; see <see cref="ActiveVersion.StalledReason"/>.</summary>
    /// <exception cref="GroupHaltedException">This replica cannot apply the log any further.</exception>
    public void Apply(EntryBatch batch, Slot through, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        // Applying a slot twice, or leaving one out, is the fault that no later check can repair: the state would be wrong on this replica alone,
        // and every answer from it too. So the position is compared with the log's own numbering, not counted.
        bool isContinued = batch.First == _batch && Applied < batch.Last;
        Invariant.Require(batch.First == Applied + 1 || isContinued, $"applied {Applied}, next {batch}");
        Invariant.Require(through > Applied && through <= batch.Last, $"applied {Applied}, next {batch} through {through}");
        (_batch, _batchEnd) = (batch.First, batch.Last);
        switch (batch.Kind)
        {
            case EntryKind.EpochStart or EntryKind.StopSign:
                // They speak to the consensus core alone.
                Invariant.Require(batch.Count == 1, $"{batch}");
                Chain.Advance(batch.First, 0, (long)batch.Kind);
                if (batch.Kind == EntryKind.StopSign)
                {
                    ApplyStopSign(StopSign.Of(batch), batch.First);
                }

                Pass(batch.First, null);
                break;
            case EntryKind.Commands:
                ApplyEntries(batch, through, applied, outputs);
                break;
            default:
                throw new GroupHaltedException(batch.First, $"the batch {batch} is of a kind that this build does not know.");
        }

        Invariant.Require(Applied == through || Version.StalledReason is not null, $"applied {Applied}, last of {batch}");
    }

    /// <summary>Runs a timer or a message in the slot of the entry that names it.</summary>
    public StoredResult Execute(HeldCommand held, Holder holder, in SystemContext context)
    {
        LogEntry command = held.ToCommand(_description.Group, context.At.Slot, holder, context.At.Header.TimerSalt);
        return Execute(command, held, context.At, context.Applied, context.Outputs);
    }

    public void NoteLost(ImmutableArray<UniqueValue> values)
    {
        if (LostValues is { Count: < MostLostValues })
        {
            LostValues.AddRange(values.AsSpan());
        }
    }

    /// <summary>Runs a query on the applied state.</summary>
    public StoredResult Query(Call call, long utcTicks = 0) => Query(call, call.Key, utcTicks);

    /// <summary>Runs the query of a scan on one of its keys.</summary>
    public StoredResult Query(Call call, string key, long utcTicks)
    {
        using CultureScope culture = States.EnterCulture();
        StoredResult result = _runner.Query(call, key, Applied, Math.Max(LogTime, utcTicks), IsGone(key, utcTicks));
        if (_runner.TakeLog(call.Method, key, Applied) is { } log)
        {
            _queryLogs.Add(log with { Trace = call.Extras?.TraceOrNull });
        }

        _evictor.Trim();
        return result;
    }

    /// <summary>Hands over what queries have logged since the last call.</summary>
    public void MoveQueryLogs(ApplyOutputs outputs)
    {
        if (_queryLogs.Count > 0)
        {
            outputs.Logs.AddRange(_queryLogs);
            _queryLogs.Clear();
        }
    }

    /// <inheritdoc cref="KeyExpiry.IsGone"/>
    public bool IsGone(string key, long utcTicks) => Expiry?.IsGone(key, Math.Max(LogTime, utcTicks)) == true;

    /// <inheritdoc cref="UndoPoints.ReleaseLog"/>
    public void ReleaseLog() => _runner.ReleaseLog();

    /// <summary>Forgets everything applied, to apply the log again from its first slot.</summary>
    [MemberNotNull(nameof(Version), nameof(Chain), nameof(Breaks), nameof(_tables), nameof(_runner), nameof(TransactionRunner), nameof(_evictor))]
    public void Reset()
    {
        Evidence.Release();
        Applied = Slot.None;
        _batch = Slot.None;
        _batchEnd = Slot.None;
        LogTime = 0;
        Version = new ActiveVersion(_type.Contract);
        Chain = new ResultChain();
        Configuration = _founding;
        Breaks = new LogBreaks(_description.Group.Value);
        Schedule.Restore(0);
        _tables?.Release();
        _tables = new RecordTable(_type, _type.LayersOf(_description.Group.Value));
        Passed.Clear();
        MakeRunners();
    }

    /// <summary>Replaces everything applied by what a snapshot gave back. Computations of this process go on.</summary>
    public void Restore(RestoredState state)
    {
        Invariant.Require(state.Slot > Applied, $"snapshot of slot {state.Slot}, applied {Applied}");
        SessionTable before = Sessions;
        Reset();
        (Applied, LogTime, Configuration) = (state.Slot, state.LogTime, state.Configuration);
        _tables = state.Tables;
        Version.Restore(state.Version, state.Slot + 1);
        Chain.Restore(state.Chain);
        Skipped.Restore(state.Skipped, state.Slot);
        Schedule.Restore(state.BytesSinceDue);
        Sessions.AdoptReplies(before);
        MakeRunners();
    }

    private void ApplyStopSign(StopSign sign, Slot slot)
    {
        if (Breaks.Note(slot, Configuration, sign))
        {
            Events.NoteBreak();
        }

        Configuration = new LogConfiguration(sign.Next, sign.Members);
    }

    [MemberNotNull(nameof(_runner), nameof(TransactionRunner), nameof(_evictor))]
    private void MakeRunners()
    {
        _runner = new CommandRunner(_description, _type, States, Sessions, Timers, _notes)
        {
            Level = () => _tables.Level,
            Revision = () => _tables.Revision.Current,
            OwnSettings = () => OwnSettings?.Invoke(),
            Erasure = new ErasureGuard(_tables, _description.Ring),
            HasPendingWork = key => Timers.Of(key).Any() || Outbox.OwnedBy(key).Length > 0,
            FindHeldOutcomes = key => HeldOutcomes.Of(key, this),
        };
        TransactionRunner = new TransactionRunner(this, _runner);
        _evictor = new Evictor(_type, States, Transactions);
    }

    private void ApplyEntries(EntryBatch batch, Slot through, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        // Borrowed: the entries take more memory than the payload that they are read from, and are needed only here.
        LogEntry[] entries = ArrayPool<LogEntry>.Shared.Rent(Math.Min(batch.Count, batch.Payload.Length));
        LogBatch decoded = BatchCodec.DecodeDecided(batch, entries, States.Live);
        ApplyEntries(batch, decoded, through, applied, outputs);
        _runner.Leave();
        Array.Clear(entries, 0, batch.Count);
        ArrayPool<LogEntry>.Shared.Return(entries);
    }

    private void ApplyEntries(EntryBatch batch, LogBatch decoded, Slot through, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        using CultureScope culture = States.EnterCulture();
        int entered = 0;
        for (int index = (int)(Applied.Value + 1 - batch.First.Value); Applied < through; index++)
        {
            Slot slot = Applied + 1;
            int version = Version.Of(decoded.Header.MachineVersion, slot);
            if (Version.StalledReason is not null)
            {
                return;
            }

            if (version != entered)
            {
                Enter(batch, decoded.Header, slot, entered = version);
            }

            // Nothing may keep a prepared transaction from setting its timers, so they count from its vote on.
            BatchHeader header = decoded.Header with { MaxTimers = decoded.Header.MaxTimers - Transactions.Timers };
            ApplyEntry(in decoded.Entries.AsSpan()[index], new Occasion(header, version, slot, LogTime), applied, outputs);
        }
    }

    private void Enter(EntryBatch batch, BatchHeader header, Slot slot, int version)
    {
        if (slot == batch.First)
        {
            BeginBatch(header);
        }

        _runner.Enter(new BatchStretch(batch, slot, version, LogTime, header.Seed, header.Secret, header.Settings));
    }

    private void BeginBatch(BatchHeader header)
    {
        long previous = LogTime;
        LogTime = Math.Max(previous, header.LogTime);
        Invariant.Require(LogTime >= previous, $"{LogTime} after {previous}");
        if (_tables.Seal is not null)
        {
            return;
        }

        Sessions.Expire(LogTime, header.SessionExpiry);
        _tables.ErasedKeys.Expire(LogTime, Outbox, _description.Ring);

        // In the logs of 0.4, the groups of a node share the seed of a turn.
        Outbox.BeginBatch(LogTime, header.Seed ^ (ulong)_description.Group.Value);
        Events.BeginBatch(LogTime, header.Seed ^ (ulong)_description.Group.Value);
    }

    private void ApplyEntry(in LogEntry entry, in Occasion at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        // The level may have risen inside the batch.
        using CultureScope culture = States.EnterCulture();
        Slot slot = States.Applying = at.Slot;
        BeforeEntry?.Invoke(slot);
        if (_tables.Seal is null)
        {
            Outbox.BeginSlot(slot);
        }
        else if (SealRules.TryPass(entry, new SystemContext(this, at, null, applied, outputs)))
        {
            _runner.Pass(slot);
            Pass(slot, null);
            return;
        }

        Invariant.Require(
            _tables.Level < FeatureLevels.InvariantCulture || ReferenceEquals(CultureInfo.CurrentCulture, CultureInfo.InvariantCulture),
            $"slot {slot} runs in the culture of its host");
        UInt128? stateHash = ApplyByKind(entry, at, applied, outputs);
        TakeWarnings(entry.Holder, outputs);
        Pass(slot, stateHash);
        _evictor.Trim();
    }

    /// <returns>The hash of the state, if the entry asks for it.</returns>
    private UInt128? ApplyByKind(in LogEntry entry, in Occasion at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        Slot slot = at.Slot;
        UInt128? stateHash = null;
        switch (entry.Kind)
        {
            case LogEntryKind.Command:
                ApplyCommand(entry, at, applied, outputs);
                break;
            case LogEntryKind.StateCheck:
                stateHash = ApplyStateCheck(entry.Number, slot, outputs);
                break;
            case LogEntryKind.RaiseVersion:
                Chain.Advance(slot, entry.Kind, entry.Version);
                if (Version.Raise(entry.VersionBefore, entry.Version, slot))
                {
                    // A quiet group would need the code of the old version for as long as it keeps its log.
                    Schedule.Ask(0);
                }

                break;
            case LogEntryKind.RaiseLevel:
                Chain.Advance(slot, entry.Kind, entry.Level);
                _tables.RaiseLevel(entry.Level);
                break;
            case LogEntryKind.Revision:
                outputs.DroppedCalls += _tables.Revision.DroppedCalls;
                ApplyRevision(RevisionChange.Decode(entry.Arguments.Span), slot);
                break;
            case LogEntryKind.SkipSlot:
                Chain.Advance(slot, entry.Kind, entry.SkippedSlot);
                Skipped.Decided(new Slot(entry.SkippedSlot), slot);
                Skipped.Parts.Decided(new Slot(entry.SkippedSlot), LogTime);
                break;
            case LogEntryKind.FireTimer:
                TimerRules.Fire(entry, new SystemContext(this, at, null, applied, outputs));
                break;
            case LogEntryKind.Receive:
                InboxRules.Receive(entry, new SystemContext(this, at, null, applied, outputs));
                break;
            case LogEntryKind.Leader:
                ApplyOwn(entry, at, applied, outputs);
                break;
            case LogEntryKind.Restore:
                Chain.Advance(slot, entry.Kind, _tables.Restore.Apply(RestoreStep.Decode(entry.Arguments), this, slot));
                break;
            case LogEntryKind.TakeSnapshot:
                Chain.Advance(slot, entry.Kind, entry.BytesSinceDue);
                Schedule.Ask(entry.BytesSinceDue);
                break;
            default:
                throw new GroupHaltedException(slot, $"the entry is of kind {entry.Kind}, which this build does not know.");
        }

        return stateHash;
    }

    /// <summary>Only the entry's holder logs them, so neither other replicas nor a restart repeat them.</summary>
    private void TakeWarnings(Holder holder, ApplyOutputs outputs)
    {
        if (_tables.ErasureWarnings.Count > 0)
        {
            outputs.ErasureWarnings.AddRange(Holds(holder) ? _tables.ErasureWarnings : []);
            _tables.ErasureWarnings.Clear();
        }
    }

    private UInt128 ApplyStateCheck(ulong id, Slot slot, ApplyOutputs outputs)
    {
        Chain.Advance(slot, LogEntryKind.StateCheck, (long)id);
        UInt128 hash = StateHash.Compute(this);
        var check = new StateCheckResult(id, slot.Value, hash.ToString("x32", CultureInfo.InvariantCulture));
        Checks.Add(check);
        Evidence.Pin(slot);
        outputs.StateChecks.Add(check);
        return hash;
    }

    private void ApplyRevision(RevisionChange change, Slot slot)
    {
        Chain.Advance(slot, LogEntryKind.Revision, unchecked((long)change.To.Id));
        _tables.RaiseLevel(FeatureLevels.Revisions);
        _tables.Revision.Apply(change, slot);
        if (Version.Number > 0)
        {
            // Other builds cannot apply the log before this entry.
            Schedule.Ask(0);
        }
    }

    private void ApplyCommand(in LogEntry entry, in Occasion at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        if (Sessionless.Is(entry.CommandId) && entry.Stamp is { IsClaim: true } claim && !IsClosed)
        {
            ApplyOnce(entry, claim, at, applied, outputs);
            return;
        }

        if (Sessionless.Is(entry.CommandId))
        {
            StoredResult answer = Execute(entry, held: null, at, applied, outputs);
            Invariant.Require(!answer.IsDeferred, $"the command of slot {at.Slot} waits without a session");
            return;
        }

        Admission admission = Sessions.Admit(entry.CommandId, entry.AnsweredUpTo, LogTime, out StoredResult? result);
        if (admission != Admission.Execute)
        {
            _runner.Pass(at.Slot);
            Chain.Advance(at.Slot, admission, null, CommandOutput.None);
            applied.Add(new AppliedCommand(entry.CommandId, admission, result));
            return;
        }

        if (entry.Stamp is { } stamp && !IsClosed)
        {
            ApplyOnce(entry, stamp, at, applied, outputs);
            return;
        }

        if (Execute(entry, held: null, at, applied, outputs) is { AwaitsLevel: false } executed)
        {
            Sessions.Store(entry.CommandId, executed);
        }
    }

    /// <summary>A command with an idempotency key runs only if the key is new.</summary>
    private void ApplyOnce(in LogEntry entry, IdempotencyStamp stamp, in Occasion at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        StoredResult? first = Sessions.Idempotency.Find(stamp.Id)?.Result;
        StoredResult? result;
        if (first is null && !stamp.IsClaim)
        {
            result = Execute(entry, held: null, at, applied, outputs);
            if (result.AwaitsLevel)
            {
                return;
            }
        }
        else
        {
            result = first switch
            {
                null => _tables.Layouts.Sign(StoredResult.Done(at.Slot, default), entry),
                _ when !CommandPrint.MayRepeat(entry, first) => _tables.Layouts.Sign(IdempotencyTable.Reused(at.Slot), entry),
                _ => first.IsDeferred ? null : first,
            };
            Admission admission = result is null ? Admission.InProgress : Admission.Known;
            _runner.Pass(at.Slot);
            Chain.Advance(at.Slot, admission, result, CommandOutput.None);
            applied.Add(new AppliedCommand(entry.CommandId, admission, result));
        }

        if (result is not null && !Sessionless.Is(entry.CommandId))
        {
            Sessions.Store(entry.CommandId, result);
        }

        if (first is null)
        {
            Sessions.Idempotency.Put(new IdempotencyRecord(stamp.Id, LogTime + stamp.Retention, entry.CommandId, result!));
            Sessions.Idempotency.KeySeconds += stamp.Retention / TimeSpan.TicksPerSecond;
        }
    }

    /// <summary>Applies a leader's entry. A command that leaves the lock queue runs in that entry's slot.</summary>
    private void ApplyOwn(in LogEntry entry, in Occasion at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        var command = SystemCommand.DecodeDecided(entry, at.Slot);
        if (command is ResumeWaiter resume && Transactions.FindWaiter(new Slot(resume.Slot)) is { } waiter && Transactions.CanRun(waiter, LogTime))
        {
            Transactions.Remove(waiter);
            Sessions.EndWait(waiter.CommandId, Execute(waiter.ToCommand(_description.Group, at.Slot, entry.Holder), waiter, at, applied, outputs));
        }
        else
        {
            var context = new SystemContext(this, at, null, applied, outputs) { IsHolder = Holds(entry.Holder) };
            Chain.Advance(at.Slot, entry.Kind, command.Apply(context) ? (long)command.Kind : 0);
        }
    }

    private StoredResult Execute(in LogEntry entry, HeldCommand? held, in Occasion at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        var context = new SystemContext(this, at, held as Waiter, applied, outputs);
        bool runsNow = false;
        SystemCommand? command = null;
        CommandOutcome outcome;
        if (IsClosed)
        {
            // It was proposed before the leader had applied the entry that closed the group.
            _runner.Pass(at.Slot);
            outcome = new(StoredResult.Aborted(at.Slot, RestoreTable.ClosedReason), null, null);
        }
        else if (Skipped.Contains(at.Slot))
        {
            _runner.Pass(at.Slot);
            outcome = TransactionRunner.Skip(entry, at.Slot);
        }
        else if (entry.Method == TransactionPart.Tag)
        {
            _runner.Pass(at.Slot);
            command = context.Waiter?.Message ?? SystemCommand.DecodeDecided(entry, at.Slot);
            outcome = new(SealRules.RefuseForeignKeys(command, context) ?? ExecuteSystem(command, entry, context), null, null);
        }
        else if (Transactions.IsLocked(entry.Key) || (held is null && MustKeepOrder(entry.Key)))
        {
            _runner.Pass(at.Slot);
            outcome = new(TransactionRunner.Enqueue(entry, at), null, null);
        }
        else
        {
            // The key of a timer or a message was looked at before its command left its table.
            if (Expiry is not null && held is null or Waiter)
            {
                ExpiryRules.Expire(entry.Key, entry.Holder, context);
            }

            outcome = Run(entry, held, context, out runsNow);
        }

        if (_tables.Level >= FeatureLevels.Background)
        {
            ErasureRules.Tag(outcome.Result, entry, command, _description.Ring);
        }

        StoredResult result = Commit(entry, outcome, runsNow, context);
        if (_type.HasWorkflow && result.KeepsChanges)
        {
            WorkflowRefusals.FollowCancel(entry, this);
        }

        return result;
    }

    private static StoredResult ExecuteSystem(SystemCommand command, in LogEntry entry, in SystemContext context)
    {
        ExpiryRules.ExpireKeysOf(command, entry.Holder, context);
        return command.Execute(entry, context);
    }

    /// <summary>A claim makes plain commands wait, and their callers expect them to run in the order in which they were logged.</summary>
    private bool MustKeepOrder(string key) => _type.HasUniqueRules && Transactions.IsContended(key);

    private CommandOutcome Run(in LogEntry entry, HeldCommand? held, in SystemContext context, out bool hasRun)
    {
        CommandOutcome outcome = _runner.Run(entry, held, context.At);
        hasRun = VoteCodec.Read(outcome.Result) != Vote.StartAgain;
        if (outcome.Result.KeepsChanges)
        {
            NoteLost(_runner.LostValues);
        }
        else if (outcome.Tail?.Code is not null)
        {
            RejectedByHandler = context.At.Slot;
        }
        else if (held is null or Waiter && WorkflowRefusals.TakesOverCancel(entry, outcome.Result, context))
        {
            return new(StoredResult.Done(context.At.Slot, default), null, null);
        }

        return hasRun ? outcome : new(TransactionRunner.PrepareSingle(entry, held, context), null, null);
    }

    /// <summary>Records a command's result, and makes what it leaves part of the state.</summary>
    private StoredResult Commit(in LogEntry entry, in CommandOutcome outcome, bool hasRun, in SystemContext context)
    {
        (_, Occasion at, Waiter? waiter, List<AppliedCommand> applied, ApplyOutputs outputs) = context;

        // Delegates run on the process that held the request when the entry was proposed, and there only because it applies the entry now: the log
        // read again after a restart names an older boot, so nobody runs them a second time.
        bool isHolder = Holds(entry.Holder);

        // A waiter's session keeps its result, so a retry under its id could never succeed.
        StoredResult result = outcome.Result.AwaitsLevel && waiter is not null ? outcome.Result with { Code = "" } : outcome.Result;
        if (result.TakeError() is { } thrown && isHolder)
        {
            var failed = new FailedHandler(_type.Contract, entry.Method, entry.Key, at.Slot, thrown);
            outputs.FailedHandlers.Add(failed with { Trace = TraceOf(entry.CommandId) });
        }

        // The command of an aborted result runs again, and logs then.
        if (_runner.TakeLog(entry.Method, entry.Key, at.Slot) is { } log && isHolder && result.Status != CallStatus.Aborted)
        {
            outputs.Logs.Add(log with { Trace = TraceOf(entry.CommandId) });
        }

        if (hasRun && isHolder && !outcome.Result.AwaitsLevel)
        {
            Activity?.Count(Contract.Find(entry.Method)!, HandlerKind.Command, entry.Key, result.Status);
            outcome.Output.ReportDeadLetters(Contract, outputs.FailedWork);
        }

        _tables.Layouts.Sign(result, entry);
        result.Reply = isHolder && outcome.Computation is not null ? new RunningReply() : null;
        ImmutableArray<Func<ReplyContext, ValueTask>> then = outcome.Tail?.Then ?? [];
        if (isHolder && (outcome.Computation is not null || then.Length > 0))
        {
            outputs.Replies.Add(new ReplyWork(entry.CommandId, entry.Key, _type.Contract.Name, outcome.Computation, outcome.Tail ?? ReplyTail.Empty));
        }

        Chain.Advance(at.Slot, Admission.Execute, result, outcome.Output);
        applied.Add(new AppliedCommand(entry.CommandId, Admission.Execute, result));
        outcome.Output.Commit(_tables, applied);
        Producers.Note(entry.Method, outcome.Output);
        Keepers.Note(entry.Method, result, outcome.Output);
        return result;
    }

    private void Pass(Slot slot, UInt128? stateHash)
    {
        Invariant.Require(slot == Applied + 1, $"applied {Applied}, passed {slot}");
        Applied = slot;
        if (stateHash is not null || slot.Value % _checkpointEvery == 0)
        {
            Passed.Add(new Checkpoint(slot, Chain.Value, stateHash));
        }
    }
}
