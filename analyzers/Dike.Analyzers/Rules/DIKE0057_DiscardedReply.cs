using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0057_DiscardedReply
{
    public const string Id = "DIKE0057";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Reply is discarded",
        "'{0}' drops a reply, which then neither rejects nor runs its delegates: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A reply is a value, and does nothing unless the handler returns it.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
