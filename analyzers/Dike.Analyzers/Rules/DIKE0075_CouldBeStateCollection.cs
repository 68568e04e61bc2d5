using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0075_CouldBeStateCollection
{
    public const string Id = "DIKE0075";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Collection is serialized after every command",
        "All of '{0}' is serialized after every command; if it can grow large, declare it as a {1}, which reads the same data",
        RuleCategory.State,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "With a state collection, a command costs only as much as the entries that it touches.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine) =>
        from member in IsExportedAfterCommands(machine) ? machine.State : []
        let shape = machine.Types.Classify(member.Field.Type)
        let replacement = StateCollectionRules.ReplacementOf(shape.Type.Name)
        where replacement is not null && CollectionForms.IsRefilled(shape.Form) && !member.IsForeign
        where StateCollectionRules.FindProblemOfContent(shape, machine) is null
        select Diagnostic.Create(Descriptor, MachineLocation.Of(machine, member.Field.Declared), member.Name, replacement);

    private static bool IsExportedAfterCommands(MachineShape machine) => machine.Problem == MachineProblem.None
        && (machine.HasStateCollections || UndoKinds.Of(machine, machine.Types.Compilation) == UndoKind.Export)
        && (machine.Handlers.Any(handler => handler is { IsQuery: false, IsProven: false }) || machine.HasStateCollections);
}
