using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0054_BroadCatch
{
    public const string Id = "DIKE0054";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Broad catch in a handler",
        "'{0}' catches everything, also what only one host throws: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "A lack of memory or a missing assembly must stop the replica, not become its state.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
