using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>A command in the log must come to the same under every build that applies it.</summary>
internal static class DIKE0023_BehaviourChanged
{
    public const string Id = "DIKE0023";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Handler changed without a new version",
        "In '{0}' {1}: if any command may come to something else now, raise Version and ask context.Version; then record it",
        RuleCategory.Contract,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "The body of a command, or of code of the project that it runs, differs from the recorded one. Replicas with the old and the new build, or a replay of the log, may then reach different states.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
