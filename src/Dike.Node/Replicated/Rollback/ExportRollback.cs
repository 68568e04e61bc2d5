namespace Dike.Node.Replicated;

/// <summary>
/// For <see cref="UndoKind.Export"/>. It exports the state that each command leaves, and that is the next undo point. So a rollback runs only
/// those commands again that a proof has spared the export.
/// </summary>
internal sealed class ExportRollback(MachineType type, HandlerInvoker handler, UndoPoints points, IHandlerNotes? notes)
    : ReplayRollback(type, handler, points, checksState: true)
{
    public override Settlement Settle(ref KeptMachine kept, ChangeLog? changes, out Exception? failure)
    {
        Settlement settlement = Points.Settle(ref kept);
        failure = settlement == Settlement.Done ? null : Points.Failure;
        return settlement;
    }

    public override void Keep(ref KeptMachine kept, in LogEntry entry) => notes?.Checked(kept.Point!.Export.WrittenCount);
}
