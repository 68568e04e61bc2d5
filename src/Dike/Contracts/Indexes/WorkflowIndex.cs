using Dike.Compatibility;

namespace Dike;

/// <summary>
/// The index that every replica keeps of a machine with a workflow: its instances by phase, and then by their last change.
/// No contract declares it, so it changes no hash.
/// </summary>
internal static class WorkflowIndex
{
    /// <summary>The member of the state that has the history.</summary>
    public const string Member = "_workflow";

    /// <summary>Both values come from the history. No <see cref="StateIndexAttribute"/> can have this name, which is no identifier.</summary>
    public static IndexDefinition Definition { get; } = new("workflow-status", $"{Member}:Byte {Member}:Int64");

    /// <summary>The index, if the machine has the commands that the generator gives a workflow.</summary>
    public static IndexDefinition[] Of(MachineContract machine) =>
        machine.Methods.Count(method => method.Name is GeneratedCommands.Timer or GeneratedCommands.Notify or GeneratedCommands.Discarded) == 3
            ? [Definition]
            : [];
}
