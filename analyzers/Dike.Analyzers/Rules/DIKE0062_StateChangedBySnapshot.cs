using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0062_StateChangedBySnapshot
{
    public const string Id = "DIKE0062";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State changed by an export or a restore",
        "'{0}' changes the state, on some replicas only: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Replicas export and restore at different slots, and not equally often.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
