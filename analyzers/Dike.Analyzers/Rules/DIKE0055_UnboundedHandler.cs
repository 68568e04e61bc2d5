using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0055_UnboundedHandler
{
    public const string Id = "DIKE0055";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Unbounded recursion or loop in a handler",
        "'{0}' may never end, or overflow the stack of every replica: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "A command that was decided is applied by every replica, and again after each restart.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
