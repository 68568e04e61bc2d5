using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>Contract files, nodes and clients know a machine by its wire name alone, which has no namespace.</summary>
internal static class DIKE0025_WireNameShared
{
    public const string Id = "DIKE0025";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Two state machines have one wire name",
        "'{0}' has the wire name '{1}', and so has '{2}': they would share one contract; give one of them its own, as in [StateMachine(\"name\")]",
        RuleCategory.Contract,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "The lines of a contract file, which decide the ids of members, belong to a wire name. Two machines of one name would be held against each other's, and no node can host both.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine, MachineNames names)
    {
        if (machine.Problem == MachineProblem.None && names.ClientClashOf(machine) is null && names.NamesakeOf(machine) is { } other)
        {
            yield return Diagnostic.Create(Descriptor, MachineLocation.Of(machine), machine.Type.ToDisplayString(), machine.WireName, other.ToDisplayString());
        }
    }
}
