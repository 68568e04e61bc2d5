namespace Dike.Node.Replicated;

/// <summary>
/// The commands that this replica has seen succeed without deleting their key. No handler may run before the log, so a heap that is nearly
/// exhausted refuses only those, and a delete gets through whatever its arguments are called. Not replicated.
/// </summary>
internal sealed class KeepingCommands
{
    private readonly HashSet<uint> _seen = [];

    public bool Contains(uint method) => _seen.Contains(method);

    public void Note(uint method, StoredResult result, CommandOutput output)
    {
        if (result.KeepsChanges && output.Forgotten.IsEmpty)
        {
            _seen.Add(method);
        }
    }
}
