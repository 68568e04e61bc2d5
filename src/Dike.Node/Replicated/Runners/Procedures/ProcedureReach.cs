namespace Dike.Node.Replicated;

/// <summary>Finds the rings that a ring's procedures use.</summary>
internal static class ProcedureReach
{
    /// <summary>The procedure's ring for its own class, and otherwise the class's default ring. Null unless all its keys are in this log.</summary>
    public static AppliedRing? FindRing(AppliedRing own, MachineContract machine)
    {
        AppliedRing? ring = machine == own.Contract ? own : own.Rings.OfRing(machine.Name);
        return ring is { Description.Partitions: 1 } && ring.Contract == machine && own.Description.Partitions == 1 ? ring : null;
    }
}
