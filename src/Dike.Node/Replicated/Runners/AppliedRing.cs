using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Dike.Node.Diagnostics;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Owns the replicated state of one group, which depends on the decided log alone, and hands each of its entries to the rules of its kind.
/// Its <see cref="AppliedLog"/> creates it and drives it.
/// </summary>
internal sealed class AppliedRing
{
    /// <summary>A leader that falls further behind with its releases leaves the rest to the sweep.</summary>
    private const int MostLostValues = 65_536;

    private readonly GroupDescription _description;
    private readonly MachineType _type;
    private readonly Holder _self;
    private readonly IHandlerNotes? _notes;
    private readonly List<HandlerLog> _queryLogs = [];
    private RecordTable _tables;
    private CommandRunner _runner;
    private Evictor _evictor;

    // The first slot of the last batch that has reached this ring, and the last slot that has got its range of outbox sequences.
    private Slot _batch;
    private Slot _numbered;

    /// <summary>Only the <see cref="LogRings"/> of a log create rings.</summary>
    public AppliedRing(
        LogProgress log, LogRings rings, GroupDescription description, HostedRing? ring, RecordTable tables, Holder self, IHandlerNotes? notes)
    {
        Log = log;
        Rings = rings;
        Ring = ring;
        _description = description;
        _type = tables.Type;
        _self = self;
        _notes = notes;
        Adopt(tables);
    }

    public LogProgress Log { get; }

    /// <inheritdoc cref="LogRings"/>
    public LogRings Rings { get; }

    /// <summary>Null unless another group's log hosts this one.</summary>
    public HostedRing? Ring { get; }

    /// <summary>Whether that log has its records.</summary>
    public bool HasJoined { get; set; }

    /// <summary>Whether the log's build lacks its machine, so that its records are only kept.</summary>
    public bool IsDormant { get; set; }

    /// <summary>Whether it is a hosted ring for which the log applies nothing.</summary>
    public bool IsAway => Ring is not null && (!HasJoined || IsDormant);

    /// <inheritdoc cref="LogProgress.Applied"/>
    public Slot Applied => Log.Applied;

    /// <inheritdoc cref="LogProgress.LogTime"/>
    public long LogTime => Log.LogTime;

    public ActiveVersion Version { get; private set; }

    /// <summary>Told when an entry reaches it, or its tables are replaced.</summary>
    public Action? Reached { get; set; }

    public ResultChain Chain => Log.Chain;

    /// <summary>From which log time a session that is new here may start.</summary>
    public long NextSessionStart => Math.Max(LogTime, Sessions.Horizon) + 1;

    /// <inheritdoc cref="LogProgress.Configuration"/>
    public LogConfiguration Configuration => Log.Configuration;

    public LogBreaks Breaks { get; private set; }

    public RecordTable Tables => _tables;

    public SessionTable Sessions => _tables.Sessions;

    public TimerTable Timers => _tables.Timers;

    /// <summary>Null if the machine's keys do not expire.</summary>
    public KeyExpiry? Expiry { get; private set; }

    public OutboxTable Outbox => _tables.Outbox;

    public EventLog Events => _tables.Events;

    public TransactionTable Transactions => _tables.Transactions;

    public CommandApplier Commands { get; private set; }

    public TransactionRunner TransactionRunner { get; private set; }

    public StateTable States => _tables.States;

    /// <summary>The group.</summary>
    public GroupDescription Description => _description;

    /// <summary>What its machine can do.</summary>
    public MachineContract Contract => _type.Contract;

    public MachineType Type => _type;

    /// <summary>Whether commands, queries and timers must not run, because of a restore or a split, or because it <see cref="IsAway"/>.</summary>
    public bool IsClosed => _tables.IsClosed || IsAway;

    /// <summary>What callers hear while it <see cref="IsClosed"/>.</summary>
    public string ClosedReason => this switch
    {
        { IsAway: true, HasJoined: true } => "its machine is not registered on all nodes",
        { IsAway: true } => "the ring is joining or leaving its shared log",
        _ => _tables.Seal is null ? RestoreTable.ClosedReason : Seal.Reason,
    };

    /// <summary>Only the holder counts a command, so neither other replicas nor a restart count it again.</summary>
    public RingActivity? Activity { get; set; }

    /// <summary>Null where a group runs without a node.</summary>
    public GroupTelemetry? Telemetry { get; set => field = Events.Telemetry = value; }

    /// <summary>Finds the caller's trace of a command, for its log lines. It is not replicated.</summary>
    public Func<CommandId, System.Diagnostics.ActivityContext?> TraceOf { get; set; } = static _ => null;

    /// <inheritdoc cref="HandlerInvoker.OwnSettings"/>
    public Func<string?>? OwnSettings { get; set => field = _runner.Handler.OwnSettings = value; }

    /// <summary>For choices that change a cost and no result. It stands still where a group runs without a node.</summary>
    public TimeSpan Now => _notes?.Now ?? TimeSpan.Zero;

    /// <inheritdoc cref="IHandlerNotes.PreciseNow"/>
    public TimeSpan PreciseNow => _notes?.PreciseNow ?? TimeSpan.Zero;

    public OutboxProducers Producers { get; } = new();

    public KeepingCommands Keepers { get; } = new();

    public StateEvidence Evidence { get; private set; }

    /// <inheritdoc cref="LogProgress.Skipped"/>
    public SkippedSlots Skipped => Log.Skipped;

    /// <summary>Takes the unique values whose claims may no longer be needed, while a leader releases them. Not replicated.</summary>
    public List<UniqueValue>? LostValues { get; set; }

    /// <summary>Whether this replica runs the delegates of the entry that is being applied.</summary>
    public bool Holds(Holder holder) => holder == _self && Applied.Value >= Log.InheritedThrough;

    /// <summary>
    /// Lets the entry that is being applied work on this ring, which may be another one than that of its batch. It may be called again.
    /// </summary>
    /// <returns>The occasion with this ring's version, settings, indexes and limit on timers, and with the seed of the batch.</returns>
    public ApplyContext Join(in ApplyContext at) => Rings.Batch.Join(this, at);

    /// <inheritdoc cref="RecordKinds.Hash"/>
    public UInt128 ComputeHash() => RecordKinds.Hash(_tables, LogTime);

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
        StoredResult result = _runner.Handler.Query(call, key, Applied, Math.Max(LogTime, utcTicks), IsGone(key, utcTicks));
        if (_runner.Handler.TakeLog(call.Method, key, Applied) is { } log)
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
    public bool IsGone(string key, long utcTicks) => Expiry?.IsGone(key, utcTicks) == true;

    /// <inheritdoc cref="UndoPoints.ReleaseLog"/>
    public void ReleaseUndoPoints(bool isFinal) => _runner.Points.ReleaseLog(isFinal);

    /// <summary>Starts over from other tables. Whoever owns the former ones releases them.</summary>
    [MemberNotNull(nameof(Version), nameof(Breaks), nameof(Evidence), nameof(_tables))]
    [MemberNotNull(nameof(_runner), nameof(Commands), nameof(TransactionRunner), nameof(_evictor))]
    public void Adopt(RecordTable tables)
    {
        Evidence?.Release();
        Evidence = new StateEvidence(_type, tables.States, Log);
        _batch = Slot.None;
        _numbered = Slot.None;
        Version = new ActiveVersion(_type.Contract);
        Breaks = new LogBreaks(_description.Group.Value);
        _tables = tables;
        tables.Erased = tag => ProcedureErasures.ClearResults(this, tag);
        Reached?.Invoke();
        Events.Telemetry = Telemetry;
        Expiry = KeyExpiry.Of(tables, _description, Log, Version);
        _runner = new CommandRunner(this, _notes);
        _runner.Handler.OwnSettings = OwnSettings;
        Commands = new CommandApplier(this, _runner, _notes);
        TransactionRunner = new TransactionRunner(this, _runner);
        _evictor = new Evictor(_type, States, Transactions);
    }

    /// <summary>Slots of a batch follow, from this one on and under one version, until <see cref="Leave"/>.</summary>
    public void Enter(EntryBatch batch, in BatchHeader header, Slot slot, int version)
    {
        if (_batch != batch.First)
        {
            (_batch, _numbered) = (batch.First, new Slot(batch.First.Value - 1));
            BeginBatch(header);
        }

        _runner.Points.Enter(new BatchStretch(batch, slot, version, LogTime, header.Seed, header.Secret, header.Settings), Timers.BytesEverSet);
    }

    public void Leave() => _runner.Points.Leave();

    /// <summary>The entry of a slot is about to change it.</summary>
    public void Reach(Slot slot)
    {
        States.Applying = slot;
        Reached?.Invoke();
    }

    /// <summary>Each slot of the batch counts, also one that has not reached this ring, so that a skip or a replay renumbers no later item.</summary>
    public void BeginSlot(Slot slot)
    {
        Reach(slot);
        while (_tables.Seal is null && _numbered < slot)
        {
            _numbered += 1;
            Outbox.BeginSlot(_numbered);
        }

        _numbered = slot;
    }

    /// <summary>Begins an entry of this ring.</summary>
    /// <returns>Whether a seal has made it one that does nothing.</returns>
    public bool TryPassSealed(in LogEntry entry, in ApplyContext at, List<AppliedCommand> applied)
    {
        BeginSlot(at.Slot);
        if (_tables.Seal is null || !SealRules.TryPass(entry, _tables, Chain, at.Slot, applied))
        {
            return false;
        }

        _runner.Points.Pass(at.Slot);
        return true;
    }

    /// <returns>False if the entry is about the log, and not about this ring.</returns>
    public bool TryApply(in LogEntry entry, in ApplyContext at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        Slot slot = at.Slot;
        switch (entry.Kind)
        {
            case LogEntryKind.Command:
                Commands.Apply(entry, at, applied, outputs);
                return true;
            case LogEntryKind.RaiseVersion:
                Chain.Advance(slot, entry.Kind, entry.Version);
                if (Version.Raise(entry.VersionBefore, entry.Version, slot))
                {
                    // A quiet group would need the code of the old version for as long as it keeps its log.
                    Log.Schedule.Ask(0);
                }

                return true;
            case LogEntryKind.FireTimer:
                TimerRunner.Fire(entry, new SystemContext(this, at, null, applied, outputs));
                return true;
            case LogEntryKind.Receive:
                InboxRunner.Receive(entry, new SystemContext(this, at, null, applied, outputs));
                return true;
            case LogEntryKind.Leader:
                Commands.ApplyOwn(entry, at, applied, outputs);
                return true;
            case LogEntryKind.Restore:
                Chain.Advance(slot, entry.Kind, RestoreRules.Apply(RestoreStep.Decode(entry.Arguments), _tables, slot));
                return true;
            default:
                return false;
        }
    }

    /// <summary>Only the entry's holder logs them, so neither other replicas nor a restart repeat them.</summary>
    public void TakeWarnings(Holder holder, ApplyOutputs outputs)
    {
        if (_tables.ErasureWarnings.Count > 0)
        {
            outputs.ErasureWarnings.AddRange(Holds(holder) ? _tables.ErasureWarnings : []);
            _tables.ErasureWarnings.Clear();
        }
    }

    /// <summary>Evicts live machines that the cache has no room for.</summary>
    public void Trim() => _evictor.Trim();

    private void BeginBatch(in BatchHeader header)
    {
        if (_tables.Seal is not null)
        {
            return;
        }

        Sessions.Expire(LogTime, header.SessionExpiry);
        if (_tables.ErasedKeys.IsDue(LogTime))
        {
            _tables.ErasedKeys.Expire(LogTime, Outbox, _description.Ring, renewsAll: ProcedureErasures.HasDeadLetterFor(this));
        }

        // In the logs of 0.4, the groups of a node share the seed of a turn.
        Outbox.BeginBatch(LogTime, header.Seed ^ (ulong)_description.Group.Value);
        Events.BeginBatch(LogTime, header.Seed ^ (ulong)_description.Group.Value);
    }
}
