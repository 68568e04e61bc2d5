using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0063_PlacesComparedByIdentity
{
    public const string Id = "DIKE0063";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State objects are compared by reference",
        "'{0}' asks whether two places of the state hold the very same object, which a restore changes: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A restore makes an object for each place, so what is one object on a replica that never stopped is two on another.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
