namespace Dike.Node.Replicated;

/// <summary>
/// Takes what the <see cref="RingSteps"/> of a transaction's part write, in place of the ring's tables. The steps change copies, so that no
/// watch, snapshot or change set is told of a key before the commit. Empty between parts.
/// </summary>
internal sealed class PartWrites(MachineType type, RecordTable tables, CommandRunner runner)
{
    private readonly SortedList<string, KeyChange> _changes = new(StringComparer.Ordinal);
    private readonly List<PendingChanges> _pending = [];

    /// <summary>That of all steps so far.</summary>
    public CommandOutput Output { get; private set; } = CommandOutput.None;

    /// <summary>Finds what the next step of a key runs on: what an earlier step has left, or a copy of the key's machine.</summary>
    /// <param name="key">The key.</param>
    /// <param name="change">It has no machine if the key is missing.</param>
    /// <returns>Why the machine cannot be copied, or null.</returns>
    public Exception? Open(string key, out KeyChange change)
    {
        string place = tables.Transactions.PlaceOf(key);
        KeyChange? earlier = _changes.GetValueOrDefault(place);
        object? machine = earlier?.Machine;
        Exception? failure = null;
        if (earlier is null && tables.States.Find(place) is { } original)
        {
            runner.TryCopy(original, out machine, out failure);
        }

        change = new KeyChange(place, machine, default) { Pending = earlier?.Pending ?? BeginChanges() };
        return failure;
    }

    /// <summary>A step has succeeded.</summary>
    public void Put(KeyChange change) => _changes[change.Key] = change;

    public void Add(CommandOutput output) => Output = Output.Then(output, tables.Timers.Calls);

    /// <summary>Exports the state that a step has left, because a snapshot stores it.</summary>
    /// <returns>Why that has failed, or null.</returns>
    public Exception? Export(string key)
    {
        KeyChange change = _changes[tables.Transactions.PlaceOf(key)];
        if (change is not { Machine: { } machine, Pending: null })
        {
            return null;
        }

        if (tables.States.TryExport(machine, out ReadOnlySpan<byte> state, out Exception? failure))
        {
            Put(change with { State = state.ToArray() });
        }

        return failure;
    }

    public PreparedWrites ToPrepared() => new([.. _changes.Values], Output);

    /// <summary>Rolls back the state collections, which a copy shares with the key's machine, and forgets the part.</summary>
    public void RollBack()
    {
        _pending.ForEach(static pending => pending.Log.Undo());
        _pending.Clear();
        _changes.Clear();
        Output = CommandOutput.None;
    }

    private PendingChanges? BeginChanges()
    {
        if (!type.HasStateCollections)
        {
            return null;
        }

        _pending.Add(new PendingChanges(type));
        return _pending[^1];
    }
}
