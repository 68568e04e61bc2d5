using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0102_LifetimeInvalid
{
    public const string Id = "DIKE0102";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Key lifetime is invalid",
        "The lifetime of the keys of '{0}' is invalid: {1}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Creates, ExpireAfter and OnExpiry need a machine with one generated state for each key.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine) => new LifetimeShape(machine).FindProblem() is { } problem
        ? [Diagnostic.Create(Descriptor, machine.Type.Locations[0], machine.Type.Name, problem)]
        : [];
}
