namespace Dike.Node.Replicated;

/// <summary>A group's <see cref="KeyRollback"/>s, and which of them a command gets. Owned by the <see cref="CommandRunner"/>.</summary>
internal sealed class Rollbacks
{
    private readonly FieldRollback _fields;
    private readonly ReplayRollback _replay;
    private readonly ExportRollback _export;
    private readonly CollectionRollback? _collections;

    public Rollbacks(MachineType type, HandlerInvoker handler, UndoPoints points, IHandlerNotes? notes)
    {
        _fields = new FieldRollback(handler, points);
        _replay = new ReplayRollback(type, handler, points, checksState: false);
        _export = new ExportRollback(type, handler, points, notes);
        if (type.HasStateCollections)
        {
            Tracked = new TrackedState(type);
            _collections = new CollectionRollback(type, handler, Tracked, notes);
        }

        WithoutProof = Of(type.Contract.Undo);
    }

    /// <summary>Null for a machine without state collections.</summary>
    public TrackedState? Tracked { get; }

    /// <summary>For a new machine or a copy. A proof starts from a state that has been checked, and those have not.</summary>
    public KeyRollback WithoutProof { get; }

    public KeyRollback Of(UndoKind way)
    {
        if (_collections is not null)
        {
            return _collections;
        }

        return way switch
        {
            UndoKind.Fields => _fields,
            UndoKind.Replay => _replay,
            _ => _export,
        };
    }
}
