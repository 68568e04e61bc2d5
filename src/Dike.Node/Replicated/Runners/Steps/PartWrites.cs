namespace Dike.Node.Replicated;

/// <summary>
/// Takes what the <see cref="RingSteps"/> of a transaction's part write, in place of the ring's tables. The steps change copies, so that no
/// watch, snapshot or change set is told of a key before the commit. Empty between parts.
/// </summary>
internal sealed class PartWrites(MachineType type, RecordTable tables, CommandRunner runner)
{
    private readonly SortedList<string, KeyChange> _changes = new(StringComparer.Ordinal);
    private readonly List<PendingChanges> _pending = [];

    // The key of the step that is under way.
    private string _place = "";
    private object? _machine;
    private PendingChanges? _changed;

    /// <summary>One for each key, in ordinal order.</summary>
    public IList<KeyChange> Changes => _changes.Values;

    /// <summary>That of all steps so far.</summary>
    public CommandOutput Output { get; private set; } = CommandOutput.None;

    /// <summary>Finds what the next step of a key runs on: what an earlier step has left, or a copy of the key's machine.</summary>
    /// <param name="key">The key.</param>
    /// <param name="machine">Null if the key is missing.</param>
    /// <param name="log">Takes the step's changes of state collections, or null.</param>
    /// <returns>Why the machine cannot be copied, or null.</returns>
    public Exception? Open(string key, out object? machine, out ChangeLog? log)
    {
        _place = tables.Transactions.PlaceOf(key);
        KeyChange? earlier = _changes.GetValueOrDefault(_place);
        _changed = earlier?.Pending ?? BeginChanges();
        log = _changed?.Log;
        machine = earlier?.Machine;
        Exception? failure = null;
        if (earlier is null && tables.States.Find(_place) is { } original)
        {
            runner.TryCopy(original, out machine, out failure);
        }

        return failure;
    }

    /// <summary>The step has succeeded, and left this machine. Null if it has forgotten its key.</summary>
    public void Put(object? machine) => _machine = machine;

    public void Add(CommandOutput output) => Output = Output.Then(output, tables.Timers.Calls);

    /// <summary>Makes that machine a write of the part. It is exported, because a snapshot stores its bytes.</summary>
    /// <returns>Why that has failed, or null.</returns>
    public Exception? Close()
    {
        ReadOnlySpan<byte> state = [];
        if (_machine is not null && _changed is null && !tables.States.TryExport(_machine, out state, out Exception? failure))
        {
            return failure;
        }

        _changes[_place] = new KeyChange(_place, _machine, state.ToArray()) { Pending = _machine is null ? null : _changed };
        return null;
    }

    /// <summary>Rolls back the state collections, which a copy shares with the key's machine, and forgets the part.</summary>
    public void RollBack()
    {
        _pending.ForEach(static pending => pending.Log.Undo());
        _pending.Clear();
        _changes.Clear();
        _machine = null;
        _changed = null;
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
