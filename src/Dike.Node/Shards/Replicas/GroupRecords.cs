using Dike.Node.Groups;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>
/// Which of a group's writes reach the journal, and for which of them it waits. Whatever the durability, promises, the ballot in which the log was adopted, configurations and snapshots are waited for:
/// they are rare, and without them a replica would not even know how much it may have forgotten. A group that does not wait for its entries says so on disk first, so that a start that finds no
/// planned end behind that is in doubt. Until the replica has caught up after its start all groups wait: what the last run died of may still come, and is only found out if it is on the disk. Owned
/// by the <see cref="GroupHost"/>.
/// </summary>
internal sealed class GroupRecords
{
    private readonly RingCore _core;
    private readonly Durability _durability;
    private readonly EntriesInMemory? _entries;
    private bool _saysDoubt;
    private bool _isMarked;
    private long _seen;
    private long _taken;
    private long _awaited;
    private long _kept;

    /// <param name="core">The group.</param>
    /// <param name="durability">How its entries are kept.</param>
    /// <param name="recovered">What the journal holds of it.</param>
    public GroupRecords(RingCore core, Durability durability, RecoveredState recovered)
    {
        _core = core;
        _durability = durability;
        _saysDoubt = recovered.IsInDoubt;
        _entries = durability == Durability.Memory ? new EntriesInMemory(recovered) : null;
    }

    /// <summary>How the group's entries are kept.</summary>
    public Durability Durability => _durability;

    /// <summary>The number of the last write that counts as durable for the group.</summary>
    public long Synced { get; private set; }

    /// <summary>Whether the journal was given all that the replica has written, and the replica can read all of it.</summary>
    public bool HoldAll => _core.Log.Replica.Checkpoint(long.MaxValue) is { IsWhole: true } all && all.Number == _taken;

    private GroupId Group => _core.Description.Group;

    private bool Waits => _durability == Durability.Synced;

    /// <summary>Whether the group may go on as if all its writes so far were durable, because it waits for none of them.</summary>
    /// <param name="writes">The writes of this turn so far.</param>
    /// <param name="number">The number of the last one.</param>
    public bool TryCount(List<LogWrite> writes, out long number)
    {
        Look(writes);
        number = _seen;
        if (Waits || _awaited > Synced || _seen == Synced)
        {
            return false;
        }

        Synced = _seen;
        return true;
    }

    /// <summary>Adds what the journal gets of the turn's writes to <paramref name="records"/>.</summary>
    /// <returns>The number of the last write if there is one to wait for, otherwise 0.</returns>
    public long Take(List<LogWrite> writes, List<LogRecord> records)
    {
        Look(writes);
        if (_taken == _seen)
        {
            return 0;
        }

        foreach (LogWrite write in writes)
        {
            if (_entries is null)
            {
                records.Add(new LogRecord(Group, write));
            }
            else
            {
                _entries.Write(write, isKept: write.Number <= _kept, AddTo(records));
            }
        }

        bool isAwaited = _awaited > _taken;
        _taken = _seen;
        if (Waits ? _saysDoubt && !_core.Log.Replica.Checkpoint(0).State.IsInDoubt : !_isMarked)
        {
            // That it does not wait from now on; or, after it did not, that all it may have forgotten is here again.
            _isMarked = true;
            records.Add(Checkpoint(logBytes: 0));
        }

        return isAwaited ? _seen : 0;
    }

    /// <summary>The journal has synced all writes up to <paramref name="number"/>.</summary>
    public void NoteSynced(long number)
    {
        Invariant.Require(number > Synced && number <= _taken, $"synced through write {number} after {Synced}, taken are {_taken}");
        Synced = number;
    }

    /// <summary>All that the journal holds of the group, as one record.</summary>
    /// <param name="logBytes">See <see cref="Replica.Checkpoint"/>.</param>
    public LogRecord Checkpoint(long logBytes) => Checkpoint(logBytes, mayForget: !Waits);

    /// <summary>The group ends as planned: nothing follows. What was only in memory is written, and whether anything is missing.</summary>
    public void End(List<LogRecord> records)
    {
        Invariant.Require(_taken == _seen, $"ends with {_seen - _taken} writes that nobody took");
        if (_saysDoubt)
        {
            CheckpointWrite known = _core.Log.Replica.Checkpoint(_entries is null ? 0 : long.MaxValue);
            if (_entries is null)
            {
                records.Add(new LogRecord(Group, known));
            }
            else if (known.IsWhole)
            {
                // Where the disk has lost entries and nobody has given them back yet, it stays in doubt.
                records.Add(new LogRecord(Group, _entries.Complete(known)));
            }
        }
    }

    // A separate method, or every turn of every group would allocate the closure.
    private Action<LogWrite> AddTo(List<LogRecord> records) => written => records.Add(new LogRecord(Group, written));

    private LogRecord Checkpoint(long logBytes, bool mayForget)
    {
        CheckpointWrite known = _core.Log.Replica.Checkpoint(_entries is null ? logBytes : 0);
        _saysDoubt = known.State.IsInDoubt || mayForget;
        CheckpointWrite held = _entries?.Checkpoint(known, logBytes) ?? known;
        return new LogRecord(Group, held with { State = held.State with { IsInDoubt = _saysDoubt } });
    }

    /// <summary>Before the group has said on disk that it does not wait, it waits for everything.</summary>
    private void Look(List<LogWrite> writes)
    {
        foreach (LogWrite write in writes)
        {
            if (write.Number > _seen)
            {
                Invariant.Require(write.Number == _seen + 1, $"write {write.Number} after {_seen}");
                _seen = write.Number;
                _kept = _core.HasCaughtUp ? _kept : _seen;
                _awaited = Waits || !_isMarked || !IsEntry(write) || (_kept == _seen && write is AcceptWrite) ? _seen : _awaited;
            }
        }
    }

    /// <summary>An accepted stop-sign is none: a configuration that has ended must not go on because its end was forgotten.</summary>
    private static bool IsEntry(LogWrite write) =>
        write is DecidedWrite || (write is AcceptWrite accept && !accept.Batches.Any(static batch => batch.Kind == EntryKind.StopSign));
}
