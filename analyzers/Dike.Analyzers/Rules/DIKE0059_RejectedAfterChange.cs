using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0059_RejectedAfterChange
{
    public const string Id = "DIKE0059";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Command rejects after it has changed the state",
        "'{0}' rejects after a change, which takes an import of the whole state to undo: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "A rejection leaves no trace, but for a state with collections that is paid for by its size.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
