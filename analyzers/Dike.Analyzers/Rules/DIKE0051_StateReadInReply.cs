using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0051_StateReadInReply
{
    public const string Id = "DIKE0051";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Changeable state read in a reply delegate",
        "'{0}' reads state in its reply delegate, by when it may have moved on: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A reply delegate runs later, on another thread.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
