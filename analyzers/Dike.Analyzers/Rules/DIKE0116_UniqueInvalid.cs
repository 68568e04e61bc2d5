using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0116_UniqueInvalid
{
    public const string Id = "DIKE0116";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Unique rule is invalid",
        "The unique rule '{0}' cannot be kept: {1}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A [DikeUnique] has a name of its own, and lists stored members whose values can be compared exactly.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine) =>
        from rule in UniqueShape.Find(machine)
        where rule.Problem is not null
        select Diagnostic.Create(Descriptor, MachineLocation.Of(machine, rule.Attribute), rule.Name, rule.Problem);
}
