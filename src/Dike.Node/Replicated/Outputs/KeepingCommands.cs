namespace Dike.Node.Replicated;

/// <summary>
/// The commands that this replica has seen succeed without deleting their key. No handler may run before the log, so a heap that is nearly
/// exhausted refuses only those, and a delete gets through whatever its arguments are called. Not replicated.
/// </summary>
internal sealed class KeepingCommands
{
    private readonly HashSet<uint> _seen = [];
    private readonly HashSet<uint> _keepingProcedures = [];
    private readonly HashSet<uint> _growingProcedures = [];

    public bool Contains(uint method) => _seen.Contains(method);

    /// <summary>Whether a procedure was seen to change keys and delete none.</summary>
    public bool Keeps(uint procedure) => _keepingProcedures.Contains(procedure);

    /// <summary>Whether a procedure was seen to add more than it has deleted, in a way that a full heap refuses to commands.</summary>
    public bool Grows(uint procedure) => _growingProcedures.Contains(procedure);

    public void NoteProcedure(uint procedure, in StepGrowth growth)
    {
        if (growth.Created + growth.LargeCommands > growth.Deleted)
        {
            _growingProcedures.Add(procedure);
        }

        if (growth is { Commands: > 0, Deleted: 0 })
        {
            _keepingProcedures.Add(procedure);
        }
    }

    public void Note(uint method, StoredResult result, CommandOutput output)
    {
        if (result.KeepsChanges && output.Forgotten.IsEmpty)
        {
            _seen.Add(method);
        }
    }
}
