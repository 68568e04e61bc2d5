using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>What is static belongs to a process, not to the replicated state.</summary>
internal static class DIKE0016_StaticState
{
    public const string Id = "DIKE0016";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Static state in a state machine",
        "'{0}' of state machine '{1}' is static and can be assigned, so it is neither replicated nor kept apart per key: remove 'static', or make it readonly",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A static member is shared by all keys and groups of one process, unknown to all others, and gone after a restart. Only instance members are state.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine) =>
        from level in MachineLevels.Of(machine.Type)
        from member in level.GetMembers()
        where member is IFieldSymbol { IsStatic: true, IsReadOnly: false, IsConst: false } or IEventSymbol { IsStatic: true, AddMethod.IsImplicitlyDeclared: true }
        let declared = (member as IFieldSymbol)?.AssociatedSymbol ?? member
        select Diagnostic.Create(Descriptor, MachineLocation.Of(machine, declared), ShapeFix.Of(declared is IEventSymbol ? ShapeEdit.None : ShapeEdit.RemoveStatic, machine, declared), declared.Name, machine.Type.Name);
}
