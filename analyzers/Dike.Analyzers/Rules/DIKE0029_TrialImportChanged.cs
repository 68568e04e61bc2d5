using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>The trial import decides whether a command fails, like its handler, but changes with types and with the generator, where nobody looks for that.</summary>
internal static class DIKE0029_TrialImportChanged
{
    public const string Id = "DIKE0029";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Trial import changed",
        "In '{0}' {1}, so a command whose result cannot be restored fails in one build and not in the other: make sure that no command leaves such a state; then record it",
        RuleCategory.Contract,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "Whether nodes import the state behind each command, or compare that import, differs from what is recorded. A replay of the log may then fail a command that was answered as applied, or the reverse.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
