using Dike.Generators.Failures;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0000_AnalyzerFailed
{
    public const string Id = FailureText.Id;

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Generator or analyzer has failed",
        "Dike's {0} has failed, so this code is not checked. Report this to Dike's maintainers. "
        + "To build without the check, suppress DIKE0000 here. {1}.",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A build in which one of Dike's generators or analyzers has failed can hold machines that do not run, or whose replicas differ.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static Diagnostic Create(string analyzer, Location location, Exception failure) =>
        Diagnostic.Create(Descriptor, location, analyzer, FailureText.Of(failure));
}
