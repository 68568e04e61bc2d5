using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0050_StateChangedInReply
{
    public const string Id = "DIKE0050";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State changed in a reply delegate",
        "'{0}' changes the state in its reply delegate, which runs on one replica only: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A reply delegate runs on one process, outside the log, while later commands are applied.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
