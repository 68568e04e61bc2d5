using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0037_StaticInHandler
{
    public const string Id = "DIKE0037";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Static state in a handler",
        "'{0}' uses static state, which belongs to one process: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "What is static is shared by all machines of a process, unknown to other processes, and gone after a restart.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
