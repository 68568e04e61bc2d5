using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0056_CommandCallsCommand
{
    public const string Id = "DIKE0056";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Handler calls a command",
        "'{0}' calls a command as a plain method: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Such a call is no command: it has no slot, no answer and no undo of its own.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
