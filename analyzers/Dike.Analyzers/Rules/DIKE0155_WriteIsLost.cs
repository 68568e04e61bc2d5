using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0155_WriteIsLost
{
    public const string Id = "DIKE0155";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Write is always rolled back",
        "'{0}' always rejects or throws after this write, which rolls it back: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A rejection leaves no trace in the state, although a unit test without a node sees the write.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
