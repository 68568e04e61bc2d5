using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0060_ReplyCodeInHandler
{
    public const string Id = "DIKE0060";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Handler runs reply code",
        "'{0}' runs reply code itself, on every replica: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Code that takes a ReplyContext is exempt from the rules because no handler runs it.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
