using System.Runtime.CompilerServices;

namespace Dike.Node.Replicated;

/// <summary>Notices that a command which runs in place has given its key a unique value, so that it is rolled back and prepared instead.</summary>
internal sealed class UniqueGuard(MachineType type)
{
    private string? _key;
    private object?[]? _before;

    /// <summary>What the last command has changed, if it was kept.</summary>
    public UniqueChanges Changes { get; private set; } = UniqueChanges.None;

    /// <summary>Copies a machine whose fields hold nothing mutable. Its dispatch table restores them only if the handler itself refuses.</summary>
    public static object Copy(object machine) => MemberwiseClone(machine);

    /// <param name="key">The key of the command.</param>
    /// <param name="machine">Its machine, or null if it has no state.</param>
    public void Begin(string key, object? machine)
    {
        _key = key;
        _before = type.ReadUniqueMembers(machine);
        Changes = UniqueChanges.None;
    }

    /// <summary>False outside of <see cref="Begin"/> and <see cref="End"/>, because a transaction is checked as a whole.</summary>
    /// <param name="machine">The machine after the handler, or null if it has forgotten the key.</param>
    public bool Gains(object? machine)
    {
        if (_key is null)
        {
            return false;
        }

        Changes = UniqueChanges.Between(type.Contract.UniqueRules, _key, _before, type.ReadUniqueMembers(machine));
        return !Changes.Gained.IsEmpty;
    }

    public void End()
    {
        _key = null;
        _before = null;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "MemberwiseClone")]
    private static extern object MemberwiseClone(object machine);
}
