using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0115_IndexInvalid
{
    public const string Id = "DIKE0115";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Index is invalid",
        "The index '{0}' cannot be kept: {1}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A [StateIndex] has a unique name, and lists stored members whose values can be sorted.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine) =>
        from index in IndexShape.Find(machine)
        where index.Problem is not null
        select Diagnostic.Create(Descriptor, MachineLocation.Of(machine, index.Attribute), index.Name, index.Problem);
}
