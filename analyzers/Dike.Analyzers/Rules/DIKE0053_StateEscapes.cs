using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0053_StateEscapes
{
    public const string Id = "DIKE0053";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State escapes into a reply delegate",
        "'{0}' hands its reply delegate a reference into the state, which moves on: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "To capture an object of the state, or a lazy query over it, is not to capture its content.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
