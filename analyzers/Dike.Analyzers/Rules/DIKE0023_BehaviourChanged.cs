using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>A command in the log must come to the same under every build that applies it.</summary>
internal static class DIKE0023_BehaviourChanged
{
    public const string Id = "DIKE0023";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Handler changed without a new version",
        "In '{0}' {1}: record it; if you raise Version, keep the old behaviour for older values of context.Version",
        RuleCategory.Contract,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "A command, or code that it runs, differs from the recorded one. A raised Version promises the same results for older commands.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
