using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0034_ThreadsInHandler
{
    public const string Id = "DIKE0034";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Threads in a handler",
        "'{0}' uses threads, which run differently on every replica: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "One thread applies the commands of a group, one after the other; whatever runs beside it is a race.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
