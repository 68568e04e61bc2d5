using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0081_HandlerCallsEffect
{
    public const string Id = "DIKE0081";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Handler calls an effect",
        "'{0}' calls an effect as a plain method, on every replica and again at replay: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Only an effect that is started through the context runs on the leader alone, with retries.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
