using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0082_RequestIsLost
{
    public const string Id = "DIKE0082";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Message, effect or timer is lost",
        "'{0}' makes a request that is never carried out: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Send, Start, Cancel and After need a method call on their result, and count only if the command succeeds.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
