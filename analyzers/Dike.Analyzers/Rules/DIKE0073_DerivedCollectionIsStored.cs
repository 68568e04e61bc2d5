using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0073_DerivedCollectionIsStored
{
    public const string Id = "DIKE0073";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State holds a collection subclass",
        "'{0}' stores a collection whose class a restore does not keep: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A collection is written as its items and read back as the declared class, so a restored replica has another object than one that never stopped.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
