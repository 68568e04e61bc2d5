using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0052_StateChangedInQuery
{
    public const string Id = "DIKE0052";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State changed in a query",
        "'{0}' is a query and changes the state, on one replica only: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A query is not in the log, and runs on one replica.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
