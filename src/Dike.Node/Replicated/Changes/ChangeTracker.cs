using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Notes which records of a group change, and cuts them into change sets. Deploys and splits copy a snapshot while commands continue, and then
/// follow with those sets. Not replicated. A table has at most one tracker, and pays nothing without one.
/// </summary>
internal sealed class ChangeTracker : IDisposable
{
    private readonly AppliedRing _applier;
    private readonly RecordTable _tables;
    private readonly (int Level, Slot Revision) _origin;
    private ChangeNotes _notes = new();
    private ChangedKeys _keys;
    private ChangeSetWriter? _writer;

    public ChangeTracker(AppliedRing applier)
    {
        _applier = applier;
        _tables = applier.Tables;
        Invariant.Require(_tables.Tracker is null, $"two trackers at slot {applier.Applied}");
        _origin = (_tables.Level, _tables.Revision.Since);
        _keys = new ChangedKeys(_tables);
        Since = applier.Applied;
        _tables.Tracker = this;
        _tables.States.Changing += NoteKey;
        Follow(_notes);
    }

    /// <summary>The slot of the last cut, or of its start.</summary>
    public Slot Since { get; private set; }

    /// <summary>An estimate of the changed records of the next set. It leaves out the set's head, which no pause makes smaller.</summary>
    public long Bytes => _notes.Bytes + _keys.Bytes + _tables.Sessions.ChangedBytes;

    /// <inheritdoc cref="ChangedKeys.LargestBytes"/>
    public int LargestKeyBytes => _keys.LargestBytes;

    /// <summary>How many records have changed since the last cut.</summary>
    public int Records => _notes.Count + _keys.Count + (_tables.Tracker == this ? _tables.Sessions.Changed!.Count : 0);

    /// <summary>Whether something has happened that no set can tell, so that the copy must start from a new snapshot.</summary>
    public bool IsBroken => _tables.Tracker != this || _applier.Tables != _tables || _tables.Revision.IsForeign
        || _origin != (_tables.Level, _tables.Revision.Since);

    /// <summary>Begins the set of the changes since the last cut. The writer of that cut must have ended.</summary>
    public ChangeSetWriter Cut()
    {
        Invariant.Require(!IsBroken && _applier.Log.IsBetweenBatches, $"a cut at slot {_applier.Applied}, broken: {IsBroken}");
        Invariant.Require(_writer is not { IsWriting: true }, $"a cut at slot {_applier.Applied} before the set of {Since} is written");
        foreach (ITrackedKind kind in ChangeSetFormat.TrackedKinds)
        {
            kind.Flush(_tables, _notes);
        }

        _writer = new ChangeSetWriter(_applier, Since, _notes, _keys);
        Since = _applier.Applied;
        _notes = new ChangeNotes();
        _keys = new ChangedKeys(_tables);
        Follow(_notes);
        return _writer;
    }

    /// <summary>Notes nothing more, and is broken from now on. Its last writer continues.</summary>
    public void Dispose()
    {
        if (_tables.Tracker == this)
        {
            _tables.Tracker = null;
            _tables.States.Changing -= NoteKey;
            Follow(null);
            _notes = new ChangeNotes();
            _keys = new ChangedKeys(_tables);
        }
    }

    private void NoteKey(string key) => _keys.Note(key);

    private void Follow(ChangeNotes? notes)
    {
        foreach (ITrackedKind kind in ChangeSetFormat.TrackedKinds)
        {
            kind.Follow(_tables, notes);
        }
    }
}
