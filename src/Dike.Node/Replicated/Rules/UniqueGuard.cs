namespace Dike.Node.Replicated;

/// <summary>Notices that a command which runs alone has given its key a unique value, so that it waits for the claim.</summary>
internal sealed class UniqueGuard(MachineType type)
{
    private object?[]? _before;

    /// <summary>What the last command has changed, if it was kept.</summary>
    public UniqueChanges Changes { get; private set; } = UniqueChanges.None;

    /// <param name="machine">The machine before the handler, or null if the key has no state.</param>
    public void Begin(object? machine)
    {
        _before = type.ReadUniqueMembers(machine);
        Changes = UniqueChanges.None;
    }

    /// <param name="key">The key of the command.</param>
    /// <param name="machine">The machine after the handler, or null if it has forgotten the key.</param>
    /// <param name="level">The group's feature level.</param>
    public bool Gains(string key, object? machine, int level)
    {
        Changes = UniqueChanges.Between(type.Contract.UniqueRules, level, key, _before, type.ReadUniqueMembers(machine));
        _before = null;
        return !Changes.Gained.IsEmpty;
    }
}
