using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0030_TimeZoneInHandler
{
    public const string Id = "DIKE0030";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Time zone of the host in a handler",
        "'{0}' depends on the time zones of its host: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Replicas stand in different zones, and have different editions of the zone database.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
