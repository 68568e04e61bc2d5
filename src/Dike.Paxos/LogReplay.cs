namespace Dike.Paxos;

/// <summary>
/// Folds a replica's durable records, in the order in which they were appended, into what the replica knows at its start. Amortised O(1) per record.
/// Called by the node at recovery, once per group; records that cannot follow each other are refused, because a replica that started from them
/// might forget a vote.
/// </summary>
/// <remarks>
/// The store may have given up the oldest records once a <see cref="CheckpointWrite"/> stood for them. What is left before the first checkpoint then need not fit together and says
/// nothing but which entries it holds; so a contradiction there counts only if no checkpoint follows.
/// </remarks>
internal sealed class LogReplay
{
    private HardState _state;
    private OlderEntries? _older = new();
    private long _records;
    private long _lastNumber;

    public LogReplay()
        : this(RecoveredState.Empty)
    {
    }

    public LogReplay(RecoveredState start) => _state = HardState.From(start);

    /// <summary>Which record cannot follow those before it, and why; null if all can, or a checkpoint has made up for it.</summary>
    public string? Conflict { get; private set; }

    /// <summary>What the records say; where they contradict each other, up to there.</summary>
    public RecoveredState Known => _state.ToRecovered();

    /// <summary>Whether the payload of an entry of the log is lost.</summary>
    public bool IsFaulty => !_state.Log.IsWhole;

    /// <summary>The snapshot that the log starts behind; null if it starts at slot 1.</summary>
    public SnapshotInfo? Snapshot => _state.Snapshot;

    /// <summary>Folds all of <paramref name="writes"/> into <paramref name="start"/>.</summary>
    /// <exception cref="LogReplayException">See <see cref="ToState"/>.</exception>
    public static RecoveredState Replay(RecoveredState start, IEnumerable<LogWrite> writes)
    {
        var replay = new LogReplay(start);
        foreach (LogWrite write in writes)
        {
            replay.Add(write);
        }

        return replay.ToState();
    }

    /// <summary>Takes the next record.</summary>
    public void Add(LogWrite write)
    {
        _records++;
        if (write is CheckpointWrite { IsReset: true } reset)
        {
            (_state, _older, Conflict) = (HardState.From(reset.State), null, null);
        }
        else if (Conflict is null || _older is not null)
        {
            Conflict = write is CheckpointWrite checkpoint ? StartFrom(checkpoint) : Conflict ?? Follow(write);
        }

        _older?.Add(write);
        _lastNumber = write.Number;
    }

    /// <exception cref="LogReplayException">The records cannot follow each other; the message says which, and why.</exception>
    public RecoveredState ToState() =>
        Conflict is null
            ? Known
            : throw new LogReplayException($"{Conflict} The log is damaged or mixed with another replica's; nothing was changed. Restore the directory or let the replica join anew.");

    private string? Follow(LogWrite write)
    {
        string? conflict = NumberConflict(write) ?? _state.Conflict(write);
        if (conflict is not null)
        {
            return Describe(write, conflict);
        }

        _state.Apply(write);
        return null;
    }

    /// <summary>
    /// The first checkpoint says all but the entries that it leaves where they are. Every other one says what is known by then, and can only bear it out; but of a replica in doubt the entries may have
    /// stayed in memory, or that they are decided, and then the checkpoint of its planned end brings that.
    /// </summary>
    private string? StartFrom(CheckpointWrite checkpoint)
    {
        RecoveredState state = checkpoint.State;
        if (_older is null)
        {
            bool bringsEntries = _state.IsInDoubt && checkpoint.IsWhole && checkpoint.Last > _state.Log.Last;
            bool isSame = state.Configuration == _state.Configuration && state.Promised == _state.Promised && state.Accepted == _state.Accepted && (bringsEntries || checkpoint.Last == _state.Log.Last);
            if (bringsEntries)
            {
                _state = HardState.From(state);
            }
            else if (isSame && state.Decided > _state.Decided)
            {
                // What was decided in memory alone. A later replay may begin here, and must not know more than this one.
                _state.Decide(state.Decided);
            }

            foreach (EntryBatch batch in isSame && IsFaulty ? state.Log : [])
            {
                // Older records have lost it, this one has it inside.
                _state.Log.TryRepair(batch);
            }

            if (isSame && _state.Members.IsEmpty && !state.Members.IsEmpty)
            {
                // A founder's records name nobody, nor does a checkpoint that was made of them while its group was not open.
                _state.Name(state.Self, state.Members);
            }

            _state.IsInDoubt = state.IsInDoubt;
            return isSame ? null : Describe(checkpoint, $"it says accepted {state.Accepted} through slot {checkpoint.Last}, they say {_state.Accepted} through {_state.Log.Last}");
        }

        if (!checkpoint.IsWhole)
        {
            state = state with { Log = _older.Between(state.Last, checkpoint.Last) };
        }

        if (state.Last != checkpoint.Last)
        {
            return Describe(checkpoint, $"of its entries behind slot {checkpoint.State.Last} through {checkpoint.Last} those through {state.Last} are left");
        }

        _state = HardState.From(state);
        _older = null;
        return null;
    }

    private string Describe(LogWrite write, string conflict) =>
        $"Record {_records} of the replica ({write.GetType().Name} {write.Number}) cannot follow those before it: {conflict}.";

    /// <summary>A replica counts its writes from 1 after every start and loses only a suffix in a crash: a missing number is a lost record.</summary>
    private string? NumberConflict(LogWrite write) =>
        write.Number == 1 || (_records > 1 && write.Number == _lastNumber + 1) ? null : $"write {write.Number} comes after write {_lastNumber}";
}

/// <summary>Durable records of a replica that cannot follow each other.</summary>
/// <param name="message">Which record, and why.</param>
internal sealed class LogReplayException(string message) : Exception(message);
