using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>An appended member is not written while it has its initial value. Who changes that value changes the data, and the bytes say nothing of it.</summary>
internal static class DIKE0070_InitialValueMayChange
{
    public const string Id = "DIKE0070";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Initial value of an appended member may have changed",
        "In '{0}' {1}; stored data that lack the member get that value: make sure that it is the one they are to have; then record it",
        RuleCategory.Contract,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "The initializer of an appended member, a statement of a constructor that has to do with it, or code that these name differs from what is recorded.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
