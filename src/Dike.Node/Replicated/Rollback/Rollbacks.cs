namespace Dike.Node.Replicated;

/// <summary>A group's <see cref="KeyRollback"/>s, and which of them a command gets. Owned by the <see cref="CommandRunner"/>.</summary>
internal sealed class Rollbacks
{
    private readonly FieldRollback _fields;
    private readonly ReplayRollback _replay;
    private readonly ExportRollback _export;
    private readonly CollectionRollback? _collections;

    public Rollbacks(AppliedRing applier, HandlerInvoker handler, UndoPoints points, IHandlerNotes? notes)
    {
        _fields = new FieldRollback(handler, points);
        _replay = new ReplayRollback(applier, handler, points, checksState: false);
        _export = new ExportRollback(applier, handler, points, notes);
        if (applier.Type.HasStateCollections)
        {
            Tracked = new TrackedState(applier.Type);
            _collections = new CollectionRollback(applier.Type, handler, Tracked, notes);
        }

        WithoutProof = Of(applier.Contract.Undo);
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
