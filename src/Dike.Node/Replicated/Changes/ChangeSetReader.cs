using Dike.Migration;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Applies a change set in place, piece by piece, to tables that hold any slot from the set's first to its last. Records of a foreign revision
/// are migrated, so the result is what a snapshot of the last slot gives. Nothing may read the tables before the set is complete.
/// </summary>
internal sealed class ChangeSetReader
{
    private readonly RecordTable _tables;
    private readonly int _group;
    private readonly Slot? _slot;
    private readonly ChangeSetParser _parser;
    private readonly ChangeSetHead _head = new();
    private SnapshotSection _section;

    // Both are null until the head is complete. The target stays null if the migration is refused by then.
    private RestoredState? _state;
    private ChangeTarget? _target;

    /// <param name="tables">The tables.</param>
    /// <param name="group">Their group.</param>
    /// <param name="slot">The slot that they hold. If it is given, a set that does not cover it is refused.</param>
    public ChangeSetReader(RecordTable tables, int group, Slot? slot = null)
    {
        _tables = tables;
        _group = group;
        _slot = slot;
        _parser = new ChangeSetParser(TakeSection, TakeItem);
        tables.Tracker?.Dispose();
    }

    public bool IsComplete => _parser.IsComplete;

    /// <summary>A failed migration sets <see cref="ActiveRevision.Refusal"/>. The tables take no more records then.</summary>
    /// <exception cref="InvalidFrameException">The set is invalid. The caller must drop the tables.</exception>
    /// <exception cref="DiskFullException">The records do not fit the disk. The caller must drop the tables.</exception>
    public void Add(ReadOnlySpan<byte> piece)
    {
        using CultureScope culture = _tables.States.EnterCulture();
        _tables.Disk?.IsLoading = true;
        try
        {
            _parser.Add(piece);
        }
        finally
        {
            _tables.Disk?.IsLoading = false;
        }
    }

    /// <summary>The state of the set's last slot, over the same tables and without a hash.</summary>
    /// <exception cref="InvalidFrameException">The set is not complete.</exception>
    public RestoredState End() => IsComplete ? _state! : throw new InvalidFrameException("the change set ends too early");

    private void TakeSection(SnapshotSection section, int items)
    {
        _section = section;
        if (_state is null)
        {
            _head.Begin(section, items);
        }
        else if (section == SnapshotSection.Counts)
        {
            EndChanges();
        }
        else if (section != SnapshotSection.Removals)
        {
            ChangeSetFormat.TrackedKindOf(section);
        }
    }

    private void TakeItem(ReadOnlySpan<byte> item)
    {
        if (_state is null)
        {
            _head.Add(item);
            _state = _head.IsComplete ? _head.Read(_tables, _group, _slot) : null;
        }

        if (_state is null || _tables.Revision.Refusal is not null)
        {
            return;
        }

        if (_section == SnapshotSection.Counts)
        {
            RequireCount(item);
        }
        else if (_section == SnapshotSection.Removals)
        {
            Remove(item);
        }
        else
        {
            Put(item, _state.Slot);
        }
    }

    private void Put(ReadOnlySpan<byte> item, Slot to)
    {
        try
        {
            if (_section == SnapshotSection.Since)
            {
                _target = ApplyHead(to);
            }
            else
            {
                ChangeSetFormat.TrackedKindOf(_section).Put(_target!, item);
            }
        }
        catch (Exception error) when (error is MigrationException or InvalidFrameException && _tables.Revision.IsForeign)
        {
            _tables.Revision.Refusal = error.Message;
        }
    }

    private ChangeTarget ApplyHead(Slot to)
    {
        foreach (IWholeKind kind in ChangeSetFormat.WholeKinds)
        {
            kind.Replace(_tables, _head[kind.Section], to);
        }

        return new ChangeTarget(_tables, to);
    }

    private void Remove(ReadOnlySpan<byte> item)
    {
        var reader = new WireReader(item);
        var removal = Removal.Read(ref reader);
        reader.End();
        ChangeSetFormat.TrackedKindOf(removal.Section).Remove(_tables, removal);
    }

    private void EndChanges()
    {
        if (_tables.Revision.Refusal is not null)
        {
            return;
        }

        foreach (ITrackedKind kind in ChangeSetFormat.TrackedKinds)
        {
            kind.End(_target!);
        }

        if (_target!.Calls is not null)
        {
            TableMigration.End(_tables);
        }
    }

    /// <summary>A record that a set lacks would be lost at the switch or the split.</summary>
    private void RequireCount(ReadOnlySpan<byte> item)
    {
        var reader = new WireReader(item);
        ITrackedKind kind = ChangeSetFormat.TrackedKindOf((SnapshotSection)reader.UInt16());
        int announced = reader.Int32();
        reader.End();
        int found = kind.CountIn(_tables) + _tables.Revision.Dropped.CountOf(kind.Section);
        if (found != announced)
        {
            throw new InvalidFrameException($"the change set of slot {_state!.Slot} leaves {found} records of {kind.Section}, expected {announced}");
        }
    }
}
