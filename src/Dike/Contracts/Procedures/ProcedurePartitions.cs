using System.ComponentModel;

namespace Dike;

/// <summary>
/// All keys of a machine, as a procedure sees them: <c>call.OrderPartitions()</c>. The generator gives it a look-up for each
/// <see cref="StateIndexAttribute">index</see> and <see cref="DikeUniqueAttribute">unique rule</see>. They see the procedure's own changes.
/// </summary>
/// <typeparam name="T">The state machine.</typeparam>
public readonly struct ProcedurePartitions<T>
    where T : class
{
    private readonly ProcedureCalls? _calls;

    internal ProcedurePartitions(ProcedureCalls calls, MachineContract machine)
    {
        _calls = calls;
        Machine = machine;
    }

    internal MachineContract Machine { get; }

    internal ProcedureCalls Calls => _calls ?? throw new InvalidOperationException("Partitions are made by a ProcedureContext; these are empty.");

    /// <summary>Finds the key that holds a unique value. Called by generated code.</summary>
    /// <param name="rule">The name of the rule.</param>
    /// <param name="values">One for each of its members.</param>
    /// <returns>That key, or null.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? DikeOwnerOf(string rule, params ReadOnlySpan<object?> values)
    {
        Calls.RequireUse(Machine, ProcedureUseKind.UniqueRule, rule);
        UniqueRule declared = Machine.UniqueRules.First(one => one.Name == rule);
        return declared.At(Calls.Host.Level).HashOf(values) is { } hash ? Calls.Host.OwnerOf(Machine, declared.For(values), hash) : null;
    }
}
