using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>The code that it reports is correct, so it is off until somebody asks.</summary>
internal static class DIKE0061_StateExported
{
    public const string Id = "DIKE0061";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State is exported behind a command",
        "Behind '{0}' the whole state is exported and checked: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Info,
        isEnabledByDefault: false,
        description: "Unless the compiler can prove that a command leaves a state that a restore would make again, a node checks it, which takes as long as the state is large.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
