using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>What a journal that has lost blocks still says of one group. Takes the records that are left, in their order. Owned by <see cref="JournalSalvage"/>.</summary>
/// <param name="indexed">The highest configuration that the index has of the group.</param>
internal sealed class SalvagedGroup(ConfigurationId indexed)
{
    private readonly List<SnapshotInfo> _snapshots = [];
    private LogReplay _replay = new();
    private ConfigurationId _configuration = indexed;
    private RecoveredState? _place;
    private bool _isCut;
    private bool _hasCheckpoint;

    /// <summary>What its replica knew, if nothing of that is missing: it had no records in the lost blocks, or a checkpoint behind them needs none of those.</summary>
    public RecoveredState? Whole => _replay is { Conflict: null, IsFaulty: false } && (!_isCut || _hasCheckpoint) ? _replay.Known : null;

    /// <summary>Records of it may be missing here. Older entries must not stand in for theirs: they may have replaced them.</summary>
    public void Cut() => (_replay, _isCut, _hasCheckpoint) = (new LogReplay(), true, false);

    public void Add(LogWrite write)
    {
        if (write is CheckpointWrite { IsReset: true })
        {
            _snapshots.Clear();
        }

        _replay.Add(write);
        _hasCheckpoint |= write is CheckpointWrite;
        _configuration = write.Configuration.CompareTo(_configuration) > 0 ? write.Configuration : _configuration;
        _place = write switch
        {
            ConfigurationWrite enter => RecoveredState.Empty with { Configuration = enter.Configuration, Self = enter.Self, Members = enter.Members },
            CheckpointWrite { State: var state } => RecoveredState.Empty with { Configuration = state.Configuration, Self = state.Self, Members = state.Members, HasLeft = state.HasLeft },
            _ => _place,
        };
        if (((write as SnapshotWrite)?.Snapshot ?? (write as CheckpointWrite)?.State.Snapshot) is { } snapshot)
        {
            _snapshots.Add(snapshot);
        }
    }

    /// <summary>
    /// The replica without its vote, in the last configuration in which it may have cast one: it votes again in the next, where it has not. In an earlier one it would learn its way into a
    /// configuration in which it has promised and accepted what it does not know any more, and vote there.
    /// </summary>
    /// <param name="isKept">Whether the node still has the snapshot of a slot.</param>
    /// <returns>Null if nothing is left that says who belongs to that configuration.</returns>
    public RecoveredState? AsLearner(Func<Slot, bool> isKept)
    {
        // The founders are known without any record.
        RecoveredState place = _place ?? RecoveredState.Empty;
        SnapshotInfo? snapshot = _snapshots.FindLast(snapshot => isKept(snapshot.Slot));
        return place.Configuration == _configuration ? place with { IsVoter = false, Snapshot = snapshot, Decided = snapshot?.Slot ?? Slot.None } : null;
    }
}
