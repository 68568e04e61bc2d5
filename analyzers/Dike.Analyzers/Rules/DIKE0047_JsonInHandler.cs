using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0047_JsonInHandler
{
    public const string Id = "DIKE0047";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "JSON by reflection in a handler",
        "'{0}' writes JSON in an order that is not promised: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "Members are written in the order of reflection, and dictionaries in the order of their history.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
